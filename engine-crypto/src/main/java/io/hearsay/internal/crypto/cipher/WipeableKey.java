package io.hearsay.internal.crypto.cipher;

import java.util.Arrays;

import javax.crypto.SecretKey;

/**
 * A JCE key that can be zeroed, unlike the JDK's {@code SecretKeySpec}.
 */
final class WipeableKey implements SecretKey
{
    private static final long serialVersionUID = 1;

    private final String algorithm;
    private final transient byte[] bytes;

    WipeableKey(final String algorithm, final int length)
    {
        this.algorithm = algorithm;
        this.bytes = new byte[length];
    }

    void set(final byte[] key)
    {
        System.arraycopy(key, 0, bytes, 0, bytes.length);
    }

    void wipe()
    {
        Arrays.fill(bytes, (byte)0);
    }

    @Override
    public String getAlgorithm()
    {
        return algorithm;
    }

    @Override
    public String getFormat()
    {
        return "RAW";
    }

    /**
     * Returns a copy of the key bytes. A copy is needed because the JDK's ciphers zero the array that this method
     * returns.
     */
    @Override
    public byte[] getEncoded()
    {
        return bytes.clone();
    }

    @Override
    public String toString()
    {
        return algorithm + " key";
    }
}
