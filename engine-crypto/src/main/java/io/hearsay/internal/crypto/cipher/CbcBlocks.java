package io.hearsay.internal.crypto.cipher;

import static io.hearsay.internal.crypto.cipher.AesBlocks.BLOCK_LENGTH;

/**
 * AES-CBC (NIST SP 800-38A §6.2) over whole blocks, in one direction, with a new initialisation vector for each run.
 * <p>
 * The JCE accepts a new vector only together with a new key schedule, and allocates for it. So its cipher is
 * initialised once per key and chains from run to run: it XORs the first block with the last ciphertext block of the
 * previous run (the <i>chain</i>) instead of the vector. An additional XOR of that block with {@code chain ^ vector},
 * before it is enciphered or after it is deciphered, replaces one by the other.
 */
public final class CbcBlocks
{
    private final AesBlocks blocks;
    private long chainHigh;
    private long chainLow;

    public CbcBlocks(final boolean deciphers)
    {
        blocks = deciphers ? AesBlocks.decipherChained() : AesBlocks.encipherChained();
    }

    public void init(final byte[] key, final int length)
    {
        blocks.init(key, length);
        chainHigh = 0;
        chainLow = 0;
    }

    /** Enciphers at least one block from one array to another. Changes the first block of the source. */
    public void encipher(
        final long vectorHigh,
        final long vectorLow,
        final byte[] source,
        final int sourceOffset,
        final int length,
        final byte[] target,
        final int targetOffset)
    {
        xor(source, sourceOffset, chainHigh ^ vectorHigh, chainLow ^ vectorLow);
        blocks.transform(source, sourceOffset, length, target, targetOffset);
        keepChain(target, targetOffset + length - BLOCK_LENGTH);
    }

    /** Deciphers at least one block from one array to another. */
    void decipher(
        final long vectorHigh,
        final long vectorLow,
        final byte[] source,
        final int sourceOffset,
        final int length,
        final byte[] target,
        final int targetOffset)
    {
        blocks.transform(source, sourceOffset, length, target, targetOffset);
        xor(target, targetOffset, chainHigh ^ vectorHigh, chainLow ^ vectorLow);
        keepChain(source, sourceOffset + length - BLOCK_LENGTH);
    }

    private void keepChain(final byte[] ciphertext, final int lastBlock)
    {
        chainHigh = Lanes.high(ciphertext, lastBlock);
        chainLow = Lanes.low(ciphertext, lastBlock);
    }

    private static void xor(final byte[] blocks, final int at, final long high, final long low)
    {
        Lanes.put(blocks, at, Lanes.high(blocks, at) ^ high, Lanes.low(blocks, at) ^ low);
    }
}
