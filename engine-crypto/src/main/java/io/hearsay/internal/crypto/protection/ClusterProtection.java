package io.hearsay.internal.crypto.protection;

import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.cipher.JdkCrypto;
import io.hearsay.internal.crypto.keys.ClusterKey;

/**
 * Builds the component that encrypts and authenticates a node's packets:
 * <pre>
 *     try (ClusterKey key = KeyFile.read(file))
 *     {
 *         return new ClusterProtection().key(key).settings(settings).build();
 *     }
 * </pre>
 * A node sends with one key and one algorithm, which is AES-256-OCB by default. For incoming packets, the node can
 * accept additional keys and algorithms. Keys can be changed later through the {@link Keyring}, but the algorithms are
 * fixed.
 */
public final class ClusterProtection
{
    private Algorithm algorithm = Algorithm.AES_256_OCB;
    private Set<Algorithm> accepted = EnumSet.noneOf(Algorithm.class);
    private ClusterKey key;
    private List<ClusterKey> acceptedKeys = List.of();
    private String clusterName = "";
    private Settings settings = new Settings();
    private Function<Sessions, Credentials> credentials;

    /** Sets the algorithm for outgoing packets, which is also accepted for incoming packets. */
    public ClusterProtection algorithm(final Algorithm algorithm)
    {
        this.algorithm = Objects.requireNonNull(algorithm, "algorithm");
        return this;
    }

    /**
     * Sets the encryption algorithms that are accepted for incoming packets, in addition to the algorithm for outgoing
     * packets. NONE (no encryption) cannot be combined with another algorithm, because a node that accepts plaintext
     * also accepts forged packets.
     */
    public ClusterProtection accept(final Algorithm... algorithms)
    {
        accepted = EnumSet.noneOf(Algorithm.class);
        for (final Algorithm other : algorithms)
        {
            accepted.add(other);
        }
        return this;
    }

    /**
     * Sets the key for outgoing packets. Every algorithm except NONE requires a key. The caller may close the key after
     * {@link #build()}.
     */
    public ClusterProtection key(final ClusterKey key)
    {
        this.key = key;
        return this;
    }

    /** Sets additional keys to accept during a key rotation. The caller may close them after {@link #build()}. */
    public ClusterProtection acceptKeys(final ClusterKey... keys)
    {
        acceptedKeys = List.of(keys);
        return this;
    }

    /**
     * Sets the cluster name, which is empty by default. Clusters with different names cannot communicate, even with the
     * same key; see {@link ClusterKey#forCluster}.
     */
    public ClusterProtection clusterName(final String clusterName)
    {
        this.clusterName = Objects.requireNonNull(clusterName, "clusterName");
        return this;
    }

    /**
     * Sets the limits that apply to incoming packets: the maximum clock skew, the size of the replay window and the
     * maximum number of senders.
     */
    public ClusterProtection settings(final Settings settings)
    {
        this.settings = Objects.requireNonNull(settings, "settings");
        return this;
    }

    /**
     * Authenticates nodes by their certificates. The cluster key is then optional, and protects only handshakes. The
     * keyring will be a {@link PairwiseProtection}, and closes the credentials.
     *
     * @param credentials creates the component that adds a session for each handshake.
     */
    public ClusterProtection credentials(final Function<Sessions, Credentials> credentials)
    {
        this.credentials = credentials;
        return this;
    }

    /**
     * Builds the keyring for one node. The caller must close it.
     *
     * @throws IllegalArgumentException if the options conflict or a required key is missing.
     */
    public Keyring build()
    {
        final boolean isMixed = algorithm.isKeyed() ? accepted.contains(Algorithm.NONE) : !acceptsOnly(Algorithm.NONE);
        if (isMixed)
        {
            throw new IllegalArgumentException(
                "Algorithm NONE cannot be combined with another algorithm, because plaintext packets can be forged. " +
                "Check hearsay.algorithm and hearsay.acceptedAlgorithms.");
        }
        if (algorithm.isKeyed() && key == null && credentials == null)
        {
            throw new IllegalArgumentException(
                "Algorithm " + algorithm.label() + " needs a cluster key. Provide a key file or a passphrase.");
        }

        if (!algorithm.isKeyed() && credentials != null)
        {
            throw new IllegalArgumentException(
                "Certificates require encryption. Remove hearsay.insecure or hearsay.certificates.");
        }

        final Settings checked = settings.conclude();
        final SuiteRing ring = algorithm.isKeyed() ? keyedRing() : SuiteRing.plaintext(clusterName);
        final Keyring protection = credentials == null ?
            new SuiteProtection(checked, ring) : new NodeProtection(checked, ring, credentials);
        try
        {
            if (algorithm.isKeyed())
            {
                acceptedKeys.forEach(other -> addKey(protection, other));
            }
            return protection;
        }
        catch (final RuntimeException ex)
        {
            protection.close();
            throw ex;
        }
    }

    private SuiteRing keyedRing()
    {
        JdkCrypto.initialize();

        // Without a cluster key, handshake packets use a key of zeros, which only separates the cluster names.
        final ClusterKey first = key == null ? ClusterKey.take(new byte[ClusterKey.LENGTH]) : key;
        try (ClusterKey named = first.forCluster(clusterName))
        {
            return SuiteRing.keyed(algorithm, accepted, named);
        }
    }

    private void addKey(final Keyring protection, final ClusterKey other)
    {
        try (ClusterKey named = other.forCluster(clusterName))
        {
            protection.addKey(named);
        }
    }

    private boolean acceptsOnly(final Algorithm one)
    {
        return accepted.isEmpty() || accepted.equals(EnumSet.of(one));
    }
}
