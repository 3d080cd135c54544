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

    /** Creates an instance that owns the given key. Closing the instance also closes the key. */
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

    /**
     * Returns the cipher suite for an algorithm number, or null if this node does not accept packets protected with
     * that algorithm.
     */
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

    /** Returns the number of received datagrams that this node has authenticated with this key and accepted. */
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
