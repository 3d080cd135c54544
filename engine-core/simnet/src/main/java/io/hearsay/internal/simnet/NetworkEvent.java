package io.hearsay.internal.simnet;

/**
 * The events that a {@link SimulatedNetwork} counts and reports for datagrams.
 */
public enum NetworkEvent
{
    /**
     * The event that is reported when a datagram enters the simulated network, either from a node or through
     * {@link SimulatedNetwork#inject}.
     */
    SENT,

    /** The event reported when the simulated network drops a datagram at random. */
    LOST,

    /** The event for a datagram that was dropped by a simulated network partition or by a test's packet filter. */
    BLOCKED,

    /** Indicates that a datagram was dropped because the queue of a bandwidth-limited link or interface was full. */
    QUEUE_FULL,

    /** The event reported when the simulated network duplicates a datagram. */
    DUPLICATED,

    /** The event in which the network adds an extra delay to a datagram, so that later datagrams may overtake it. */
    DELAYED,

    /** Network event: the simulated network flipped one bit of a datagram. */
    CORRUPTED,

    /** Network event: a datagram reached the receive queue of its destination. */
    ARRIVED,

    /** The event in which a datagram is dropped because no transport is bound to its destination address. */
    UNREACHABLE,

    /** Indicates that a datagram was dropped because the receive queue of its destination was full. */
    OVERFLOWED,

    /** Indicates that a datagram exceeded the path MTU and was dropped without notifying the sender. */
    TOO_LONG
}
