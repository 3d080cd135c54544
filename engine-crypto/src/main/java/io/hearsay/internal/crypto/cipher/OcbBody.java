package io.hearsay.internal.crypto.cipher;

import static io.hearsay.internal.crypto.cipher.AesBlocks.BLOCK_LENGTH;

/**
 * Computes OCB's offsets, XOR masks and checksum for the full blocks of a packet body (RFC 7253 §4.2, §4.3).
 * <p>
 * For a long body, each step is a separate loop that the JIT can vectorize. Vectorized loops have a fixed setup cost,
 * so a short body is processed 64 bits at a time in as few passes as possible.
 */
final class OcbBody
{
    /** Packet body length in bytes above which vectorized loops are faster than scalar loops (JDK 17 and 25). */
    private static final int SHORT_LENGTH = 16 * BLOCK_LENGTH;

    private static final int UNROLL_LENGTH = 4 * BLOCK_LENGTH;

    /** The OCB offset (the 128-bit XOR mask of RFC 7253) of the most recently processed block. */
    long offsetHigh;
    long offsetLow;

    /** The high and low halves of the most recently computed OCB checksum, which is the XOR of the plaintext blocks. */
    long sumHigh;
    long sumLow;

    private final byte[] text;
    private final byte[] offsets;
    private final byte[] source;
    private final byte[] target;

    OcbBody(final PacketScratch scratch)
    {
        this.text = scratch.packet();
        this.offsets = scratch.offsets();
        this.source = scratch.source();
        this.target = scratch.target();
    }

    /**
     * XORs each full block of the packet body with its mask, which OCB calls the offset. Writes the masked blocks to
     * the AES input array. The body starts at index {@code from} of the packet.
     */
    void mask(final OcbKey key, final OcbNonce nonce, final int from, final int length)
    {
        if (length <= SHORT_LENGTH)
        {
            maskShort(key.table, nonce, from, length);
        }
        else
        {
            putOffsets(key.table, nonce, length);
            Lanes.put(source, text, from, offsets, length);
        }
    }

    /** XORs each encrypted block with its OCB offset to produce the ciphertext. */
    void unmaskEnciphered(final int length)
    {
        if (length <= SHORT_LENGTH)
        {
            for (int at = 0; at < length; at += BLOCK_LENGTH)
            {
                Lanes.put(
                    target,
                    at,
                    Lanes.high(target, at) ^ Lanes.high(offsets, at),
                    Lanes.low(target, at) ^ Lanes.low(offsets, at));
            }
        }
        else
        {
            Lanes.xor(target, offsets, length);
        }
    }

    /**
     * Completes OCB decryption by XORing each AES output block with its mask (the "offset" of RFC 7253). Also computes
     * the checksum of the resulting plaintext.
     * <p>
     * OCB needs independently decrypted blocks, but AES is run in CBC mode for speed. This method undoes the CBC
     * chaining by XORing each output block with the preceding AES input block.
     *
     * @param chainedHigh the high half of the block that CBC XORed into the first output block.
     * @param chainedLow the low half of that block.
     */
    void unmaskDeciphered(final long chainedHigh, final long chainedLow, final int length)
    {
        if (length <= SHORT_LENGTH)
        {
            unmaskShort(chainedHigh, chainedLow, length);
        }
        else
        {
            Lanes.put(
                target,
                0,
                Lanes.high(target, 0) ^ Lanes.high(offsets, 0) ^ chainedHigh,
                Lanes.low(target, 0) ^ Lanes.low(offsets, 0) ^ chainedLow);
            Lanes.xor(target, offsets, source, BLOCK_LENGTH, length);
            sum(target, 0, length);
        }
    }

