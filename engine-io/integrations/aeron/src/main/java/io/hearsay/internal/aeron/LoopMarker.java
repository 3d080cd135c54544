package io.hearsay.internal.aeron;

/**
 * Marks the messages that a bridge forwards from Hearsay to Aeron. Bridges never forward a marked message back to
 * Hearsay, which prevents loops. The mark is stored in the 64-bit "reserved value" field of the Aeron header:
 * <pre>
 *  63            48 47                                             0
 * +----------------+------------------------------------------------+
 * |     0xFDEA     |       node ID of the publisher, low 48 bits    |
 * +----------------+------------------------------------------------+
 * </pre>
 * Other applications may also use this field. The prefix 0xFDEA does not occur in Aeron's default value of 0, or in
 * timestamps, small numbers or UTF-8 text. A random value has the prefix with a probability of 1 in 65,536.
 */
public final class LoopMarker
{
    private static final int ID_BITS = 48;
    private static final long ID_MASK = (1L << ID_BITS) - 1;
    private static final long MARK = 0xFDEAL << ID_BITS;

    private LoopMarker()
    {
    }

    public static long of(final long nodeId)
    {
        return MARK | nodeId & ID_MASK;
    }

    public static boolean isMark(final long reservedValue)
    {
        return (reservedValue & ~ID_MASK) == MARK;
    }

    public static boolean isFrom(final long reservedValue, final long nodeId)
    {
        return reservedValue == of(nodeId);
    }
}
