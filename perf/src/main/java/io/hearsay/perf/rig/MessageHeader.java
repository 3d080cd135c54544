package io.hearsay.perf.rig;

import io.hearsay.perf.baselines.LoadSpec;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The header of every benchmark message, in native byte order:
 * <pre>
 *   0  scheduled send time, from System.nanoTime (64 bits)
 *   8  measurement (8 bits) | publisher (8 bits) | zero-based sequence (48 bits)
 * </pre>
 */
final class MessageHeader
{
    /** The number of distinct measurement numbers that the header can represent. */
    static final int MEASUREMENTS = 1 << 8;

    private static final int IDENTITY_OFFSET = 8;
    private static final int MEASUREMENT_SHIFT = 56;
    private static final int PUBLISHER_SHIFT = 48;

    private MessageHeader()
    {
    }

    static void write(final MutableDirectBuffer buffer, final long dueNs, final long identity)
    {
        buffer.putLong(0, dueNs);
        buffer.putLong(IDENTITY_OFFSET, identity);
    }

    static long dueNs(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset);
    }

    static long identity(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + IDENTITY_OFFSET);
    }

    static long identity(final int measurement, final int publisher, final long sequence)
    {
        return (long)measurement << MEASUREMENT_SHIFT | (long)publisher << PUBLISHER_SHIFT | sequence;
    }

    static int measurement(final long identity)
    {
        return (int)(identity >>> MEASUREMENT_SHIFT);
    }

    static int publisher(final long identity)
    {
        return (int)(identity >>> PUBLISHER_SHIFT) & LoadSpec.MAX_PUBLISHERS - 1;
    }

    static long sequence(final long identity)
    {
        return identity & (1L << PUBLISHER_SHIFT) - 1;
    }
}
