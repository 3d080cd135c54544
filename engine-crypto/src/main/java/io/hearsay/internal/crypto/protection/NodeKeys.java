package io.hearsay.internal.crypto.protection;

import java.util.Arrays;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.ids.SecretHash;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.crypto.keys.ClusterKey;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The keys under which nodes seal their datagrams: this node's own, and those that other nodes gave it. A node has two
 * while it changes from one to the next. Keys that are no longer used are wiped, so that nothing recorded under them
 * can be opened. Owned by the agent's thread.
 */
public final class NodeKeys implements AutoCloseable
{
    /** Length of what a node gives: the key that it uses, then its newest one, often the same. */
    public static final int LENGTH = 2 * ClusterKey.LENGTH;

    /** Former lives of a member's nodes, which are forgotten first. */
    private static final int MAX_NODES_OF_MEMBER = 8;

    /** Time between two calls of {@link #sweep}. */
    static final int SWEEP_MS = 250;

    /** A node that is there gives a new key each hour. */
    private static final int MAX_AGE_SWEEPS = 3_660_000 / SWEEP_MS;
    /** And within this time after the list of members changed. */
    private static final int CHANGE_SWEEPS = 1_000 / SWEEP_MS;

    private final SuiteRing ring;
    private final RandomGenerator random;
    private final Long2ObjectHashMap<Node> nodes = new Long2ObjectHashMap<>();
    private final Predicate<Node> isGone = node -> node.sweep(this) && close(node);
    private NodeKey used;
    private NodeKey newest;
    private long ownId;
    private boolean isAnyClosed;

    NodeKeys(final SuiteRing ring, final RandomGenerator random)
    {
        this.ring = ring;
        this.random = random;
        newest = newKey();
        used = newest;
    }

    public int ownKeyId()
    {
        return newest.id();
    }

    /** Id of the newest key of another node, or {@link SenderKeys#NO_KEY}. */
    public int keyId(final long nodeId)
    {
        final Node node = nodes.get(SecretHash.mix(nodeId));
        return node == null ? SenderKeys.NO_KEY : node.newest.id();
    }

    /** The {@link #LENGTH} bytes that members get. The caller overwrites them. */
    public byte[] ownKeys()
    {
        final byte[] keys = Arrays.copyOf(used.bytes(), LENGTH);
        System.arraycopy(newest.bytes(), 0, keys, ClusterKey.LENGTH, ClusterKey.LENGTH);
        return keys;
    }

    /** Draws a new key, to be given to others before {@link #use}. */
    public void draw()
    {
        if (newest != used)
        {
            close(newest);
        }
        newest = newKey();
    }

    /** Seals under the newest key from now on, and wipes the one before. */
    public void use()
    {
        if (newest != used)
        {
            close(used);
            used = newest;
        }
    }

    /** Keeps what another node gave, and overwrites the given array. */
    public void put(final long nodeId, final byte[] keys)
    {
        Node node = nodes.get(SecretHash.mix(nodeId));
        if (node == null)
        {
            makeRoom(nodeId);
            node = new Node(nodeId);
            nodes.put(SecretHash.mix(nodeId), node);
        }
        node.ageSweeps = 0;
        for (int offset = 0; offset < LENGTH; offset += ClusterKey.LENGTH)
        {
            put(node, ClusterKey.take(Arrays.copyOfRange(keys, offset, offset + ClusterKey.LENGTH)));
        }
        Arrays.fill(keys, (byte)0);
    }

    /** The one before is kept: it may still be in use, or some datagrams under it on their way. */
    private void put(final Node node, final ClusterKey key)
    {
        final NodeKey known = key(node, key.id());
        if (known != null)
        {
            key.close();
        }
        if (known == null || known != node.newest)
        {
            if (known == null)
            {
                close(node.previous);
            }
            node.previous = node.newest;
            node.newest = known == null ? new NodeKey(key) : known;
            node.isNewestUsed = false;
        }
    }

