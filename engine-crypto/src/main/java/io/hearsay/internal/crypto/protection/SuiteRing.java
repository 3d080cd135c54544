package io.hearsay.internal.crypto.protection;

import java.util.ArrayList;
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
 * The accepted keys and algorithms: a suite for each key with each algorithm, one of them for sending. A suite that
 * leaves the ring is closed, so that the owners of its ciphers know to wipe them. With at most {@link Keyring#MAX_KEYS}
 * keys, a linear search finds the suite of a packet.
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

    /** A ring for clear text. Nothing can be added to it. */
    static SuiteRing clear(final String clusterName)
    {
        final SuiteRing ring = new SuiteRing(null);
        ring.sending = CipherSuite.clear(clusterName);
        ring.suites = new CipherSuite[]{ring.sending};
        return ring;
    }

    /** A ring with one key and one algorithm, both used for sending. */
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

    /** Finds the suite that a packet names, or returns null. */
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

    /** A suite for a key that is not in the ring, or null if the algorithm is not accepted. */
    CipherSuite newSuite(final int algorithm, final PacketKeys packetKeys)
    {
        for (final Algorithm accepted : algorithms)
        {
            if (accepted.number() == algorithm)
            {
                return CipherSuite.keyed(accepted, packetKeys, ciphers);
            }
        }

        return null;
    }

    /** Pre-shared key of handshakes by a key of the ring, or null. */
    byte[] handshakeKey(final int keyId)
    {
        for (final PacketKeys key : keys)
        {
            if (key.keyId() == keyId)
            {
                return key.handshakeKey();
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

    /** Explains why packets with this key and algorithm are not accepted: what the sender does, and what to do. */
    String explain(final int keyId, final int algorithm)
    {
        final boolean isClear = algorithm == Algorithm.NONE.number();
        if (isClear && !sending.algorithm().isKeyed())
        {
            return "is of another cluster: compare hearsay.cluster (--cluster)";
        }
        if (isClear || !sending.algorithm().isKeyed())
        {
            return (isClear ? "sends in clear text, and this node does not" : "encrypts, and this node does not") +
                ": give both the cluster's key, or start both as insecure";
        }

        final String accepted = entries().stream()
            .map(entry -> hasKey(keyId) ? entry.algorithm().label() : "key " + ClusterKey.format(entry.keyId()))
            .distinct().collect(Collectors.joining(", "));
        return hasKey(keyId) ?
            "sends in algorithm number " + algorithm + ", accepted are " + accepted +
                ": compare hearsay.algorithm and hearsay.acceptedAlgorithms" :
            "uses key " + ClusterKey.format(keyId) + ", accepted are " + accepted +
                ": compare the key files ('keys id FILE' shows their ids) and the clusters' names";
    }

    void addKey(final ClusterKey key)
    {
        requireKeyed();
        final PacketKeys added = new PacketKeys(key);
        for (final PacketKeys known : keys)
        {
            if (known.keyId() == added.keyId())
            {
                final boolean isSame = known.isSame(added);
                added.close();
                if (!isSame)
                {
                    throw new IllegalArgumentException(
                        "another key in the ring has the id " + ClusterKey.format(key.id()) + " too: make a new key");
                }
                return;
            }
        }
        if (keys.size() == Keyring.MAX_KEYS)
        {
            added.close();
            throw new IllegalArgumentException(
                Keyring.MAX_KEYS + " keys are in the ring already: remove one that is no longer needed");
        }

        keys.add(added);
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
                "key " + ClusterKey.format(keyId) + " is used for sending: use another one first");
        }

        for (final CipherSuite suite : suites)
        {
            if (suite.keyId() == keyId)
            {
                suite.close();
            }
        }
        keys.removeIf(key ->
        {
            final boolean isIt = key.keyId() == keyId;
            if (isIt)
            {
                key.close();
            }
            return isIt;
        });
        rebuild();
    }

    List<KeyringEntry> entries()
    {
        final List<KeyringEntry> entries = new ArrayList<>();
        for (final CipherSuite suite : suites)
        {
            entries.add(suite.entry(suite == sending));
        }
        return entries;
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
            throw new IllegalArgumentException("this node sends in clear text, so it has no keys and one algorithm");
        }
    }

    private CipherSuite require(final int keyId)
    {
        requireKeyed();
        if (!hasKey(keyId))
        {
            throw new IllegalArgumentException("there is no key " + ClusterKey.format(keyId) + " in the ring");
        }

        return find(keyId, sending.algorithm().number());
    }

    /** Creates the suites of all keys with all algorithms. Existing ones stay, with their counts. */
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
