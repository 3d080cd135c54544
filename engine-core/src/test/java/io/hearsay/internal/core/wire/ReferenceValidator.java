package io.hearsay.internal.core.wire;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * A reference implementation of the packet validity rules in PROTOCOL.md. It shares no code with the engine.
 */
final class ReferenceValidator
{
    private static final int LABEL = 6;
    private static final int HEADER = 32;
    private static final int LONGEST_DATAGRAM = 8_192;
    private static final int LONGEST_PAYLOAD = 1_050;

    private ReferenceValidator()
    {
    }

    static boolean isHeaderValid(final byte[] datagram)
    {
        if (datagram.length < LABEL + HEADER || datagram.length > LONGEST_DATAGRAM)
        {
            return false;
        }

        final ByteBuffer buffer = ByteBuffer.wrap(datagram);
        final int type = buffer.get() & 0xFF;
        buffer.get(); // Skip the algorithm, which packet protection validates.
        final long size = buffer.getInt() & 0xFFFF_FFFFL;
        final int version = buffer.get();
        return type >= 1 && type <= 7 && size == datagram.length - LABEL && version == 1;
    }

    static boolean isBodyValid(final int type, final byte[] body)
    {
        final ByteBuffer left = ByteBuffer.wrap(body);
        try
        {
            switch (type)
            {
                case 1:
                    return areBatches(left);

                case 2:
                    return body.length == 16 || body.length >= 64 && body.length % 8 == 0;

                case 3:
                    return areRanges(ByteBuffer.wrap(digests(left))) && areStatuses(left);

                case 4:
                    left.getLong();
                    return areRanges(left);

                case 5:
                    return left.hasRemaining() && areBatches(left);

                case 6:
                case 7:
                    return isFragment(type, left);

                default:
                    return false;
            }
        }
        catch (final BufferUnderflowException ignore)
        {
            return false;
        }
    }

    private static boolean isFragment(final int type, final ByteBuffer left)
    {
        left.getLong();
        final long length = left.getInt() & 0xFFFF_FFFFL;
        final long start = left.getChar() * 1_024L;
        final int kind = left.get();
        return (type == 6 ? kind == 1 || kind == 2 : kind >= 3 && kind <= 6) &&
            length <= (kind == 6 ? 262_144 : 16_384) && (start < length || start == 0) &&
            left.remaining() == Math.min(1_024, length - start);
    }

    private static boolean areBatches(final ByteBuffer left)
    {
        while (left.hasRemaining())
        {
            left.getLong();
            final long first = left.getLong();
            left.get(); // Skip the hop count.
            final int flags = left.get() & 0xFF;
            left.get(new byte[6]); // Skip the publication time.
            final int topic = left.getInt();
            final int count = left.getShort() & 0xFFFF;
            if (flags > 0x1F || first < 1 || count < 1 || Long.MAX_VALUE - first < count - 1)
            {
                return false;
            }
            for (int i = 0; i < count; i++)
            {
                final int length = left.getShort() & 0xFFFF;
                final byte[] payload = new byte[length & 0x3FFF];
                left.get(payload);
                if (payload.length > LONGEST_PAYLOAD ||
                    length > 0x7FFF && !isFragment(ByteBuffer.wrap(payload), first + i) ||
                    (length & 0x4000) != 0 &&
                    (length > 0x7FFF || isReserved(topic) || isReserved(ByteBuffer.wrap(payload).getInt())))
                {
                    return false;
                }
            }
            if (flags > 0x0F)
            {
                left.get(new byte[left.getShort() & 0xFFFF]); // Skip the origin authenticator.
            }
        }

        return true;
    }

    private static boolean isReserved(final int topic)
    {
        return topic == 0x8000_0002 || topic == 0x8000_0003 || topic == 0x8000_0004;
    }

    private static boolean isFragment(final ByteBuffer left, final long sequence)
    {
        final long distance = left.getInt() & 0xFFFF_FFFFL;
        final long offset = left.getInt() & 0xFFFF_FFFFL;
        final long messageLength = left.getInt() & 0xFFFF_FFFFL;
        return distance < Math.min(sequence, 1L << 31) && messageLength <= 1 << 24 && left.hasRemaining() &&
            left.remaining() < messageLength && offset + left.remaining() <= messageLength &&
            distance == 0 == (offset == 0);
    }

    private static byte[] digests(final ByteBuffer left)
    {
        final byte[] digests = new byte[24 * (left.get() & 0xFF)];
        left.get(digests);
        return digests;
    }

    private static boolean areStatuses(final ByteBuffer left)
    {
        while (left.hasRemaining())
        {
            left.getLong();
            final long first = left.getLong();
            final long highest = left.getLong();
            final long start = left.getLong();
            left.getLong(); // Skip the two ages.
            if (first < 1 || highest < first - 1 || start < -1 || start > highest)
            {
                return false;
            }
        }
        return true;
    }

    private static boolean areRanges(final ByteBuffer left)
    {
        while (left.hasRemaining())
        {
            left.getLong();
            final long first = left.getLong();
            final long last = left.getLong();
            if (first < 1 || last < first)
            {
                return false;
            }
        }

        return true;
    }
}
