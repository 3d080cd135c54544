package io.hearsay.internal.crypto.cipher;

import java.security.spec.AlgorithmParameterSpec;

import javax.crypto.Cipher;
import javax.crypto.ShortBufferException;
import javax.crypto.spec.IvParameterSpec;

/**
 * AES over whole blocks, in one direction. The JCE cipher gets a key once and is never finalised, so a run of blocks is
 * one call into the JVM's AES instructions and allocates nothing.
 */
final class AesBlocks
{
    static final int BLOCK_LENGTH = 16;
    private static final AlgorithmParameterSpec ZERO_IV = new IvParameterSpec(new byte[BLOCK_LENGTH]);

    private final Cipher cipher;
    private final int mode;
    private final AlgorithmParameterSpec params;

    private AesBlocks(final String transformation, final int mode, final AlgorithmParameterSpec params)
    {
        this.mode = mode;
        this.params = params;
        cipher = JdkCrypto.newCipher(transformation);
    }

    /** ENCIPHER(K, block) for each block. */
    static AesBlocks encipher()
    {
        return new AesBlocks("AES/ECB/NoPadding", Cipher.ENCRYPT_MODE, null);
    }

    /**
     * ENCIPHER(K, block ^ previous result) for each block. The previous result of the first block is the last one of
     * the previous call, zeros after {@link #init}.
     */
    static AesBlocks encipherChained()
    {
        return new AesBlocks("AES/CBC/NoPadding", Cipher.ENCRYPT_MODE, ZERO_IV);
    }

    /**
     * DECIPHER(K, block) ^ previous block for each block. The previous one of the first block is the last one of the
     * previous call, zeros after {@link #init}. In this mode (CBC) the JVM deciphers several blocks at once. In ECB it
     * goes block by block on processors without AVX-512, and takes up to four times as long (measured on JDK 17 and
     * 25).
     */
    static AesBlocks decipherChained()
    {
        return new AesBlocks("AES/CBC/NoPadding", Cipher.DECRYPT_MODE, ZERO_IV);
    }

    void init(final byte[] key, final int length)
    {
        JdkCrypto.initAes(cipher, mode, key, length, params);
    }

    /** Transforms a run of blocks. Source and target must be different arrays: the JCE copies overlapping ones. */
    void transform(
        final byte[] source, final int sourceOffset, final int length, final byte[] target, final int targetOffset)
    {
        try
        {
            cipher.update(source, sourceOffset, length, target, targetOffset);
        }
        catch (final ShortBufferException ex)
        {
            throw new IllegalStateException("scratch is too short", ex);
        }
    }
}
