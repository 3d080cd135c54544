package io.hearsay.internal.crypto.protection;

import java.util.Arrays;

import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import org.agrona.CloseHelper;

/**
 * The key with which one node encrypts its datagrams, and a lazily created cipher suite for each algorithm.
 */
final class NodeKey implements AutoCloseable
{
    private final ClusterKey key;
    private final PacketKeys packetKeys;
    private final CipherSuite[] suites = new CipherSuite[Algorithm.values().length];

    /** Takes ownership of the key and closes it when this object is closed. */
    NodeKey(final ClusterKey key)
    {
        this.key = key;
        this.packetKeys = new PacketKeys(key);
    }

    int id()
    {
        return key.id();
    }

    byte[] bytes()
    {
        return key.bytes();
    }

    /** Returns the cipher suite for an algorithm number, or null if the algorithm is not accepted. */
    CipherSuite suite(final SuiteRing ring, final int algorithm)
    {
        if (algorithm < 0 || algorithm >= suites.length)
        {
            return null;
        }
        if (suites[algorithm] == null)
        {
            suites[algorithm] = ring.newSuite(algorithm, packetKeys);
        }
        return suites[algorithm];
    }

    /** Returns the number of datagrams that were accepted with this key. */
    long openedCount()
    {
        long count = 0;
        for (final CipherSuite suite : suites)
        {
            count += suite == null ? 0 : suite.packetsOpened();
        }
        return count;
    }

    /** Wipes the key. Idempotent. */
    @Override
    public void close()
    {
        CloseHelper.closeAll(suites);
        Arrays.fill(suites, null);
        packetKeys.close();
        key.close();
    }
}
