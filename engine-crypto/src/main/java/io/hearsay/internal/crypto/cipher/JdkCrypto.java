package io.hearsay.internal.crypto.cipher;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.Provider;
import java.security.Security;
import java.security.spec.AlgorithmParameterSpec;

import javax.crypto.Cipher;

/**
 * Creates ciphers and digests from the JDK's built-in providers when available, even if other providers have a higher
 * priority. Other providers may not use hardware intrinsics, may allocate more, or may release unverified plaintext.
 */
public final class JdkCrypto
{
    private static final Provider CIPHERS = Security.getProvider("SunJCE");
    private static final Provider DIGESTS = Security.getProvider("SUN");

    private JdkCrypto()
    {
    }

    /**
     * Initializes the JDK's cipher framework, which reads policy files. If that first happened while the process had no
     * free file descriptor, no code in the JVM could create a cipher again.
     */
    public static void initialize()
    {
        newCipher("AES/ECB/NoPadding");
    }

    public static Cipher newCipher(final String transformation)
    {
        try
        {
            return CIPHERS == null ? Cipher.getInstance(transformation) : Cipher.getInstance(transformation, CIPHERS);
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("This JVM does not provide the cipher " + transformation + ".", ex);
        }
    }

    /** Initializes a cipher with an AES key and zeroes the temporary copy of the key. */
    static void initAes(
        final Cipher cipher,
        final int mode,
        final byte[] key,
        final int length,
        final AlgorithmParameterSpec params)
    {
        final WipeableKey secret = new WipeableKey("AES", length);
        secret.set(key);
        try
        {
            cipher.init(mode, secret, params);
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("This JVM does not support AES keys of " + length + " bytes.", ex);
        }
        finally
        {
            secret.wipe();
        }
    }

    public static MessageDigest newDigest(final String algorithm)
    {
        try
        {
            return DIGESTS == null ?
                MessageDigest.getInstance(algorithm) : MessageDigest.getInstance(algorithm, DIGESTS);
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("This JVM does not provide the digest " + algorithm + ".", ex);
        }
    }
}
