package io.hearsay.internal.crypto.cipher;

import java.security.spec.AlgorithmParameterSpec;

import javax.crypto.Cipher;
import javax.crypto.ShortBufferException;
import javax.crypto.spec.IvParameterSpec;

/**
 * Encrypts or decrypts whole AES blocks. The JCE cipher is initialized once per key, and after that only
 * {@code Cipher.update} is called. Processing a sequence of blocks takes one call to the JVM's AES intrinsic and
 * allocates nothing.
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

    /** Creates an instance that encrypts each block independently (ECB). */
    static AesBlocks encipher()
    {
        return new AesBlocks("AES/ECB/NoPadding", Cipher.ENCRYPT_MODE, null);
    }

    /**
     * Creates an instance that encrypts in CBC mode. The first encryption after {@link #init} uses a zero IV. Each
     * later encryption uses the last ciphertext block of the previous encryption as its IV.
     */
    static AesBlocks encipherChained()
    {
        return new AesBlocks("AES/CBC/NoPadding", Cipher.ENCRYPT_MODE, ZERO_IV);
    }

    /**
     * Creates an instance that decrypts in CBC mode. The first decryption after {@link #init} uses a zero IV. Each
     * later decryption uses the last ciphertext block of the previous decryption as its IV.
     * <p>
     * This instance can also replace ECB decryption, if the caller undoes the XOR that CBC applies to each block. The
     * benefit is speed, because the JVM decrypts several CBC blocks in parallel. ECB takes up to four times as long on
     * processors without AVX-512 (measured on JDK 17 and 25).
     */
    static AesBlocks decipherChained()
    {
        return new AesBlocks("AES/CBC/NoPadding", Cipher.DECRYPT_MODE, ZERO_IV);
    }

    void init(final byte[] key, final int length)
    {
        JdkCrypto.initAes(cipher, mode, key, length, params);
    }

    /**
     * Encrypts or decrypts consecutive blocks. The source and target must be different arrays, because the JCE
     * allocates a copy if they overlap.
     */
    void transform(
        final byte[] source, final int sourceOffset, final int length, final byte[] target, final int targetOffset)
    {
        try
        {
            cipher.update(source, sourceOffset, length, target, targetOffset);
        }
        catch (final ShortBufferException ex)
        {
            throw new IllegalStateException("The scratch buffer is too short for " + length + " bytes.", ex);
        }
    }
}
