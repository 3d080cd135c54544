package io.hearsay.internal.core.testing;

import java.util.Arrays;

/**
 * Decodes values from fuzzer input. Reading past the end returns zeros, so every input is valid. Not thread-safe.
 */
public final class FuzzBytes
{
    private final byte[] bytes;
    private int at;

    /** Wraps the fuzzer input without copying it. */
    public FuzzBytes(final byte[] bytes)
    {
        this.bytes = bytes;
    }

    /** Returns true if all input bytes have been consumed. */
    public boolean isEmpty()
    {
        return at >= bytes.length;
    }

    /** Reads an unsigned byte. */
    public int nextByte()
    {
        return at < bytes.length ? bytes[at++] & 0xFF : 0;
    }

    /** Reads one byte and returns a value from 0 to {@code bound - 1}. The bound must be from 1 to 256. */
    public int below(final int bound)
    {
        return nextByte() % bound;
    }

    /** Reads an unsigned 16-bit integer. */
    public int nextShort()
    {
        return nextByte() << 8 | nextByte();
    }

    public int nextInt()
    {
        return nextShort() << 16 | nextShort();
    }

    public long nextLong()
    {
        return (long)nextInt() << 32 | nextInt() & 0xFFFF_FFFFL;
    }

    /** Reads {@code length} bytes, or fewer if the input ends first. */
    public byte[] next(final int length)
    {
        final int end = Math.min(bytes.length, at + length);
        final byte[] result = Arrays.copyOfRange(bytes, at, end);
        at = end;
        return result;
    }

    /** Reads all remaining bytes. */
    public byte[] rest()
    {
        return next(bytes.length - at);
    }
}
