package io.hearsay.internal.crypto.cipher;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * SHA-256 over a purpose and a value, so that a digest for one purpose is never accepted for another. Not for the hot
 * path.
 */
public final class Sha256
{
    private Sha256()
    {
    }

    /** Digests {@code purpose ‖ value}. */
    public static byte[] digest(final String purpose, final byte[] value)
    {
        final MessageDigest digest = JdkCrypto.newDigest("SHA-256");
        digest.update(purpose.getBytes(US_ASCII));
        final byte[] result = digest.digest(value);
        digest.reset(); // otherwise it keeps its last input
        return result;
    }

    /** The first four bytes of a digest as a big-endian number: the form of a key id. */
    public static int prefix(final String purpose, final byte[] value)
    {
        return ByteBuffer.wrap(digest(purpose, value)).getInt();
    }
}
