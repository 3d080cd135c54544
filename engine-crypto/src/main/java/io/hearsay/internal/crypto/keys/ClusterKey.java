package io.hearsay.internal.crypto.keys;

import java.util.Arrays;

import io.hearsay.internal.crypto.cipher.HkdfSha256;
import io.hearsay.internal.crypto.cipher.Sha256;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The 32-byte secret shared by all nodes of a cluster, from a {@link KeyFile} or a {@link Passphrase}. Unless nodes
 * also have individual key pairs (identities), this key is sufficient to decrypt all traffic and impersonate any node.
 * <p>
 * The key is never printed. The keyring needs only derived keys, so close this key once the keyring is built.
 */
public final class ClusterKey implements AutoCloseable
{
    public static final int LENGTH = 32;
    private static final String ID_PURPOSE = "hearsay key id";
    private static final String CLUSTER_PURPOSE = "hearsay cluster";

    private final byte[] bytes;
    private final boolean isBoundToCluster;
    private final int id;
    private boolean isClosed;

    /**
     * Creates a key that is backed by the given array.
     *
     * @param bytes the key material, which is not copied.
     * @param isBoundToCluster true if the key material is already specific to one cluster, because it was derived using
     *     the cluster name.
     */
    ClusterKey(final byte[] bytes, final boolean isBoundToCluster)
    {
        this.bytes = bytes;
        this.isBoundToCluster = isBoundToCluster;
        this.id = Sha256.prefix(ID_PURPOSE, bytes);
    }

    /** Creates a key from a copy of the given {@link #LENGTH} bytes, and zeroes the given array. */
    public static ClusterKey take(final byte[] bytes)
    {
        if (bytes.length != LENGTH)
        {
            throw new IllegalArgumentException(
                "A cluster key must have " + LENGTH + " bytes, but has " + bytes.length + ".");
        }

        final byte[] copy = bytes.clone();
        Arrays.fill(bytes, (byte)0);
        return new ClusterKey(copy, false);
    }

    /**
     * Derives the key of a named cluster as HKDF-SHA-256(key, no salt, "hearsay cluster" ‖ name), so that clusters with
     * different names cannot communicate even if they share a key file. Returns an unchanged copy if the name is empty
     * or the key is already bound to a cluster name. The caller must close the result.
     */
    public ClusterKey forCluster(final String clusterName)
    {
        final boolean isSame = isBoundToCluster || clusterName.isEmpty();
        return new ClusterKey(isSame ? bytes().clone() : derive(CLUSTER_PURPOSE + clusterName), true);
    }

    /**
     * Derives a 32-byte key with HKDF-SHA-256, using no salt and {@code purpose} as the info parameter. The caller must
     * zero the derived key after use.
     */
    private byte[] derive(final String purpose)
    {
        final byte[] derived = new byte[LENGTH];
        try (HkdfSha256 hkdf = new HkdfSha256(bytes(), new byte[0]))
        {
            hkdf.expand(purpose.getBytes(UTF_8), derived, LENGTH);
        }
        return derived;
    }

    /**
     * Returns the key ID that packets carry: the first four bytes of SHA-256("hearsay key id" ‖ key). The ID is not
     * secret.
     */
    public int id()
    {
        return id;
    }

    /** Overwrites the key with zeros. Idempotent. */
    @Override
    public void close()
    {
        isClosed = true;
        Arrays.fill(bytes, (byte)0);
    }

    @Override
    public String toString()
    {
        return "ClusterKey[id=" + format(id) + (isClosed ? ", closed]" : "]");
    }

    /** Formats a key ID as 8 hexadecimal digits. */
    public static String format(final int keyId)
    {
        return String.format("%08x", keyId);
    }

    /**
     * Returns the key material without copying it. The caller must not modify or retain the array.
     *
     * @throws IllegalStateException if the key is closed.
     */
    public byte[] bytes()
    {
        if (isClosed)
        {
            throw new IllegalStateException("The cluster key is closed.");
        }

        return bytes;
    }
}
