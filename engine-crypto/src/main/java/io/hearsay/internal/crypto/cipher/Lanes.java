package io.hearsay.internal.crypto.cipher;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Blocks of 16 bytes as two lanes of 64 bits, the first eight bytes and the last eight. Each lane is little-endian:
 * that saves swaps on common processors, and makes no difference to XOR.
 */
final class Lanes
{
    private static final VarHandle LANE = MethodHandles.byteArrayViewVarHandle(long[].class, LITTLE_ENDIAN);

    private Lanes()
    {
    }

    static long high(final byte[] bytes, final int at)
    {
        return (long)LANE.get(bytes, at);
    }

    static long low(final byte[] bytes, final int at)
    {
        return (long)LANE.get(bytes, at + Long.BYTES);
    }

    static void put(final byte[] bytes, final int at, final long high, final long low)
    {
        LANE.set(bytes, at, high);
        LANE.set(bytes, at + Long.BYTES, low);
    }

    /** Writes {@code a ^ b}, with {@code a} starting at an offset. The JIT vectorizes this loop and the two below. */
    static void put(final byte[] target, final byte[] a, final int from, final byte[] b, final int length)
    {
        for (int at = 0; at < length; at += Long.BYTES)
        {
            LANE.set(target, at, (long)LANE.get(a, from + at) ^ (long)LANE.get(b, at));
        }
    }

    /** {@code target ^= a}. */
    static void xor(final byte[] target, final byte[] a, final int length)
    {
        for (int at = 0; at < length; at += Long.BYTES)
        {
            LANE.set(target, at, (long)LANE.get(target, at) ^ (long)LANE.get(a, at));
        }
    }

    /** {@code target ^= a ^ b}, with {@code b} starting at 0 instead of {@code from}. */
    static void xor(final byte[] target, final byte[] a, final byte[] b, final int from, final int to)
    {
        for (int at = from; at < to; at += Long.BYTES)
        {
            LANE.set(target, at, (long)LANE.get(target, at) ^ (long)LANE.get(a, at) ^ (long)LANE.get(b, at - from));
        }
    }

    /** The bits of the first lane that the first 1 … 15 bytes of a block cover. */
    static long maskHigh(final int length)
    {
        return length >= Long.BYTES ? -1L : (1L << 8 * length) - 1;
    }

    /** The bits of the second lane that the first 1 … 15 bytes of a block cover. */
    static long maskLow(final int length)
    {
        return length <= Long.BYTES ? 0 : (1L << 8 * length - 64) - 1;
    }

    /** The first lane of {@code 0 … 0 1 0 … 0}, where the 1 is the first bit behind the first 1 … 15 bytes. */
    static long endHigh(final int length)
    {
        return length < Long.BYTES ? 0x80L << 8 * length : 0;
    }

    /** The second lane of the same. */
    static long endLow(final int length)
    {
        return length < Long.BYTES ? 0 : 0x80L << 8 * length - 64;
    }
}
