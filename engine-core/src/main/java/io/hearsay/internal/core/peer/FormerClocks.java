package io.hearsay.internal.core.peer;

import org.agrona.collections.LongArrayList;

/** Remembers the clocks of the most recently removed peers, because their table writes can still arrive. */
public final class FormerClocks
{
    private static final int MAX_CLOCKS = 64;

    /** Pairs of a node ID and the offset of its clock from this node's monotonic clock, oldest first. */
    private final LongArrayList clocks = new LongArrayList();

    void add(final Peer peer)
    {
        if (peer.hasTimestamp())
        {
            if (clocks.size() == 2 * MAX_CLOCKS)
            {
                clocks.removeAt(0);
                clocks.removeAt(0);
            }
            clocks.addLong(peer.id());
            clocks.addLong(peer.clockUs(0));
        }
    }

    /** Returns {@link Peer#clockUs} for a removed peer, or the default if its clock is not remembered. */
    public long clockUs(final long id, final long nowNs, final long defaultUs)
    {
        for (int i = clocks.size() - 2; i >= 0; i -= 2)
        {
            if (clocks.getLong(i) == id)
            {
                return nowNs / 1_000 + clocks.getLong(i + 1);
            }
        }
        return defaultUs;
    }
}
