package io.hearsay.aeron;

/**
 * Encodes the reserved value of a republished Aeron message: a fixed marker and the origin's node ID. Bridges never
 * publish a marked message to a cluster, which prevents loops.
 * <pre>
 *  63            48 47                                             0
 * +----------------+------------------------------------------------+
 * |     0xFDEA     |        node ID of the origin, low 48 bits      |
 * +----------------+------------------------------------------------+
 * </pre>
 * The marker does not occur in Aeron's default value of 0, or in timestamps, small numbers or UTF-8 text. One in 65,536
 * random values matches the marker by accident.
 */
final class LoopMarker
{
    private static final int ID_BITS = 48;
    private static final long ID_MASK = (1L << ID_BITS) - 1;
    private static final long MARK = 0xFDEAL << ID_BITS;

    private LoopMarker()
    {
    }

    static long of(final long nodeId)
    {
        return MARK | nodeId & ID_MASK;
    }

    static boolean isMark(final long reservedValue)
    {
        return (reservedValue & ~ID_MASK) == MARK;
    }

    static boolean isFrom(final long reservedValue, final long nodeId)
    {
        return reservedValue == of(nodeId);
    }
}
