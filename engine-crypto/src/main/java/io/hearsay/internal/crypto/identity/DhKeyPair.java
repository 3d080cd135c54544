package io.hearsay.internal.crypto.identity;

import org.bouncycastle.math.ec.rfc7748.X25519;

import java.security.InvalidKeyException;
import java.util.Arrays;

/** An X25519 key pair (RFC 7748). It uses Bouncy Castle, which is more than twice as fast as JDK 17. */
final class DhKeyPair implements AutoCloseable
{
    static final int KEY_LENGTH = X25519.POINT_SIZE;

    private final byte[] privateKey;
    private final byte[] publicKey = new byte[KEY_LENGTH];
    private boolean isClosed;

    /** Takes ownership of the private key without copying it. */
    DhKeyPair(final byte[] privateKey)
    {
        this.privateKey = privateKey;
        X25519.generatePublicKey(privateKey, 0, publicKey, 0);
    }

    byte[] publicKey()
    {
        return publicKey.clone();
    }

    /**
     * Computes the shared secret, which the caller must erase.
     *
     * @throws InvalidKeyException if the other key is a low-order point, or this key has been erased.
     */
    synchronized byte[] agree(final byte[] otherKey) throws InvalidKeyException
    {
        final byte[] secret = new byte[KEY_LENGTH];
        if (isClosed || !X25519.calculateAgreement(privateKey, 0, otherKey, 0, secret, 0))
        {
            throw new InvalidKeyException("The X25519 key is closed or a low-order point.");
        }

        return secret;
    }

    @Override
    public synchronized void close()
    {
        isClosed = true;
        Arrays.fill(privateKey, (byte)0);
    }
}
