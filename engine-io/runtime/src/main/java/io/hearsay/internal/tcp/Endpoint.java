package io.hearsay.internal.tcp;

import io.hearsay.internal.core.spi.PacketHandler;

/** A connection or listening socket, as the {@link Reactor} sees it. No method blocks. */
abstract class Endpoint
{
    /** Belongs to the reactor. */
    boolean isScheduled;

    /** Belongs to the reactor. */
    long tickNs;

    /**
     * Performs one step, such as a system call or the delivery of one packet, after the socket has become ready.
     *
     * @return true if the endpoint needs the next step too, before any other endpoint has one.
     */
    abstract boolean onReady(PacketHandler handler, long nowNs);

    /** Returns the share of a poll's limit that the next step takes, in units of one packet. */
    abstract int stepCost();

    /** Checks the timeouts. Returns false if the endpoint has ended and needs no more ticks. */
    abstract boolean onTick(long nowNs);
}
