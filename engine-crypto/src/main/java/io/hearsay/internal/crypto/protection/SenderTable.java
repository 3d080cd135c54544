package io.hearsay.internal.crypto.protection;

import io.hearsay.internal.core.ids.SecretHash;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The authenticated senders, indexed by ID and ordered by last activity. New senders are rejected when the table is
 * full, and half of the table is reserved for addresses that discovery lists.
 * <p>
 * A sender is evicted only when its packets can no longer be replayed: it has been idle for twice {@code maxClockSkew},
 * and all its timestamps would fail the freshness check. Eviction depends only on time, so a received packet can never
 * displace a sender.
 * <p>
 * On JDK 17 a sender takes about 2.5 KiB (1.2 KiB with AES-256-GCM), mostly for JCE ciphers. A busy sender adds 2 KiB
 * for its {@link ReplayWindow}, and a key change adds a second cipher. The default limit of 16,384 busy senders
 * therefore takes 75 MB of heap, or 115 MB after a key change.
 */
final class SenderTable implements AutoCloseable
{
    /**
     * The maximum number of senders that are evicted per duty cycle. It equals the limit on adding senders, so that
     * eviction can keep up.
     */
    static final int EVICTION_LIMIT = DerivationBudget.LIMIT;

    /**
     * The heap usage in bytes of one entry in the sender table, assuming two cached packet keys and a replay window of
     * the default size.
     */
    static final int MAX_SENDER_LENGTH = 7_168;

    private static final int HEAP_SHARE = 8;
    private static final int SWEEP_LIMIT = 4;
    private static final int MAX_INITIAL_CAPACITY = 1 << 16;
    private static final float LOAD_FACTOR = 0.65f;
    private static final long NS_PER_US = 1_000;

    private final Long2ObjectHashMap<Sender> senders;
    private final int maxSenders;
    private final int replayWindow;
    private final long maxClockSkewNs;
    private Sender first;
    private Sender last;
    private Sender sweep;
    private int unlistedCount;

    SenderTable(final int maxSenders, final int replayWindow, final long maxClockSkewNs)
    {
        this.maxSenders = maxSenders;
        this.replayWindow = replayWindow;
        this.maxClockSkewNs = maxClockSkewNs;
        final int initialCapacity = (int)(Math.min(maxSenders, MAX_INITIAL_CAPACITY) / LOAD_FACTOR) + 1;
        this.senders = new Long2ObjectHashMap<>(initialCapacity, LOAD_FACTOR);
    }

    /** Returns the number of senders that fit in one eighth of the heap, capped at {@code maxSenders}. */
    static int capacity(final int maxSenders, final long heapLength)
    {
        return (int)Math.min(maxSenders, Math.max(2, heapLength / HEAP_SHARE / MAX_SENDER_LENGTH));
    }

    Sender get(final long id)
    {
        return senders.get(SecretHash.mix(id));
    }

    /**
     * Returns true if the table has no capacity for a new sender. Senders whose addresses were not returned by peer
     * discovery may together occupy at most half of the table.
     */
    boolean isFull(final boolean isDiscovered)
    {
        return senders.size() >= maxSenders || !isDiscovered && unlistedCount >= maxSenders / 2;
    }

    int size()
    {
        return senders.size();
    }

    /** Adds a sender. The caller must then record its first packet with {@link #onPacket}. */
    Sender add(final long id, final long nowUs)
    {
        final Sender sender = new Sender(id, replayWindow, nowUs);
        senders.put(SecretHash.mix(id), sender);
        unlistedCount++;
        append(sender);
        return sender;
    }

    /**
     * Records an accepted packet and marks its sender as the most recently active.
     *
     * @param isDiscovered true if discovery lists the packet's source address.
     */
    void onPacket(final Sender sender, final boolean isDiscovered, final long sentAtUs, final long nowNs)
    {
        if (isDiscovered && sender.isUnlisted())
        {
            unlistedCount--;
        }
        sender.onPacket(isDiscovered, sentAtUs, nowNs);
        if (sender != last)
        {
            unlink(sender);
            append(sender);
        }
    }

    /** Evicts idle senders whose packets can no longer be replayed, and wipes ciphers derived from removed keys. */
    void onCycle(final long nowNs, final long nowUs)
    {
        sweep();
        final long idleTimeoutNs = 2 * maxClockSkewNs;
        final long freshFromUs = nowUs - maxClockSkewNs / NS_PER_US;
        for (int i = 0; i < EVICTION_LIMIT && first != null && nowNs - first.lastSeenNs() > idleTimeoutNs; i++)
        {
            final Sender sender = first;
            unlink(sender);
            if (sender.latestSentAtUs() < freshFromUs)
            {
                senders.remove(SecretHash.mix(sender.id));
                unlistedCount -= sender.isUnlisted() ? 1 : 0;
                sender.wipe();
            }
            else
            {
                // Keep this idle sender's replay window. The sender's clock was ahead, so the timestamps of its old
                // packets still look recent. Without the window, a replay of those packets would be accepted.
                append(sender);
            }
        }
    }

    /**
     * Starts wiping the ciphers derived from removed keys. Each wipe takes several microseconds, so only
     * {@link #SWEEP_LIMIT} senders are processed per duty cycle.
     */
    void wipeClosedSuites()
    {
        sweep = first;
    }

    private void sweep()
    {
        for (int i = 0; i < SWEEP_LIMIT && sweep != null; i++)
        {
            sweep.wipeClosedSuites();
            sweep = sweep.next();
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
        sender.previous(last);
        sender.next(null);
        if (last == null)
        {
            first = sender;
        }
        else
        {
            last.next(sender);
        }
        last = sender;
    }

    private void unlink(final Sender sender)
    {
        if (sweep != null)
        {
            // A cleanup that wipes the ciphers of removed keys is partway through the sender list. The cleanup could
            // miss this sender once it is unlinked, so wipe this sender's obsolete ciphers now.
            sender.wipeClosedSuites();
            sweep = sweep == sender ? sender.next() : sweep;
        }
        if (sender.previous() == null)
        {
            first = sender.next();
        }
        else
        {
            sender.previous().next(sender.next());
        }
        if (sender.next() == null)
        {
            last = sender.previous();
        }
        else
        {
            sender.next().previous(sender.previous());
        }
        sender.previous(null);
        sender.next(null);
    }
}
