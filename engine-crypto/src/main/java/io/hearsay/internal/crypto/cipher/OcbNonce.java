package io.hearsay.internal.crypto.cipher;

import static io.hearsay.internal.crypto.cipher.AesBlocks.BLOCK_LENGTH;

/**
 * Computes OCB's initial offset from a 96-bit nonce (RFC 7253 §4.2). The AES step of this computation ignores the last
 * six bits of the nonce. Its result, Ktop, is cached, so 64 consecutive nonces share one AES call.
 */
final class OcbNonce
{
    private static final int BOTTOM_MASK = 0x3f;

    long offset0High;
    long offset0Low;

    private boolean hasKtop;
    private int ktopNonceHigh;
    private long ktopNonceLow;
    private long ktopHigh;
    private long ktopLow;

    /**
     * Computes OCB's initial offset (Offset_0 in RFC 7253) for a nonce. May use the first block of the source and
     * target arrays as temporary space.
     */
    void init(
        final int nonceHigh,
        final long nonceLow,
        final AesBlocks encipher,
        final byte[] source,
        final byte[] target)
    {
        final int bottom = (int)nonceLow & BOTTOM_MASK;
        final long topLow = nonceLow - bottom;
        if (!hasKtop || ktopNonceLow != topLow || ktopNonceHigh != nonceHigh)
        {
            // Compute the value that RFC 7253 (OCB) calls Ktop: clear the nonce's last six bits, prepend the 32-bit
            // value 1, and encrypt the resulting block.
            final long blockHigh = 1L << 32 | Integer.toUnsignedLong(nonceHigh);
            Lanes.put(source, 0, Long.reverseBytes(blockHigh), Long.reverseBytes(topLow));
            encipher.transform(source, 0, BLOCK_LENGTH, target, 0);
            ktopHigh = Long.reverseBytes(Lanes.high(target, 0));
            ktopLow = Long.reverseBytes(Lanes.low(target, 0));
            ktopNonceHigh = nonceHigh;
            ktopNonceLow = topLow;
            hasKtop = true;
        }

        final long stretch = ktopHigh ^ (ktopHigh << 8 | ktopLow >>> 56);
        offset0High = Long.reverseBytes(shifted(ktopHigh, ktopLow, bottom));
        offset0Low = Long.reverseBytes(shifted(ktopLow, stretch, bottom));
    }

    /** Zeroes the values cached for the last nonce. Must be called when the AES key changes. */
    void wipe()
    {
        hasKtop = false;
        ktopNonceHigh = 0;
        ktopNonceLow = 0;
        ktopHigh = 0;
        ktopLow = 0;
        offset0High = 0;
        offset0Low = 0;
    }

    /**
     * Shifts the 128-bit value {@code lane ‖ next} left by 0 to 63 bits and returns the upper 64 bits. This requires
     * {@code next >>> (64 - bits)}, which is done in two steps because Java treats a shift by 64 as a shift by 0.
     */
    private static long shifted(final long lane, final long next, final int bits)
    {
        return lane << bits | next >>> 1 >>> 63 - bits;
    }
}
