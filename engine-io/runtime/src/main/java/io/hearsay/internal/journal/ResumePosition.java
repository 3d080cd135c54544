package io.hearsay.internal.journal;

/**
 * Encodes the position that a client saves to resume a replay. A journal reuses positions after it has been deleted or
 * restored, or has lost its end in a power failure. A resume position therefore includes a checksum, which identifies
 * the last valid record or segment header that starts before the position.
 * <pre>
 *  0 (1 bit)  1 (1 bit)  low bits of the journal position (48 bits)  checksum, or 0 if it is unknown (14 bits)
 * </pre>
 * The second bit is never set in a plain journal position.
 */
public final class ResumePosition
{
    static final int UNKNOWN_CHECKSUM = 0;

    private static final int CHECKSUM_BITS = 14;
    private static final int CHECKSUM_MASK = (1 << CHECKSUM_BITS) - 1;
    private static final int POSITION_BITS = 48;
    private static final long POSITION_MASK = (1L << POSITION_BITS) - 1;
    private static final long MARKER = 1L << POSITION_BITS + CHECKSUM_BITS;

    private ResumePosition()
    {
    }

    /** Combines a journal position with the result of {@link JournalReader#checksumBefore}. */
    public static long of(final long position, final int checksum)
    {
        return MARKER | (position & POSITION_MASK) << CHECKSUM_BITS | checksum;
    }

    /** Returns the matching journal position that is nearest to the journal's end. A plain position is unchanged. */
    public static long position(final long value, final long endPosition)
    {
        final int shift = Long.SIZE - POSITION_BITS;
        return value < MARKER ? value : endPosition + ((value >> CHECKSUM_BITS) - endPosition << shift >> shift);
    }

    static int checksum(final long value)
    {
        return value < MARKER ? UNKNOWN_CHECKSUM : (int)value & CHECKSUM_MASK;
    }

    /** Shortens the CRC of a record or segment header. The result is never {@link #UNKNOWN_CHECKSUM}. */
    static int shorten(final int crc)
    {
        return 1 + Integer.remainderUnsigned(crc, CHECKSUM_MASK);
    }
}
