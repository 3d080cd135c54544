package io.hearsay.internal.crypto.cipher;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * SHA-256 with a purpose prefix for domain separation. Allocates, so it must not be used on the hot path.
 */
public final class Sha256
{
    private Sha256()
    {
    }

    /** Returns the SHA-256 digest of {@code purpose ‖ value}. */
    public static byte[] digest(final String purpose, final byte[] value)
    {
        final MessageDigest digest = JdkCrypto.newDigest("SHA-256");
        digest.update(purpose.getBytes(US_ASCII));
        final byte[] result = digest.digest(value);
        digest.reset(); // Clear the secret input from the MessageDigest's internal state.
        return result;
    }

    /** Returns the first four bytes of the digest as a big-endian integer, for use as a key ID. */
    public static int prefix(final String purpose, final byte[] value)
    {
        return ByteBuffer.wrap(digest(purpose, value)).getInt();
    }
}
