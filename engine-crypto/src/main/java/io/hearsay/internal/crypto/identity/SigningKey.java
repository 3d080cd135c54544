package io.hearsay.internal.crypto.identity;

import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.crypto.cipher.Sha256;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** An Ed25519 key pair (RFC 8032). It uses Bouncy Castle, which is about ten times as fast as JDK 17. */
final class SigningKey implements OriginAuthenticator.Signer, AutoCloseable
{
    static final int KEY_LENGTH = Ed25519.PUBLIC_KEY_SIZE;

    private final byte[] privateKey;
    private final byte[] publicKey = new byte[KEY_LENGTH];

    /** Takes ownership of the private key without copying it. */
    SigningKey(final byte[] privateKey)
    {
        this.privateKey = privateKey;
        Ed25519.generatePublicKey(privateKey, 0, publicKey, 0);
    }

    /** Returns the verifier for a public key, or null if the key is not a point of prime order. */
    static OriginAuthenticator.Verifier verifier(final byte[] publicKey)
    {
        final Ed25519.PublicPoint point = Ed25519.validatePublicKeyFullExport(publicKey, 0);
        return point == null ? null :
            (message, signature) -> Ed25519.verify(signature, 0, point, message, 0, message.length);
    }

    /** Returns the node ID that belongs to a public key. */
    static long nodeId(final byte[] publicKey)
    {
        return ByteBuffer.wrap(Sha256.digest("hearsay node id", publicKey)).getLong();
    }

    byte[] publicKey()
    {
        return publicKey.clone();
    }

    @Override
    public void sign(final byte[] message, final byte[] signature)
    {
        Ed25519.sign(privateKey, 0, publicKey, 0, message, 0, message.length, signature, 0);
    }

    byte[] sign(final byte[] message)
    {
        final byte[] signature = new byte[OriginAuthenticator.SIGNATURE_LENGTH];
        sign(message, signature);
        return signature;
    }

    @Override
    public void close()
    {
        Arrays.fill(privateKey, (byte)0);
    }
}
