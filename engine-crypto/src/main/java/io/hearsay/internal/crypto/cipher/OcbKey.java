package io.hearsay.internal.crypto.cipher;

import java.util.Arrays;

/**
 * The 128-bit values that OCB precomputes for a key. RFC 7253 §4.1 calls them L_*, L_$ and L_0 … L_11. Each value is
 * stored as two 64-bit halves (see {@link Lanes}).
 */
final class OcbKey
{
    /**
     * Number of precomputed OCB values L_i (RFC 7253). Twelve values suffice to encrypt 4,095 blocks (64 KiB), which is
     * more than any datagram contains.
     */
    private static final int COUNT = 12;

    private static final int REDUCTION = 0x87;

    long starHigh;
    long starLow;
    long dollarHigh;
    long dollarLow;

    /** The values L_i of RFC 7253, each stored as two longs at indexes 2i and 2i + 1. */
    final long[] table = new long[2 * COUNT];

    /** Precomputes L_$ and L_i of RFC 7253. The arguments are the halves of L_*, the encrypted all-zero block. */
    void init(final long high, final long low)
    {
        starHigh = high;
        starLow = low;
        // Convert from little-endian, because OCB defines doubling in GF(2^128) on big-endian values.
        long lastHigh = Long.reverseBytes(high);
        long lastLow = Long.reverseBytes(low);
        for (int i = -2; i < table.length; i += 2)
        {
            final long carry = lastHigh >> 63;
            lastHigh = lastHigh << 1 | lastLow >>> 63;
            lastLow = lastLow << 1 ^ (REDUCTION & carry);
            if (i < 0)
            {
                dollarHigh = Long.reverseBytes(lastHigh);
                dollarLow = Long.reverseBytes(lastLow);
            }
            else
            {
                table[i] = Long.reverseBytes(lastHigh);
                table[i + 1] = Long.reverseBytes(lastLow);
            }
        }
    }

    void wipe()
    {
        starHigh = 0;
        starLow = 0;
        dollarHigh = 0;
        dollarLow = 0;
        Arrays.fill(table, 0);
    }

    /**
     * Returns the index in {@link #table} of the value that RFC 7253 uses for block i: L_ntz(i), where ntz is the
     * number of trailing zero bits. Block numbers start at 1.
     */
    static int index(final int block)
    {
        return Integer.numberOfTrailingZeros(block) << 1;
    }
}
