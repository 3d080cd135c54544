package io.hearsay.internal.crypto.cipher;

import java.nio.ByteOrder;
import java.util.Objects;

import org.agrona.BufferUtil;
import org.agrona.UnsafeApi;

/**
 * Accesses a 16-byte block as two 64-bit lanes: "high" is the first eight bytes and "low" is the last eight. Lanes are
 * little-endian, which avoids byte swaps on common processors and does not affect XOR.
 * <p>
 * Every access is bounds-checked. A <code>VarHandle</code> would do the same through a long chain of calls, which is
 * slow until C2 has compiled it, and takes long to compile.
 */
final class Lanes
{
    private static final boolean IS_LITTLE_ENDIAN = ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;
    private static final long BASE_OFFSET = BufferUtil.ARRAY_BASE_OFFSET;

    private Lanes()
    {
    }

    static long high(final byte[] bytes, final int at)
    {
        return get(bytes, at);
    }

    static long low(final byte[] bytes, final int at)
    {
        return get(bytes, at + Long.BYTES);
    }

    static void put(final byte[] bytes, final int at, final long high, final long low)
    {
        set(bytes, at, high);
        set(bytes, at + Long.BYTES, low);
    }

    /** Computes {@code target = a ^ b}, reading {@code a} from the given offset. The JIT vectorizes this loop. */
    static void put(final byte[] target, final byte[] a, final int from, final byte[] b, final int length)
    {
        for (int at = 0; at < length; at += Long.BYTES)
        {
            set(target, at, get(a, from + at) ^ get(b, at));
        }
    }

    /** Computes {@code target ^= a} in a loop that the JIT vectorizes. */
    static void xor(final byte[] target, final byte[] a, final int length)
    {
        for (int at = 0; at < length; at += Long.BYTES)
        {
            set(target, at, get(target, at) ^ get(a, at));
        }
    }

    /** Computes {@code target[i] ^= a[i] ^ b[i - from]} in a loop that the JIT vectorizes. */
    static void xor(final byte[] target, final byte[] a, final byte[] b, final int from, final int to)
    {
        for (int at = from; at < to; at += Long.BYTES)
        {
            set(target, at, get(target, at) ^ get(a, at) ^ get(b, at - from));
        }
    }

    /**
     * Returns the first half of a 16-byte mask in which the first {@code length} bytes (1 to 15) are 0xFF and the rest
     * are zero.
     */
    static long maskHigh(final int length)
    {
        return length >= Long.BYTES ? -1L : (1L << 8 * length) - 1;
    }

    /** Returns the last 64 bits of the mask that selects the first {@code length} bytes (1 to 15) of a block. */
    static long maskLow(final int length)
    {
        return length <= Long.BYTES ? 0 : (1L << 8 * length - 64) - 1;
    }

    /**
     * Returns the first 64 bits of OCB's 128-bit padding block. The block consists of {@code length} zero bytes, a 1
     * bit, and then zeros.
     */
    static long endHigh(final int length)
    {
        return length < Long.BYTES ? 0x80L << 8 * length : 0;
    }

    /**
     * Returns the last 64 bits of OCB's 128-bit padding block. The block consists of {@code length} zero bytes, a 1
     * bit, and then zeros.
     */
    static long endLow(final int length)
    {
        return length < Long.BYTES ? 0 : 0x80L << 8 * length - 64;
    }

    private static long get(final byte[] bytes, final int at)
    {
        final long bits = UnsafeApi.getLong(bytes, BASE_OFFSET + Objects.checkIndex(at, bytes.length - Long.BYTES + 1));
        return IS_LITTLE_ENDIAN ? bits : Long.reverseBytes(bits);
    }

    private static void set(final byte[] bytes, final int at, final long lane)
    {
        final long bits = IS_LITTLE_ENDIAN ? lane : Long.reverseBytes(lane);
        UnsafeApi.putLong(bytes, BASE_OFFSET + Objects.checkIndex(at, bytes.length - Long.BYTES + 1), bits);
    }
}
