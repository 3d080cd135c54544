package io.hearsay.internal.crypto.protection;

import io.hearsay.internal.core.ids.SecretHash;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The known senders, by id and in the order in which they were last heard from. Holds up to {@code maxSenders}, and
 * refuses new ones when it is full. A sender is forgotten when none of its packets could be replayed: more than 2 ×
 * {@code maxClockSkew} after its last one, and when all its packets are too old to be accepted from an unknown sender.
 * That happens between packets, for up to {@link #EVICTION_LIMIT} senders a duty cycle, so no packet, forged or not,
 * can displace a sender. Half of the table is reserved for senders at addresses that discovery names.
 * <p>
 * A sender takes 2.5 KiB with AES-256-OCB, 2.6 with AES-256-CBC, 1.2 with AES-256-GCM and 2.5 with ChaCha20-Poly1305
 * (JDK 17), nearly all of it in the JCE's ciphers. A busy one takes 2 KiB more ({@link ReplayWindow}), and a second
 * packet key after 2^32 packets or the first change of key or algorithm. So the default of 16 384 busy senders takes 75
 * MB of heap, and 115 MB after a change.
 */
final class SenderTable implements AutoCloseable
{
    /** Senders checked in one duty cycle: as many as can be added in one. */
    static final int EVICTION_LIMIT = DerivationBudget.LIMIT;

    /** Memory of a sender with two packet keys and a replay window of the default width. */
    static final int MAX_SENDER_LENGTH = 7_168;

    private static final int HEAP_SHARE = 8;
    private static final int SWEEP_LIMIT = 4;
    private static final int MAX_INITIAL_CAPACITY = 1 << 16;
    private static final float LOAD_FACTOR = 0.65f;
    private static final long NS_PER_US = 1_000;

    private final Long2ObjectHashMap<Sender> senders;
    private final int maxSenders;
    private final int receiveWindow;
    private final long maxClockSkewNs;
    private Sender first;
    private Sender last;
    private Sender sweep;
    private int strangerCount;

    SenderTable(final int maxSenders, final int receiveWindow, final long maxClockSkewNs)
    {
        this.maxSenders = maxSenders;
        this.receiveWindow = receiveWindow;
        this.maxClockSkewNs = maxClockSkewNs;
        final int initialCapacity = (int)(Math.min(maxSenders, MAX_INITIAL_CAPACITY) / LOAD_FACTOR) + 1;
        this.senders = new Long2ObjectHashMap<>(initialCapacity, LOAD_FACTOR);
    }

    /** Number of senders that take up to an eighth of the heap, at most {@code maxSenders}. */
    static int capacity(final int maxSenders, final long heapLength)
    {
        return (int)Math.min(maxSenders, Math.max(2, heapLength / HEAP_SHARE / MAX_SENDER_LENGTH));
    }

    Sender get(final long id)
    {
        return senders.get(SecretHash.mix(id));
    }

    /** Whether there is no room for another sender at such an address. */
    boolean isFull(final boolean isDiscovered)
    {
        return senders.size() >= maxSenders || !isDiscovered && strangerCount >= maxSenders / 2;
    }

    int size()
    {
        return senders.size();
    }

    /** Adds a sender. {@link #heard} follows. */
    Sender add(final long id, final long nowUs)
    {
        final Sender sender = new Sender(id, receiveWindow, nowUs);
        senders.put(SecretHash.mix(id), sender);
        strangerCount++;
        append(sender);
        return sender;
    }

    /**
     * A packet of a sender was accepted.
     *
     * @param isDiscovered whether discovery names the address that it came from.
     */
    void heard(final Sender sender, final boolean isDiscovered, final long sentAtUs, final long nowNs)
    {
        if (isDiscovered && sender.isStranger)
        {
            sender.isStranger = false;
            strangerCount--;
        }
        sender.heardAtNs = nowNs;
        sender.latestSentAtUs = Math.max(sender.latestSentAtUs, sentAtUs);
        if (sender != last)
        {
            unlink(sender);
            append(sender);
        }
    }

    /**
     * Starts a duty cycle: forgets senders whose packets can no longer be replayed, and keys that are no longer
     * accepted.
     */
    void onCycle(final long nowNs, final long nowUs)
    {
        sweep();
        final long silenceNs = 2 * maxClockSkewNs;
        final long freshFromUs = nowUs - maxClockSkewNs / NS_PER_US;
        for (int i = 0; i < EVICTION_LIMIT && first != null && nowNs - first.heardAtNs > silenceNs; i++)
        {
            final Sender sender = first;
            unlink(sender);
            if (sender.latestSentAtUs < freshFromUs)
            {
                senders.remove(SecretHash.mix(sender.id));
                strangerCount -= sender.isStranger ? 1 : 0;
                sender.wipe();
            }
            else
            {
                // its clock was ahead of ours: if it were forgotten now, its last packets could be replayed
                append(sender);
            }
        }
    }

    /**
     * A suite is no longer accepted: overwrites its keys, for {@link #SWEEP_LIMIT} senders in each of the next cycles,
     * since each takes some microseconds.
     */
    void forgetClosedSuites()
    {
        sweep = first;
    }

    private void sweep()
    {
        for (int i = 0; i < SWEEP_LIMIT && sweep != null; i++)
        {
            sweep.forgetClosedSuites();
            sweep = sweep.next;
        }
    }

    @Override
    public void close()
    {
        while (first != null)
        {
            first.wipe();
            unlink(first);
        }
        senders.clear();
    }

    private void append(final Sender sender)
    {
        sender.previous = last;
        sender.next = null;
        if (last == null)
        {
            first = sender;
        }
        else
        {
            last.next = sender;
        }
        last = sender;
    }

    private void unlink(final Sender sender)
    {
        if (sweep != null)
        {
            sender.forgetClosedSuites(); // it may move to a place that the sweep has passed
            sweep = sweep == sender ? sender.next : sweep;
        }
        if (sender.previous == null)
        {
            first = sender.next;
        }
        else
        {
            sender.previous.next = sender.next;
        }
        if (sender.next == null)
        {
            last = sender.previous;
        }
        else
        {
            sender.next.previous = sender.previous;
        }
        sender.previous = null;
        sender.next = null;
    }
}