    /**
     * The list of members changed. Wipes the keys of all nodes for which this is true, and soon those that are not
     * given again: a former member has them, too, and could speak for a node that died.
     */
    public void forget(final LongPredicate isForgotten)
    {
        nodes.values().removeIf(node -> isForgotten.test(node.id) && close(node));
        nodes.values().forEach(node -> node.ageSweeps = Math.max(node.ageSweeps, MAX_AGE_SWEEPS - CHANGE_SWEEPS));
    }

    /** Id of the cluster's key that this node sends with. */
    public int clusterKeyId()
    {
        return ring.sending().keyId();
    }

    /** Pre-shared key of handshakes under a key of the cluster, or null if there is no such key. */
    public byte[] handshakeKey(final int clusterKeyId)
    {
        return ring.handshakeKey(clusterKeyId);
    }

    /** The suite for this node's own datagrams. */
    CipherSuite sending()
    {
        return used.suite(ring, ring.sending().algorithm().number());
    }

    /** Finds the suite that a datagram names, or returns null. */
    CipherSuite find(final long sender, final int keyId, final int algorithm)
    {
        final NodeKey key = sender == ownId ? ownKey(keyId) : key(nodes.get(SecretHash.mix(sender)), keyId);
        return key == null ? null : key.suite(ring, algorithm);
    }

    /** This node seals under an id. Its own datagrams may come back, and are recognised then. */
    void onSealed(final long nodeId)
    {
        ownId = nodeId;
    }

    /**
     * Wipes keys that are no longer used. Called each {@link #SWEEP_MS}.
     *
     * @return whether suites were closed, so that their ciphers are to be wiped.
     */
    boolean sweep()
    {
        nodes.values().removeIf(isGone);
        final boolean result = isAnyClosed;
        isAnyClosed = false;
        return result;
    }

    @Override
    public void close()
    {
        forget(id -> true);
        newest.close();
        used.close();
    }

    private NodeKey newKey()
    {
        final byte[] bytes = new byte[ClusterKey.LENGTH];
        random.nextBytes(bytes);
        return new NodeKey(ClusterKey.take(bytes));
    }

    private NodeKey ownKey(final int keyId)
    {
        return used.id() == keyId ? used : newest.id() == keyId ? newest : null;
    }

    private static NodeKey key(final Node node, final int keyId)
    {
        return node == null ? null :
            node.newest != null && node.newest.id() == keyId ? node.newest :
            node.previous != null && node.previous.id() == keyId ? node.previous : null;
    }

    private void makeRoom(final long nodeId)
    {
        int count = 0;
        Node oldest = null;
        for (final Node node : nodes.values())
        {
            if (SenderKeys.memberOf(node.id) == SenderKeys.memberOf(nodeId))
            {
                count++;
                oldest = oldest == null || node.ageSweeps > oldest.ageSweeps ? node : oldest;
            }
        }
        if (count >= MAX_NODES_OF_MEMBER)
        {
            close(oldest);
            nodes.remove(SecretHash.mix(oldest.id));
        }
    }

    private boolean close(final Node node)
    {
        close(node.newest);
        close(node.previous);
        return true;
    }

    private void close(final NodeKey key)
    {
        if (key != null)
        {
            key.close();
            isAnyClosed = true;
        }
    }

    /** Another node, and what it seals under. */
    private static final class Node
    {
        private final long id;
        private NodeKey newest;
        private NodeKey previous;
        private boolean isNewestUsed;
        /** Since it gave its keys. */
        private int ageSweeps;

        private Node(final long id)
        {
            this.id = id;
        }

        /** Returns whether the node is gone. */
        private boolean sweep(final NodeKeys keys)
        {
            if (isNewestUsed && previous != null)
            {
                keys.close(previous);
                previous = null;
            }
            isNewestUsed = newest.openedCount() > 0;

            return ++ageSweeps > MAX_AGE_SWEEPS;
        }
    }
}
