package io.hearsay.internal.crypto.keys;

import java.util.Arrays;
import java.util.regex.Pattern;

import io.hearsay.internal.crypto.cipher.HkdfSha256;
import io.hearsay.internal.crypto.cipher.Sha256;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The secret shared by the nodes of a cluster: 32 bytes, from a {@link KeyFile} or a {@link Passphrase}. Anybody who
 * has it can read everything and impersonate any node.
 * <p>
 * It is never printed. A protection keeps only derived keys, so close this as soon as the protection is built.
 */
public final class ClusterKey implements AutoCloseable
{
    public static final int LENGTH = 32;
    private static final Pattern ID = Pattern.compile("[0-9a-fA-F]{8}");
    private static final int HEX = 16;
    private static final String ID_PURPOSE = "hearsay key id";
    private static final String CLUSTER_PURPOSE = "hearsay cluster";

    private final byte[] bytes;
    private final boolean isOfCluster;
    private final int id;
    private boolean isClosed;

    /**
     * @param bytes       of the key, not copied.
     * @param isOfCluster whether the name of the cluster is already part of them.
     */
    ClusterKey(final byte[] bytes, final boolean isOfCluster)
    {
        this.bytes = bytes;
        this.isOfCluster = isOfCluster;
        this.id = Sha256.prefix(ID_PURPOSE, bytes);
    }

    /** Copies the {@link #LENGTH} bytes of a key, and overwrites the given array with zeros. */
    public static ClusterKey take(final byte[] bytes)
    {
        if (bytes.length != LENGTH)
        {
            throw new IllegalArgumentException("a cluster key has " + LENGTH + " bytes, not " + bytes.length);
        }

        final byte[] copy = bytes.clone();
        Arrays.fill(bytes, (byte)0);
        return new ClusterKey(copy, false);
    }

    /**
     * Derives the key of a named cluster, so that clusters with different names cannot understand each other even if
     * they share a key file: HKDF-SHA-256(key, no salt, "hearsay cluster" ‖ name). The bytes stay the same if the name
     * is empty or already part of them, by this method or from a {@link Passphrase}. The caller closes the result, too.
     */
    public ClusterKey forCluster(final String clusterName)
    {
        final boolean isSame = isOfCluster || clusterName.isEmpty();
        return new ClusterKey(isSame ? bytes().clone() : derive(CLUSTER_PURPOSE + clusterName), true);
    }

    /** Derives 32 bytes for another purpose: HKDF-SHA-256(key, no salt, purpose). The caller overwrites them. */
    public byte[] derive(final String purpose)
    {
        final byte[] derived = new byte[LENGTH];
        try (HkdfSha256 hkdf = new HkdfSha256(bytes(), new byte[0]))
        {
            hkdf.expand(purpose.getBytes(UTF_8), derived, LENGTH);
        }
        return derived;
    }

    /**
     * The number by which packets refer to this key: the first four bytes of SHA-256("hearsay key id" ‖ key). Not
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

    /** Writes a key id as 8 hexadecimal digits. */
    public static String format(final int keyId)
    {
        return String.format("%08x", keyId);
    }

    /** Whether a text is a key id as {@link #format} writes it, in lower or upper case. */
    public static boolean isId(final String text)
    {
        return ID.matcher(text).matches();
    }

    /** Parses a text for which {@link #isId} is true. */
    public static int parseId(final String text)
    {
        return Integer.parseUnsignedInt(text, HEX);
    }

    /**
     * The key itself, not a copy.
     *
     * @throws IllegalStateException if it is closed.
     */
    public byte[] bytes()
    {
        if (isClosed)
        {
            throw new IllegalStateException("the cluster key is closed");
        }

        return bytes;
    }
}