    /** Computes the XOR checksum of a range of blocks, four blocks per iteration. */
    void sum(final byte[] blocks, final int from, final int to)
    {
        long high = 0;
        long low = 0;
        int at = from;
        for (; at <= to - UNROLL_LENGTH; at += UNROLL_LENGTH)
        {
            high ^= Lanes.high(blocks, at) ^ Lanes.high(blocks, at + BLOCK_LENGTH) ^
                Lanes.high(blocks, at + 2 * BLOCK_LENGTH) ^ Lanes.high(blocks, at + 3 * BLOCK_LENGTH);
            low ^= Lanes.low(blocks, at) ^ Lanes.low(blocks, at + BLOCK_LENGTH) ^
                Lanes.low(blocks, at + 2 * BLOCK_LENGTH) ^ Lanes.low(blocks, at + 3 * BLOCK_LENGTH);
        }
        for (; at < to; at += BLOCK_LENGTH)
        {
            high ^= Lanes.high(blocks, at);
            low ^= Lanes.low(blocks, at);
        }
        sumHigh = high;
        sumLow = low;
    }

    void wipe()
    {
        offsetHigh = 0;
        offsetLow = 0;
        sumHigh = 0;
        sumLow = 0;
    }

    private void maskShort(final long[] l, final OcbNonce nonce, final int from, final int length)
    {
        long high = nonce.offset0High;
        long low = nonce.offset0Low;
        for (int at = 0, block = 1; at < length; at += BLOCK_LENGTH, block++)
        {
            final int index = OcbKey.index(block);
            high ^= l[index];
            low ^= l[index + 1];
            Lanes.put(offsets, at, high, low);
            Lanes.put(source, at, Lanes.high(text, from + at) ^ high, Lanes.low(text, from + at) ^ low);
        }
        offsetHigh = high;
        offsetLow = low;
    }

    private void unmaskShort(final long chainedHigh, final long chainedLow, final int length)
    {
        long lastHigh = chainedHigh;
        long lastLow = chainedLow;
        long checksumHigh = 0;
        long checksumLow = 0;
        for (int at = 0; at < length; at += BLOCK_LENGTH)
        {
            final long high = Lanes.high(target, at) ^ Lanes.high(offsets, at) ^ lastHigh;
            final long low = Lanes.low(target, at) ^ Lanes.low(offsets, at) ^ lastLow;
            Lanes.put(target, at, high, low);
            checksumHigh ^= high;
            checksumLow ^= low;
            lastHigh = Lanes.high(source, at);
            lastLow = Lanes.low(source, at);
        }
        sumHigh = checksumHigh;
        sumLow = checksumLow;
    }

    /**
     * Computes the OCB offset (XOR mask) of each block: Offset_1 to Offset_m in RFC 7253. Each offset is the previous
     * offset XOR a precomputed value L_i. The loop handles four blocks at a time, because the first three always use
     * L_0, L_1 and L_0 and need no table lookup.
     */
    private void putOffsets(final long[] l, final OcbNonce nonce, final int length)
    {
        final long l0High = l[0];
        final long l0Low = l[1];
        final long l1High = l[2];
        final long l1Low = l[3];
        long high = nonce.offset0High;
        long low = nonce.offset0Low;
        int at = 0;
        int block = 1;
        for (; at <= length - UNROLL_LENGTH; at += UNROLL_LENGTH, block += 4)
        {
            high ^= l0High;
            low ^= l0Low;
            Lanes.put(offsets, at, high, low);
            high ^= l1High;
            low ^= l1Low;
            Lanes.put(offsets, at + BLOCK_LENGTH, high, low);
            high ^= l0High;
            low ^= l0Low;
            Lanes.put(offsets, at + 2 * BLOCK_LENGTH, high, low);
            final int index = OcbKey.index(block + 3);
            high ^= l[index];
            low ^= l[index + 1];
            Lanes.put(offsets, at + 3 * BLOCK_LENGTH, high, low);
        }
        for (; at < length; at += BLOCK_LENGTH, block++)
        {
            final int index = OcbKey.index(block);
            high ^= l[index];
            low ^= l[index + 1];
            Lanes.put(offsets, at, high, low);
        }
        offsetHigh = high;
        offsetLow = low;
    }
}
