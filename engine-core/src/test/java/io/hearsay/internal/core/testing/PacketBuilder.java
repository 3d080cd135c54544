package io.hearsay.internal.core.testing;

import java.nio.ByteOrder;
import java.util.Arrays;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.core.wire.RouteFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Builds a packet field by field for tests. The builder performs no validation, so it can also produce malformed
 * packets. Not thread-safe.
 */
public final class PacketBuilder
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[2 * PacketFlyweight.MAX_PACKET_LENGTH]);
    private int length = PacketFlyweight.BODY_OFFSET;

    private PacketBuilder(final byte type, final long sender, final long packetNumber, final long sentAtUs)
    {
        PacketFlyweight.putHeader(buffer, 0, type, sender, packetNumber, sentAtUs);
    }

    /** Starts a packet with the given header fields and an empty body. */
    public static PacketBuilder of(final byte type, final long sender, final long packetNumber, final long sentAtUs)
    {
        return new PacketBuilder(type, sender, packetNumber, sentAtUs);
    }

    /** Sets the header flag that announces that the sender is leaving the cluster. */
    public PacketBuilder leaving()
    {
        PacketFlyweight.flags(buffer, 0, PacketFlyweight.LEAVING);
        return this;
    }

    /** Appends the destination node ID, with which the body of an ACK or a pull request starts. */
    public PacketBuilder to(final long id)
    {
        buffer.putLong(length, id, ByteOrder.BIG_ENDIAN);
        length += Long.BYTES;
        return this;
    }

    /** Appends a batch of messages with consecutive sequence numbers, starting at <code>first</code>. */
    public PacketBuilder batch(final long origin, final long first, final int hops, final byte[]... payloads)
    {
        return batchOnTopic(0, origin, first, hops, payloads);
    }

    /** Works like {@link #batch}, for messages on the given topic. */
    public PacketBuilder batchOnTopic(
        final int topic, final long origin, final long first, final int hops, final byte[]... payloads)
    {
        BatchFlyweight.putHeader(buffer, length, origin, first, topic, hops, payloads.length);
        length += BatchFlyweight.HEADER_LENGTH;
        for (final byte[] payload : payloads)
        {
            BatchFlyweight.entryLength(buffer, length, payload.length);
            length += BatchFlyweight.ENTRY_HEADER_LENGTH;
            buffer.putBytes(length, payload);
            length += payload.length;
        }

        return this;
    }

    /** Appends a packet number after {@link #to}. Without further fields, the body is the ACK of a probe. */
    public PacketBuilder ack(final long packetNumber)
    {
        return to(packetNumber);
    }

    /**
     * Appends the fields of a cumulative ACK after {@link #to}. The sequence numbers may be {@link AckFlyweight#NONE}.
     */
    public PacketBuilder cumulativeAck(
        final long largest, final int received, final int window, final long broadcast, final long pointToPoint)
    {
        final int body = PacketFlyweight.BODY_OFFSET;
        ack(largest);
        AckFlyweight.putPath(buffer, body, received, 0, window, window);
        AckFlyweight.putStream(buffer, body + AckFlyweight.BROADCAST_OFFSET, broadcast, 0);
        AckFlyweight.putStream(buffer, body + AckFlyweight.POINT_TO_POINT_OFFSET, pointToPoint, 0);
        length = body + AckFlyweight.LENGTH;
        return this;
    }

    /** Appends the optional count of messages received out of order to a cumulative ACK. */
    public PacketBuilder outOfOrder(final long count)
    {
        return to(count);
    }

    /** Sets the header flag that requests an immediate ACK. */
    public PacketBuilder ackNow()
    {
        PacketFlyweight.flags(buffer, 0, (byte)(PacketFlyweight.flags(buffer, 0) | PacketFlyweight.ACK_NOW));
        return this;
    }

    /** Appends a route, which must precede the batches, and sets the corresponding flag. */
    public PacketBuilder route(final long first, final long last, final int fanout)
    {
        PacketFlyweight.flags(buffer, 0, (byte)(PacketFlyweight.flags(buffer, 0) | PacketFlyweight.ROUTED));
        RouteFlyweight.put(buffer, length, first, last, fanout, 0);
        length += RouteFlyweight.LENGTH;

        return this;
    }

    /** Appends the status of a stream that has just been created, so that a receiver starts at its first message. */
    public PacketBuilder status(final long origin, final long first, final long highest)
    {
        return status(origin, first, highest, StatusFlyweight.NO_START, 0, 0);
    }

    /** Appends a stream status to a PullSync. If the body is empty, a digest count of 0 is written first. */
    public PacketBuilder status(
        final long origin,
        final long first,
        final long highest,
        final long start,
        final long streamAgeNs,
        final long messageAgeNs)
    {
        if (length == PacketFlyweight.BODY_OFFSET)
        {
            raw((byte)0);
        }
        StatusFlyweight.put(buffer, length, origin, first, highest, start);
        StatusFlyweight.putAges(buffer, length, streamAgeNs, messageAgeNs);
        length += StatusFlyweight.LENGTH;
        return this;
    }

    /** Appends an inclusive range of an origin's sequence numbers. */
    public PacketBuilder range(final long origin, final long first, final long last)
    {
        RangeFlyweight.put(buffer, length, origin, first, last);
        length += RangeFlyweight.LENGTH;
        return this;
    }

    /** Appends arbitrary bytes to the body. */
    public PacketBuilder raw(final byte... bytes)
    {
        buffer.putBytes(length, bytes);
        length += bytes.length;
        return this;
    }

    /** Returns the datagram in the unencrypted format of {@link PassThroughProtection}. */
    public byte[] bytes()
    {
        final int total = length + PassThroughProtection.TAG_LENGTH;
        PacketFlyweight.putProtection(buffer, 0, (byte)0, total, 0);
        final byte[] result = new byte[total];
        buffer.getBytes(0, result, 0, length);
        return result;
    }

    /** Returns the datagram, sealed with the given packet protection. */
    public byte[] seal(final PacketProtection protection)
    {
        final byte[] datagram = Arrays.copyOf(buffer.byteArray(), length + protection.overheadLength());
        final int bodyLength = length - PacketFlyweight.BODY_OFFSET;
        return Arrays.copyOf(datagram, protection.seal(new UnsafeBuffer(datagram), 0, bodyLength));
    }
}
