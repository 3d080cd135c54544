package io.hearsay.internal.crypto.protection;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.cipher.CipherFactory;
import io.hearsay.internal.crypto.keys.ClusterKey;

/**
 * Holds one cipher suite per combination of accepted key and algorithm, and tracks the suite used for sending. Removing
 * a key closes its suites. Any cipher created from a closed suite must then be wiped by its owner. A linear lookup is
 * fast enough, because there are at most {@link Keyring#MAX_KEYS} keys.
 */
final class SuiteRing implements AutoCloseable
{
    private final List<PacketKeys> keys = new ArrayList<>();
    private final Set<Algorithm> algorithms = EnumSet.noneOf(Algorithm.class);
    private final CipherFactory ciphers;
    private CipherSuite[] suites;
    private CipherSuite sending;

    private SuiteRing(final CipherFactory ciphers)
    {
        this.ciphers = ciphers;
    }

    /**
     * Creates an instance for a cluster that does not encrypt packets. The instance rejects all attempts to change
     * keys.
     */
    static SuiteRing plaintext(final String clusterName)
    {
        final SuiteRing ring = new SuiteRing(null);
        ring.sending = CipherSuite.plaintext(clusterName);
        ring.suites = new CipherSuite[]{ring.sending};
        return ring;
    }

    /**
     * Creates the cipher suites for a cluster key. Outgoing packets use {@code algorithm}. Incoming packets may use
     * {@code algorithm} or any algorithm in {@code accepted}.
     */
    static SuiteRing keyed(final Algorithm algorithm, final Set<Algorithm> accepted, final ClusterKey key)
    {
        final SuiteRing ring = new SuiteRing(new CipherFactory(PacketFlyweight.MAX_PACKET_LENGTH));
        final PacketKeys first = new PacketKeys(key);
        ring.keys.add(first);
        ring.algorithms.add(algorithm);
        ring.sending = CipherSuite.keyed(algorithm, first, ring.ciphers);
        ring.suites = new CipherSuite[]{ring.sending};
        ring.algorithms.addAll(accepted);
        ring.rebuild();
        return ring;
    }

    CipherSuite sending()
    {
        return sending;
    }

    /** Returns the cipher suite for a packet's key ID and algorithm, or null if they are not accepted. */
    CipherSuite find(final int keyId, final int algorithm)
    {
        for (final CipherSuite suite : suites)
        {
            if (suite.keyId() == keyId && suite.algorithm().number() == algorithm)
            {
                return suite;
            }
        }

        return null;
    }

    /** Returns the algorithm with the given number, or null if this node does not accept it. */
    Algorithm accepted(final int number)
    {
        for (final CipherSuite suite : suites)
        {
            if (suite.algorithm().number() == number)
            {
                return suite.algorithm();
            }
        }

        return null;
    }

    boolean hasKey(final int keyId)
    {
        for (final CipherSuite suite : suites)
        {
            if (suite.keyId() == keyId)
            {
                return true;
            }
        }

        return false;
    }

    /**
     * Describes why packets with the given key ID and algorithm are rejected, and how an operator can fix the mismatch.
     */
    String explain(final int keyId, final int algorithm)
    {
        final boolean isPlaintext = algorithm == Algorithm.NONE.number();
        if (isPlaintext && !sending.algorithm().isKeyed())
        {
            return "the sender belongs to another cluster. Compare hearsay.cluster (--cluster) on both nodes.";
        }
        if (isPlaintext || !sending.algorithm().isKeyed())
        {
            return (isPlaintext ? "the sender uses plaintext" : "the sender uses encryption") +
                ", but this node does not. Configure the cluster key on both nodes, or start both with --insecure.";
        }

        final String accepted = entries().stream()
            .map(entry -> hasKey(keyId) ? entry.algorithm().label() : "key " + ClusterKey.format(entry.keyId()))
            .distinct().collect(Collectors.joining(", "));
        return hasKey(keyId) ?
            "the sender uses algorithm " + label(algorithm) + ", but this node accepts only " + accepted +
                ". Compare hearsay.algorithm and hearsay.acceptedAlgorithms on both nodes." :
            "the sender uses key " + ClusterKey.format(keyId) + ", but this node accepts only " + accepted +
                ". The key ID depends on the cluster name, so compare hearsay.cluster on both nodes. If they use " +
                "key files, also compare the output of 'hearsay keys id FILE'.";
    }

