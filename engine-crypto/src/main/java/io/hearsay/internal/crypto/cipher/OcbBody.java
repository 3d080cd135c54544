package io.hearsay.internal.crypto.cipher;

import static io.hearsay.internal.crypto.cipher.AesBlocks.BLOCK_LENGTH;

/**
 * The steps of OCB beside AES for the whole blocks of a body (RFC 7253 §4.2, §4.3): offsets, XOR and checksum.
 * <p>
 * A long body takes one pass over whole arrays for each step, in loops so simple that the JIT vectorizes them. That has
 * a fixed cost, so a short body is processed lane by lane, in as few passes as possible.
 */
final class OcbBody
{
    /** A body of up to this length is short. Beyond, whole arrays are faster (measured on JDK 17 and 25). */
    private static final int SHORT_LENGTH = 16 * BLOCK_LENGTH;

    private static final int GROUP_LENGTH = 4 * BLOCK_LENGTH;

    /** Offset of the last masked block. */
    long offsetHigh;
    long offsetLow;

    /** Last sum. */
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
     * Writes X_i, the XOR of each whole block with its offset, to the input of AES. {@code from} is the start of the
     * body in the packet.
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

    /** XORs the results of ENCIPHER(X_i) with the offsets. */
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
     * XORs the results of DECIPHER(X_i) with the offsets and with the blocks chained into them, and sums up the
     * outcome. {@code chained} is the block chained into the first one.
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

    /** Sums up blocks, four at a time. */
    void sum(final byte[] blocks, final int from, final int to)
    {
        long high = 0;
        long low = 0;
        int at = from;
        for (; at <= to - GROUP_LENGTH; at += GROUP_LENGTH)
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

    /** Offset_1 … Offset_m. Of four blocks, three use L_0, L_1, L_0. */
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
        for (; at <= length - GROUP_LENGTH; at += GROUP_LENGTH, block += 4)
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
