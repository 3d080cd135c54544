package io.hearsay.internal.core.testing;

import java.nio.ByteOrder;
import java.util.Arrays;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes a datagram for {@link PassThroughProtection}, as a peer would. One thread.
 */
public final class PacketBuilder
{
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(256);
    private int length = PacketFlyweight.BODY_OFFSET;

    private PacketBuilder(final byte type, final long sender, final long packetNumber, final long sentAtUs)
    {
        PacketFlyweight.putHeader(buffer, 0, type, sender, packetNumber, sentAtUs);
    }

    /**
     * Begin a datagram.
     *
     * @param type         of the packet.
     * @param sender       node id.
     * @param packetNumber of the packet.
     * @param sentAtUs     the sender's time.
     * @return the datagram.
     */
    public static PacketBuilder of(final byte type, final long sender, final long packetNumber, final long sentAtUs)
    {
        return new PacketBuilder(type, sender, packetNumber, sentAtUs);
    }

    /**
     * Say that the sender leaves.
     *
     * @return this.
     */
    public PacketBuilder leaving()
    {
        PacketFlyweight.flags(buffer, 0, PacketFlyweight.LEAVING);
        return this;
    }

    /**
     * Add a node id (to whom an acknowledgement or a request goes).
     *
     * @param id node id.
     * @return this.
     */
    public PacketBuilder to(final long id)
    {
        buffer.putLong(length, id, ByteOrder.BIG_ENDIAN);
        length += Long.BYTES;
        return this;
    }

    /**
     * Add a run.
     *
     * @param origin   node id.
     * @param first    sequence.
     * @param hops     made.
     * @param payloads of the messages.
     * @return this.
     */
    public PacketBuilder run(final long origin, final long first, final int hops, final byte[]... payloads)
    {
        BatchFlyweight.putHeader(buffer, length, origin, first, 0, hops, payloads.length);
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

    /**
     * Acknowledge a probe.
     *
     * @return this.
     */
    public PacketBuilder ack(final long packetNumber)
    {
        return ack(packetNumber, AckFlyweight.PROBE);
    }

    /**
     * Add a record of an acknowledgement.
     *
     * @return this.
     */
    public PacketBuilder ack(final long packetNumber, final int newCount)
    {
        buffer.checkLimit(length + AckFlyweight.LENGTH);
        AckFlyweight.put(buffer, length, packetNumber, newCount);
        length += AckFlyweight.LENGTH;
        return this;
    }

    /**
     * Add a range.
     *
     * @param origin node id.
     * @param first  sequence.
     * @param last   sequence.
     * @return this.
     */
    public PacketBuilder range(final long origin, final long first, final long last)
    {
        RangeFlyweight.put(buffer, length, origin, first, last);
        length += RangeFlyweight.LENGTH;
        return this;
    }

    /**
     * Add any bytes.
     *
     * @param bytes to add.
     * @return this.
     */
    public PacketBuilder raw(final byte... bytes)
    {
        buffer.putBytes(length, bytes);
        length += bytes.length;
        return this;
    }

    /**
     * Finish it.
     *
     * @return the datagram with its tag.
     */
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
