package io.hearsay.internal.simnet;

/**
 * The events that a {@link SimulatedNetwork} counts and reports for datagrams.
 */
public enum NetworkEvent
{
    /** The datagram was sent by a node or by {@link SimulatedNetwork#inject}. */
    SENT,

    /** The datagram was dropped by random packet loss. */
    LOST,

    /** The datagram was dropped by a partition or a filter. */
    BLOCKED,

    /** The datagram was dropped because the queue of a bandwidth-limited link or interface was full. */
    QUEUE_FULL,

    /** The network created a second copy of the datagram. */
    DUPLICATED,

    /** The datagram received an extra delay, so later datagrams may arrive first. */
    DELAYED,

    /** One bit of the datagram was flipped. */
    CORRUPTED,

    /** The datagram reached the receive queue of its destination. */
    ARRIVED,

    /** The datagram was dropped because no transport is bound to the destination address. */
    UNREACHABLE,

    /** The datagram was dropped because the receive queue was full. */
    OVERFLOWED,

    /** The datagram exceeded the path MTU and was dropped without notifying the sender. */
    TOO_LONG
}
