package io.hearsay.internal.crypto.cipher;

import static io.hearsay.internal.crypto.cipher.AesBlocks.BLOCK_LENGTH;

/**
 * AES-CBC (NIST SP 800-38A §6.2) over whole blocks, with a new initialization vector (IV) for each call.
 * <p>
 * Changing the IV of a JCE cipher requires reinitializing it, which allocates. The cipher is therefore initialized once
 * per key, and implicitly uses the last ciphertext block of the previous call (the <i>chain</i>) as its IV. XORing the
 * first plaintext block with {@code chain ^ IV} cancels the chain and applies the requested IV.
 */
final class CbcBlocks
{
    private final AesBlocks blocks;
    private long chainHigh;
    private long chainLow;

    CbcBlocks(final boolean deciphers)
    {
        blocks = deciphers ? AesBlocks.decipherChained() : AesBlocks.encipherChained();
    }

    void init(final byte[] key, final int length)
    {
        blocks.init(key, length);
        chainHigh = 0;
        chainLow = 0;
    }

    /**
     * Encrypts one or more blocks from the source array into the target array. As a side effect, overwrites the first
     * input block in the source array.
     */
    void encipher(
        final long ivHigh,
        final long ivLow,
        final byte[] source,
        final int sourceOffset,
        final int length,
        final byte[] target,
        final int targetOffset)
    {
        xor(source, sourceOffset, chainHigh ^ ivHigh, chainLow ^ ivLow);
        blocks.transform(source, sourceOffset, length, target, targetOffset);
        saveChain(target, targetOffset + length - BLOCK_LENGTH);
    }

    /** Decrypts one or more blocks into another array. */
    void decipher(
        final long ivHigh,
        final long ivLow,
        final byte[] source,
        final int sourceOffset,
        final int length,
        final byte[] target,
        final int targetOffset)
    {
        blocks.transform(source, sourceOffset, length, target, targetOffset);
        xor(target, targetOffset, chainHigh ^ ivHigh, chainLow ^ ivLow);
        saveChain(source, sourceOffset + length - BLOCK_LENGTH);
    }

    private void saveChain(final byte[] ciphertext, final int lastBlock)
    {
        chainHigh = Lanes.high(ciphertext, lastBlock);
        chainLow = Lanes.low(ciphertext, lastBlock);
    }

    private static void xor(final byte[] blocks, final int at, final long high, final long low)
    {
        Lanes.put(blocks, at, Lanes.high(blocks, at) ^ high, Lanes.low(blocks, at) ^ low);
    }
}
