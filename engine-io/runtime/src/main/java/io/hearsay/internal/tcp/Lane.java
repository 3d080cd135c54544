package io.hearsay.internal.tcp;

import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.DirectBuffer;

/**
 * The two connections that a node opens to a peer. Socket buffers and proxies can hold seconds of data on a slow link,
 * and nothing can overtake that data within a connection. The packets that decide whether a member is live therefore
 * have a separate connection.
 */
enum Lane
{
    /** Probes, ACKs, handshakes and departures. The queue has space for the longest handshake message. */
    CONTROL(20 * 1024),

    /** All other packets. A PullSync that overtook the messages that it advertises would cause needless pulls. */
    DATA(64 * 1024);

    private final int queueCapacity;

    Lane(final int queueCapacity)
    {
        this.queueCapacity = queueCapacity;
    }

    /** Returns the lane of a sealed packet. */
    static Lane of(final DirectBuffer packet, final int offset, final int length)
    {
        return switch (PacketFlyweight.type(packet, offset))
        {
            case PacketFlyweight.PUSH_ACK, PacketFlyweight.KEY_EXCHANGE -> CONTROL;
            case PacketFlyweight.PUSH_MESSAGE -> isProbe(packet, offset, length) ? CONTROL : DATA;
            case PacketFlyweight.PULL_SYNC -> isLeaving(packet, offset) ? CONTROL : DATA;
            default -> DATA;
        };
    }

    int queueCapacity()
    {
        return queueCapacity;
    }

    private static boolean isLeaving(final DirectBuffer packet, final int offset)
    {
        return (PacketFlyweight.flags(packet, offset) & PacketFlyweight.LEAVING) != 0;
    }

    private static boolean isProbe(final DirectBuffer packet, final int offset, final int length)
    {
        final int bodyLength = length - PacketFlyweight.BODY_OFFSET - PacketFlyweight.padding(packet, offset);
        return bodyLength <= PacketFlyweight.MAX_OVERHEAD_LENGTH;
    }
}
