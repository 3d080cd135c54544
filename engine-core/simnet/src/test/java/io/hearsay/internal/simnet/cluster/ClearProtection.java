package io.hearsay.internal.simnet.cluster;

import java.util.Arrays;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.simnet.SimulatedTrace;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Replaces encryption in tests that inspect datagrams. The body remains plaintext, and an 8-byte checksum replaces the
 * authentication tag. The key ID, algorithm, timestamp and replay checks work as in production. This class provides no
 * security.
 */
public class ClearProtection implements PacketProtection
{
    /** The algorithm ID in the packet header, which is the ID of NONE. */
    public static final byte ALGORITHM = SimulatedTrace.CLEARTEXT_ALGORITHM;

    public static final int CHECKSUM_LENGTH = SimulatedTrace.CLEARTEXT_CHECKSUM_LENGTH;

    /** The size of each sender's replay window, in packets. */
    public static final int REPLAY_WINDOW = 4_096;

    private final int keyId;
    private final long maxClockSkewUs;
    private final Long2ObjectHashMap<ReplayWindow> windows = new Long2ObjectHashMap<>();
    private long nowUs;

    /**
     * Creates the packet protection of one node.
     *
     * @param keyId a substitute for the cluster key. Packets with another key ID are rejected.
     * @param maxClockSkewUs the maximum timestamp deviation, in microseconds, that is accepted from an unknown sender.
     */
    public ClearProtection(final int keyId, final long maxClockSkewUs)
    {
        this.keyId = keyId;
        this.maxClockSkewUs = maxClockSkewUs;
    }

    /**
     * Returns the offset at which a datagram's body ends, excluding padding. The datagram may be malformed. If it has
     * no body, the result does not exceed the body offset.
     */
    public static int endOfBody(final byte[] packet)
    {
        return packet.length < PacketFlyweight.BODY_OFFSET ? 0 :
            clearLength(packet) - PacketFlyweight.padding(new UnsafeBuffer(packet), 0);
    }

    /** Returns the length of header and body, which excludes the checksum. */
    private static int clearLength(final byte[] packet)
    {
        return packet.length - CHECKSUM_LENGTH;
    }

    @Override
    public int algorithm()
    {
        return ALGORITHM;
    }

    @Override
    public int overheadLength()
    {
        return CHECKSUM_LENGTH;
    }

    @Override
    public void onCycle(final long cycleNs, final long cycleUs)
    {
        nowUs = cycleUs;
    }

    @Override
    public int seal(final MutableDirectBuffer packet, final int offset, final int bodyLength)
    {
        final int clearLength = PacketFlyweight.BODY_OFFSET + bodyLength;
        final int length = clearLength + CHECKSUM_LENGTH;
        PacketFlyweight.putProtection(packet, offset, ALGORITHM, length, keyId);
        packet.putLong(offset + clearLength, checksum(packet, offset, clearLength));
        return length;
    }

    @Override
    public int open(
        final MutableDirectBuffer packet, final int offset, final int length, final boolean discovered)
    {
        if (PacketFlyweight.keyId(packet, offset) != keyId)
        {
            return UNKNOWN_KEY;
        }
        if (PacketFlyweight.algorithm(packet, offset) != ALGORITHM)
        {
            return ALGORITHM_NOT_ACCEPTED;
        }

        final int bodyLength = length - PacketFlyweight.BODY_OFFSET - CHECKSUM_LENGTH;
        if (bodyLength < 0)
        {
            return MALFORMED;
        }

        final long sender = PacketFlyweight.sender(packet, offset);
        final long number = PacketFlyweight.packetNumber(packet, offset);
        final ReplayWindow window = windows.get(sender);
        if (window == null)
        {
            if (Math.abs(PacketFlyweight.sentAtUs(packet, offset) - nowUs) > maxClockSkewUs)
            {
                return STALE;
            }
        }
        else
        {
            final int verdict = window.check(number);
            if (verdict < 0)
            {
                return verdict;
            }
        }

        final int clearLength = length - CHECKSUM_LENGTH;
        if (packet.getLong(offset + clearLength) != checksum(packet, offset, clearLength))
        {
            return NOT_AUTHENTIC;
        }

        if (window == null)
        {
            windows.put(sender, new ReplayWindow(number));
        }
        else
        {
            window.accept(number);
        }

        return bodyLength;
    }

