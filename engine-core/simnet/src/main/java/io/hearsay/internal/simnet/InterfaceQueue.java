package io.hearsay.internal.simnet;

/** One direction of a host's network interface: a FIFO queue with tail drop that drains at a fixed rate. */
final class InterfaceQueue
{
    static final long DROPPED = -1;

    private final LinkRate rate;
    private long emptyNs;

    InterfaceQueue(final LinkRate rate)
    {
        this.rate = rate;
    }

    /** Returns the time at which the datagram leaves the queue, or {@link #DROPPED} if the queue is full. */
    long offer(final long nowNs, final int length)
    {
        if (!rate.isLimited())
        {
            return nowNs;
        }

        final long startNs = Math.max(nowNs, emptyNs);
        if (!rate.hasCapacity(startNs - nowNs, length))
        {
            return DROPPED;
        }

        emptyNs = startNs + rate.durationNs(length);
        return emptyNs;
    }
}
