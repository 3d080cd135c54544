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
 * An X25519 key pair (RFC 7748): either a node's long-term identity, read from a {@link KeyFile}, or the ephemeral key
 * of a handshake. The private key is never printed. Uses BouncyCastle, which is more than twice as fast as the JDK.
 */
public final class Identity implements AutoCloseable
{
    public static final int KEY_LENGTH = X25519.POINT_SIZE;

    private final byte[] privateKey;
    private final byte[] publicKey = new byte[KEY_LENGTH];
    private final Map<ByteBuffer, byte[]> memberSecrets = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /** Takes ownership of the private key without copying it. */
    Identity(final byte[] privateKey)
    {
        this.privateKey = privateKey;
        X25519.generatePublicKey(privateKey, 0, publicKey, 0);
    }

    public static Identity read(final Path file) throws IOException
    {
        return new Identity(KeyFile.readBytes(file));
    }

    /** Generates a random key pair. */
    public static Identity generate(final RandomGenerator random)
    {
        final byte[] key = new byte[KEY_LENGTH];
        random.nextBytes(key);
        return new Identity(key);
    }

    /** Returns a copy of the public key. */
    public byte[] publicKey()
    {
        return publicKey.clone();
    }

    /**
     * Computes the Diffie-Hellman shared secret. The caller must zero the result.
     *
     * @throws InvalidKeyException if the public key is a low-order point.
     * @throws IllegalStateException if this identity is closed.
     */
    byte[] agree(final byte[] otherPublicKey) throws InvalidKeyException
    {
        if (isClosed)
        {
            throw new IllegalStateException("The node identity is closed.");
        }

        final byte[] known = memberSecrets.get(ByteBuffer.wrap(otherPublicKey));
        return known == null ? compute(otherPublicKey) : known.clone();
    }

    /** Computes the Diffie-Hellman secret shared with a member, and caches it for later handshakes and MAC keys. */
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
            throw new InvalidKeyException("The X25519 public key is a low-order point.");
        }
        return secret;
    }

    /** Zeroes the private key and the cached shared secrets. Idempotent. */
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
