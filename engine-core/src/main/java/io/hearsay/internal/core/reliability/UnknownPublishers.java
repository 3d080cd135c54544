package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.env.CycleClock;
import org.agrona.collections.LongHashSet;

/**
 * The publishers that are due an ACK although this node has never received a packet from them. Their messages arrive
 * through other nodes, and they may be waiting for this node if the path works in the opposite direction.
 */
final class UnknownPublishers
{
    /** The delay of these ACKs. It limits the traffic to an address that has not been verified. */
    static final long ACK_DELAY_NS = 20 * CycleClock.MS_NS;

    private final LongHashSet ids = new LongHashSet();
    private long dueNs;

    void add(final long id, final long nowNs)
    {
        if (ids.isEmpty())
        {
            dueNs = nowNs + ACK_DELAY_NS;
        }
        ids.add(id);
    }

    /** Returns the time at which the ACKs are due. */
    long dueNs()
    {
        return ids.isEmpty() ? CycleClock.NEVER : dueNs;
    }

    /** Removes and returns any publisher. There must be at least one. */
    long poll()
    {
        final long id = ids.iterator().nextValue();
        ids.remove(id);
        return id;
    }
}
