package io.hearsay.internal.crypto.protection;

import io.hearsay.internal.core.hash.SecretHash;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * A table of the nodes from which authentic packets have arrived, indexed by sender ID and ordered by last activity.
 * New senders are rejected when the table is full. Half of the table is reserved for senders whose addresses come from
 * peer discovery.
 * <p>
 * A sender is evicted only when a replay of its packets would be rejected because of their old timestamps. The sender
 * must also have been idle for twice the clock skew limit. A new sender never displaces an existing sender.
 * <p>
 * On JDK 17, a sender takes about 2.5 KiB of heap (1.2 KiB with AES-256-GCM), mostly for JCE ciphers. A busy sender
 * needs another 2 KiB for its {@link ReplayWindow}. At the default limit of 16,384 senders, the table takes up to 75
 * MB. A key change adds a second cipher per sender, which raises the total to 115 MB.
 */
final class SenderTable implements AutoCloseable
{
    /**
     * The maximum number of senders that are evicted from this table per duty cycle. It equals the maximum number that
     * can be added per cycle, so that eviction keeps up with new senders.
     */
    static final int EVICTION_LIMIT = DerivationBudget.LIMIT;

    /**
     * The estimated heap bytes needed to track one sending node. The estimate assumes two cached decryption keys and an
     * anti-replay window of the default size.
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

    /**
     * Returns how many senders this node can track without using more than one eighth of the heap for their state. The
     * result is at most {@code maxSenders}.
     */
    static int capacity(final int maxSenders, final long heapLength)
    {
        return (int)Math.min(maxSenders, Math.max(2, heapLength / HEAP_SHARE / MAX_SENDER_LENGTH));
    }

    Sender get(final long id)
    {
        return senders.get(SecretHash.mix(id));
    }

    /**
     * Returns true if this table cannot track another sending node. At most half of the table is available to senders
     * whose addresses were not found by peer discovery.
     */
    boolean isFull(final boolean isDiscovered)
    {
        return senders.size() >= maxSenders || !isDiscovered && unlistedCount >= maxSenders / 2;
    }

    int size()
    {
        return senders.size();
    }

    /**
     * Adds a newly seen packet sender to this table. The caller must then record the sender's first packet with
     * {@link #onPacket}.
     */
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

    /**
     * Evicts idle senders, and erases ciphers whose keys have been removed. A sender is evicted only when its packets
     * are so old that the timestamp check would reject a replay of them.
     */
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
     * Starts wiping the cached per-sender ciphers that were derived from removed keys. Each wipe takes several
     * microseconds, so each duty cycle processes only {@link #SWEEP_LIMIT} senders.
     */
    void wipeClosedSuites()
    {
        sweep = first;
    }

    boolean isSweeping()
    {
        return sweep != null;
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
            // An incremental scan of the sender list is wiping ciphers whose keys were removed. Unlinking this sender
            // could hide it from the scan, so wipe its obsolete ciphers now.
            sender.wipeClosedSuites();
            if (sweep == sender)
            {
                sweep = sender.next();
            }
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
