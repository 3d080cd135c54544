package io.hearsay.internal.crypto.identity;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.InvalidKeyException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

import io.hearsay.internal.crypto.keys.KeyFile;
import org.bouncycastle.math.ec.rfc7748.X25519;

/**
 * X25519 key pair of a node (RFC 7748), or of a single handshake. The private key is the 32 bytes of a {@link KeyFile}.
 * It is never printed. BouncyCastle takes less than half of the JDK's time.
 */
public final class Identity implements AutoCloseable
{
    public static final int KEY_LENGTH = X25519.POINT_SIZE;

    private final byte[] privateKey;
    private final byte[] publicKey = new byte[KEY_LENGTH];
    private final Map<ByteBuffer, byte[]> memberSecrets = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /** @param privateKey not copied. */
    Identity(final byte[] privateKey)
    {
        this.privateKey = privateKey;
        X25519.generatePublicKey(privateKey, 0, publicKey, 0);
    }

    public static Identity read(final Path file) throws IOException
    {
        return new Identity(KeyFile.readBytes(file));
    }

    /** Draws a new key pair. */
    public static Identity generate(final RandomGenerator random)
    {
        final byte[] key = new byte[KEY_LENGTH];
        random.nextBytes(key);
        return new Identity(key);
    }

    /** Returns a copy. */
    public byte[] publicKey()
    {
        return publicKey.clone();
    }

    /**
     * Computes the secret that only the owners of both keys can compute. The caller overwrites it.
     *
     * @throws InvalidKeyException   if the secret would be zero whatever the private key is.
     * @throws IllegalStateException if this is closed.
     */
    byte[] agree(final byte[] otherPublicKey) throws InvalidKeyException
    {
        if (isClosed)
        {
            throw new IllegalStateException("the identity is closed");
        }

        final byte[] known = memberSecrets.get(ByteBuffer.wrap(otherPublicKey));
        return known == null ? compute(otherPublicKey) : known.clone();
    }

    /** As {@link #agree}, and remembers the secret, since handshakes and proofs need it again. */
    byte[] agreeWithMember(final byte[] memberKey) throws InvalidKeyException
    {
        final byte[] secret = agree(memberKey);
        memberSecrets.putIfAbsent(ByteBuffer.wrap(memberKey.clone()), secret.clone());
        return secret;
    }

    private byte[] compute(final byte[] otherPublicKey) throws InvalidKeyException
    {
        final byte[] secret = new byte[KEY_LENGTH];
        if (!X25519.calculateAgreement(privateKey, 0, otherPublicKey, 0, secret, 0))
        {
            throw new InvalidKeyException("the public key has a small order");
        }
        return secret;
    }

    /** Overwrites the private key and the secrets shared with members. Idempotent. */
    @Override
    public void close()
    {
        isClosed = true;
        Arrays.fill(privateKey, (byte)0);
        memberSecrets.values().forEach(secret -> Arrays.fill(secret, (byte)0));
        memberSecrets.clear();
    }

    @Override
    public String toString()
    {
        return "Identity[" + TrustList.format(publicKey) + (isClosed ? ", closed]" : "]");
    }
}
