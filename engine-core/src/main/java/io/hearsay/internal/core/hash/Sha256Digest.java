package io.hearsay.internal.core.hash;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Provides SHA-256, which every JVM must support. */
public final class Sha256Digest
{
    private Sha256Digest()
    {
    }

    public static MessageDigest create()
    {
        try
        {
            return MessageDigest.getInstance("SHA-256");
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new IllegalStateException("The JVM does not provide SHA-256.", ex);
        }
    }
}
