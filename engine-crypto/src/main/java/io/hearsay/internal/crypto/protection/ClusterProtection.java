package io.hearsay.internal.crypto.protection;

import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;

/**
 * Builds the packet protection of a node:
 * <pre>
 *     try (ClusterKey key = KeyFile.read(file))
 *     {
 *         return new ClusterProtection().key(key).settings(settings).build();
 *     }
 * </pre>
 * The default algorithm is AES-256-OCB. A node sends with one key and one algorithm, whatever its peers use, and
 * accepts these and the additional ones. {@link Keyring} changes both later.
 */
public final class ClusterProtection
{
    private Algorithm algorithm = Algorithm.AES_256_OCB;
    private Set<Algorithm> accepted = EnumSet.noneOf(Algorithm.class);
    private ClusterKey key;
    private List<ClusterKey> acceptedKeys = List.of();
    private String clusterName = "";
    private Settings settings = new Settings();
    private RandomGenerator random;
    private Function<NodeKeys, SenderKeys> senderKeys;

    /** Algorithm to send with. It is accepted, too. */
    public ClusterProtection algorithm(final Algorithm algorithm)
    {
        this.algorithm = Objects.requireNonNull(algorithm, "algorithm");
        return this;
    }

    /**
     * Additional algorithms to accept. NONE cannot be combined: a node that accepted clear text beside a keyed
     * algorithm would accept forgeries.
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

    /** Key to send with; NONE needs none. The caller may close it after {@link #build()}. */
    public ClusterProtection key(final ClusterKey key)
    {
        this.key = key;
        return this;
    }

    /**
     * Additional keys to accept while the cluster changes its key. The caller may close them after {@link #build()}.
     */
    public ClusterProtection acceptKeys(final ClusterKey... keys)
    {
        acceptedKeys = List.of(keys);
        return this;
    }

    /**
     * Clusters with different names cannot understand each other, even with the same key: see
     * {@link ClusterKey#forCluster}. Empty by default.
     */
    public ClusterProtection clusterName(final String clusterName)
    {
        this.clusterName = Objects.requireNonNull(clusterName, "clusterName");
        return this;
    }

    /** Source of {@code maxClockSkew}, {@code replayWindow} and {@code maxSenders}. */
    public ClusterProtection settings(final Settings settings)
    {
        this.settings = Objects.requireNonNull(settings, "settings");
        return this;
    }

    /**
     * Lets each node seal under a key of its own.
     *
     * @param random     draws the keys of this node.
     * @param senderKeys makes what exchanges them with members.
     */
    public ClusterProtection senderKeys(
        final RandomGenerator random, final Function<NodeKeys, SenderKeys> senderKeys)
    {
        this.random = random;
        this.senderKeys = senderKeys;
        return this;
    }

    /**
     * Builds a protection for one agent. The caller closes it.
     *
     * @throws IllegalArgumentException if the options cannot be combined.
     */
    public Keyring build()
    {
        final boolean isMixed = algorithm.isKeyed() ? accepted.contains(Algorithm.NONE) : !isAlone(Algorithm.NONE);
        if (isMixed)
        {
            throw new IllegalArgumentException(
                "algorithm NONE cannot be combined with another one: anybody could send in clear text");
        }
        if (algorithm.isKeyed() && key == null)
        {
            throw new IllegalArgumentException(
                "algorithm " + algorithm.label() + " needs a cluster key: a key file or a passphrase");
        }

        if (!algorithm.isKeyed() && senderKeys != null)
        {
            throw new IllegalArgumentException("nodes with identities need a cluster key: a key file or a passphrase");
        }

        final Settings checked = settings.conclude();
        final SuiteRing ring = algorithm.isKeyed() ? keyedRing() : SuiteRing.clear(clusterName);
        final Keyring protection = senderKeys == null ?
            new SuiteProtection(checked, ring) : nodeProtection(checked, ring);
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

    private Keyring nodeProtection(final Settings checked, final SuiteRing ring)
    {
        final NodeKeys nodeKeys = new NodeKeys(ring, random);
        return new NodeProtection(checked, ring, nodeKeys, senderKeys.apply(nodeKeys));
    }

    private SuiteRing keyedRing()
    {
        try (ClusterKey named = key.forCluster(clusterName))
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

    private boolean isAlone(final Algorithm one)
    {
        return accepted.isEmpty() || accepted.equals(EnumSet.of(one));
    }
}
