package io.hearsay.internal.crypto.protection;

import java.util.Arrays;

import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import org.agrona.CloseHelper;

/** Key of one node, with a suite for each algorithm that it was used with. */
final class NodeKey implements AutoCloseable
{
    private final ClusterKey key;
    private final PacketKeys packetKeys;
    private final CipherSuite[] suites = new CipherSuite[Algorithm.values().length];

    /** @param key closed by this. */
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

    /** The suite for an algorithm, or null if this node does not accept that. */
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

    /** Number of datagrams that were opened with this key. */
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