    @Override
    public String explain(final int code, final DirectBuffer packet, final int offset)
    {
        return null;
    }

    @Override
    public void close()
    {
    }

    /** Returns true if the checksum of a datagram is valid. The datagram must be at least as long as a checksum. */
    public static boolean isIntact(final byte[] packet)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(packet);
        final int clearLength = clearLength(packet);
        return clearLength >= PacketFlyweight.BODY_OFFSET &&
            buffer.getLong(clearLength) == checksum(buffer, 0, clearLength);
    }

    private static long checksum(final DirectBuffer buffer, final int offset, final int length)
    {
        long hash = (long)buffer.getShort(offset) << Integer.SIZE | length;
        // The checksum includes the actual length instead of the length field.
        int at = offset + PacketFlyweight.VERSION_OFFSET;
        final int end = offset + length;
        for (; end - at >= Long.BYTES; at += Long.BYTES)
        {
            hash = mix(hash ^ buffer.getLong(at));
        }
        for (; at < end; at++)
        {
            hash = mix(hash ^ buffer.getByte(at));
        }

        return hash;
    }

    private static long mix(final long value)
    {
        final long product = value * 0x9E37_79B9_7F4A_7C15L;
        return product ^ product >>> 29;
    }

    /**
     * Tracks the packet numbers received from one sender. In a large cluster, most senders send only a few packets, so
     * the storage starts as a single field, grows into a short array, and only then becomes a bitmap.
     */
    private static final class ReplayWindow
    {
        private static final int MAX_LIST_SIZE = 8;

        private long highest;
        private long[] numbers;
        private int count;
        private boolean isBitmap;

        ReplayWindow(final long first)
        {
            highest = first;
        }

        int check(final long number)
        {
            if (number > highest)
            {
                return 0;
            }
            if (number <= highest - REPLAY_WINDOW)
            {
                return TOO_OLD;
            }

            return contains(number) ? REPLAYED : 0;
        }

        void accept(final long number)
        {
            if (numbers == null)
            {
                numbers = new long[]{highest, 0};
                count = 1;
            }
            if (!isBitmap && count == MAX_LIST_SIZE)
            {
                final long[] listed = numbers;
                numbers = new long[REPLAY_WINDOW / Long.SIZE];
                isBitmap = true;
                for (final long seen : listed)
                {
                    if (seen > highest - REPLAY_WINDOW)
                    {
                        numbers[word(seen)] |= bit(seen);
                    }
                }
            }

            if (isBitmap)
            {
                for (long next = Math.max(highest + 1, number - REPLAY_WINDOW + 1); next <= number; next++)
                {
                    numbers[word(next)] &= ~bit(next);
                }
                numbers[word(number)] |= bit(number);
            }
            else
            {
                if (count == numbers.length)
                {
                    numbers = Arrays.copyOf(numbers, 2 * count);
                }
                numbers[count++] = number;
            }
            highest = Math.max(highest, number);
        }

        private boolean contains(final long number)
        {
            if (numbers == null)
            {
                return number == highest;
            }
            if (isBitmap)
            {
                return (numbers[word(number)] & bit(number)) != 0;
            }

            for (int i = 0; i < count; i++)
            {
                if (numbers[i] == number)
                {
                    return true;
                }
            }

            return false;
        }

        private static int word(final long number)
        {
            return (int)(number & (REPLAY_WINDOW - 1)) / Long.SIZE;
        }

        private static long bit(final long number)
        {
            return 1L << number;
        }
    }
}
