package io.hearsay.internal.crypto.identity;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;

import io.hearsay.internal.crypto.keys.KeyFile;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * The Ed25519 key pair (RFC 8032) that signs a {@link TrustList}. The private key is read from a {@link KeyFile} and is
 * never printed.
 */
public final class OperatorKey implements AutoCloseable
{
    private final byte[] privateKey;
    private final byte[] publicKey = new byte[Ed25519.PUBLIC_KEY_SIZE];

    /** Takes ownership of the private key without copying it. */
    OperatorKey(final byte[] privateKey)
    {
        this.privateKey = privateKey;
        Ed25519.generatePublicKey(privateKey, 0, publicKey, 0);
    }

    public static OperatorKey read(final Path file) throws IOException
    {
        return new OperatorKey(KeyFile.readBytes(file));
    }

    byte[] publicKey()
    {
        return publicKey;
    }

    byte[] sign(final byte[] text)
    {
        final byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        Ed25519.sign(privateKey, 0, text, 0, text.length, signature, 0);
        return signature;
    }

    static boolean isSigned(final byte[] text, final byte[] signature, final byte[] publicKey)
    {
        return signature.length == Ed25519.SIGNATURE_SIZE &&
            Ed25519.verify(signature, 0, publicKey, 0, text, 0, text.length);
    }

    /** Overwrites the private key with zeros. Idempotent. */
    @Override
    public void close()
    {
        Arrays.fill(privateKey, (byte)0);
    }
}