    private static String label(final int number)
    {
        return Arrays.stream(Algorithm.values()).filter(algorithm -> algorithm.number() == number)
            .map(Algorithm::label).findFirst().orElse(number + " (unknown to this release)");
    }

    void addKey(final PreparedKey key)
    {
        requireKeyed();
        for (final PacketKeys known : keys)
        {
            if (known.keyId() == key.id())
            {
                if (!key.isSame(known))
                {
                    throw new IllegalArgumentException(
                        "A different key in the keyring has the ID " + ClusterKey.format(key.id()) +
                        ". Generate a new key.");
                }
                return;
            }
        }
        if (keys.size() == Keyring.MAX_KEYS)
        {
            throw new IllegalArgumentException(
                "The keyring is full (" + Keyring.MAX_KEYS + " keys). Remove an unused key first.");
        }

        keys.add(key.take());
        rebuild();
    }

    void useKey(final int keyId)
    {
        sending = require(keyId);
    }

    void removeKey(final int keyId)
    {
        require(keyId);
        if (sending.keyId() == keyId)
        {
            throw new IllegalArgumentException(
                "Key " + ClusterKey.format(keyId) + " is used for sending. Switch to another key before removing it.");
        }

        for (final CipherSuite suite : suites)
        {
            if (suite.keyId() == keyId)
            {
                suite.close();
            }
        }
        for (int i = keys.size() - 1; i >= 0; i--)
        {
            if (keys.get(i).keyId() == keyId)
            {
                keys.remove(i).close();
            }
        }
        rebuild();
    }

    List<KeyringEntry> entries()
    {
        final List<KeyringEntry> entries = new ArrayList<>();
        forEachEntry((keyId, algorithm, isSending, packetsOpened, lastOpenedUs) ->
            entries.add(new KeyringEntry(keyId, algorithm, isSending, packetsOpened, lastOpenedUs)));
        return entries;
    }

    void forEachEntry(final Keyring.EntryConsumer consumer)
    {
        for (final CipherSuite suite : suites)
        {
            suite.describe(consumer, suite == sending);
        }
    }

    @Override
    public void close()
    {
        for (final CipherSuite suite : suites)
        {
            suite.close();
        }
        for (final PacketKeys key : keys)
        {
            key.close();
        }
        if (ciphers != null)
        {
            ciphers.wipe();
        }
    }

    private void requireKeyed()
    {
        if (!sending.algorithm().isKeyed())
        {
            throw new IllegalArgumentException(
                "Cannot change keys: this node is insecure and sends plaintext.");
        }
    }

    private CipherSuite require(final int keyId)
    {
        requireKeyed();
        if (!hasKey(keyId))
        {
            throw new IllegalArgumentException(
                "The keyring has no key " + ClusterKey.format(keyId) + ". Run 'hearsay keys' to see the key IDs.");
        }

        return find(keyId, sending.algorithm().number());
    }

    /**
     * Ensures that a cipher suite exists for each combination of key and algorithm. Existing suites are reused, so they
     * keep their packet counts.
     */
    private void rebuild()
    {
        final CipherSuite[] all = new CipherSuite[keys.size() * algorithms.size()];
        int index = 0;
        for (final PacketKeys key : keys)
        {
            for (final Algorithm algorithm : algorithms)
            {
                all[index++] = Objects.requireNonNullElseGet(
                    find(key.keyId(), algorithm.number()), () -> CipherSuite.keyed(algorithm, key, ciphers));
            }
        }
        suites = all;
    }
}
