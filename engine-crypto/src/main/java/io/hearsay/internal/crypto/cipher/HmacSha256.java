package io.hearsay.internal.crypto.cipher;

import java.security.DigestException;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * Implements HMAC-SHA-256 (RFC 2104, RFC 4231) using the JDK's {@code MessageDigest}. Unlike the JDK's {@code Mac},
 * this class does not allocate an array for each MAC that it computes.
 */
final class HmacSha256
{
    static final int LENGTH = 32;
    private static final int BLOCK_LENGTH = 64;
    private static final byte INNER = 0x36;
    private static final byte OUTER = 0x5c;

    private final MessageDigest digest = JdkCrypto.newDigest("SHA-256");
    private final byte[] innerKey = new byte[BLOCK_LENGTH];
    private final byte[] outerKey = new byte[BLOCK_LENGTH];
    private final byte[] result = new byte[LENGTH];

    void init(final byte[] key, final int offset, final int length)
    {
        wipe();
        if (length > BLOCK_LENGTH)
        {
            digest.update(key, offset, length);
            finish(innerKey);
        }
        else
        {
            System.arraycopy(key, offset, innerKey, 0, length);
        }
        for (int i = 0; i < BLOCK_LENGTH; i++)
        {
            outerKey[i] = (byte)(innerKey[i] ^ OUTER);
            innerKey[i] ^= INNER;
        }
    }

    /** Computes the MAC of the given bytes. The returned array is overwritten by the next call. */
    byte[] compute(final byte[] bytes, final int offset, final int length)
    {
        begin();
        update(bytes, offset, length);
        return end();
    }

    /** Starts an incremental MAC computation. */
    void begin()
    {
        digest.update(innerKey);
    }

    void update(final byte[] bytes, final int offset, final int length)
    {
        digest.update(bytes, offset, length);
    }

    void update(final byte next)
    {
        digest.update(next);
    }

    /** Finishes the computation and returns the MAC. The returned array is overwritten by the next call. */
    byte[] end()
    {
        finish(result);
        digest.update(outerKey);
        digest.update(result);
        finish(result);
        return result;
    }

    /** Overwrites the most recently computed MAC with zeros. */
    void wipeResult()
    {
        Arrays.fill(result, (byte)0);
    }

    /** Zeroes the key and the most recent MAC. Idempotent. */
    void wipe()
    {
        Arrays.fill(innerKey, (byte)0);
        Arrays.fill(outerKey, (byte)0);
        Arrays.fill(result, (byte)0);
        digest.reset();
    }

    private void finish(final byte[] target)
    {
        try
        {
            digest.digest(target, 0, LENGTH);
        }
        catch (final DigestException ex)
        {
            throw new IllegalStateException("Failed to compute a SHA-256 digest.", ex);
        }
    }
}
