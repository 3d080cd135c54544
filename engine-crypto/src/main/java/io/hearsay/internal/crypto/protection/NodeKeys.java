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
 * Stores the sender keys with which nodes encrypt their datagrams: the local key and the keys received from peers in
 * handshakes. A node has two keys during a rotation. Replaced keys are zeroed to provide forward secrecy. Confined to
 * the agent thread.
 */
public final class NodeKeys implements AutoCloseable
{
    /**
     * Length in bytes of the two keys that a node sends in a handshake: the key that it currently encrypts with,
     * followed by its newest key. The two keys differ only during a key rotation.
     */
    public static final int LENGTH = 2 * ClusterKey.LENGTH;

    /**
     * The maximum number of node IDs per trusted member for which this node stores encryption keys. One member can have
     * several node IDs, because it gets a new ID on each restart. At the limit, the least recently received keys are
     * evicted.
     */
    private static final int MAX_INCARNATIONS_PER_MEMBER = 8;

    /** The interval, in milliseconds, between calls to {@link #sweep}, which erases expired keys. */
    static final int SWEEP_MS = 250;

    /** Lifetime of a peer's keys: 61 minutes, because a live peer sends a new key every hour. */
    private static final int MAX_AGE_SWEEPS = 3_660_000 / SWEEP_MS;
    /**
     * The longest time for which a peer's existing keys stay valid after the list of trusted members changes. The time
     * is one second, expressed as a number of calls to {@link #sweep}.
     */
    private static final int CHANGE_SWEEPS = 1_000 / SWEEP_MS;

    private final SuiteRing ring;
    private final RandomGenerator random;
    private final Long2ObjectHashMap<Node> nodes = new Long2ObjectHashMap<>();
    private final Predicate<Node> closeIfExpired = node -> node.sweep(this) && close(node);
    private NodeKey active;
    private NodeKey newest;
    private long localId;
    private boolean isAnyClosed;

    NodeKeys(final SuiteRing ring, final RandomGenerator random)
    {
        this.ring = ring;
        this.random = random;
        newest = newKey();
        active = newest;
    }

    public int localKeyId()
    {
        return newest.id();
    }

    /** Returns the ID of a peer's newest key, or {@link SenderKeys#NO_KEY}. */
    public int keyId(final long nodeId)
    {
        final Node node = nodes.get(SecretHash.mix(nodeId));
        return node == null ? SenderKeys.NO_KEY : node.newest.id();
    }

    /**
     * Returns the local sender keys as a handshake payload of {@link #LENGTH} bytes. The caller must zero the result.
     */
    public byte[] localKeys()
    {
        final byte[] keys = Arrays.copyOf(active.bytes(), LENGTH);
        System.arraycopy(newest.bytes(), 0, keys, ClusterKey.LENGTH, ClusterKey.LENGTH);
        return keys;
    }

    /**
     * Generates the next key with which this node will encrypt its packets. The caller should distribute the key to
     * peers before calling {@link #activateKey}.
     */
    public void generateKey()
    {
        if (newest != active)
        {
            close(newest);
        }
        newest = newKey();
    }

    /** Switches outgoing packets to the newest local key and zeroes the previous key. */
    public void activateKey()
    {
        if (newest != active)
        {
            close(active);
            active = newest;
        }
    }

    /** Stores the keys with which a peer encrypts its datagrams, and then zeroes the {@code keys} array. */
    public void put(final long nodeId, final byte[] keys)
    {
        Node node = nodes.get(SecretHash.mix(nodeId));
        if (node == null)
        {
            evictOldestIfFull(nodeId);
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

    /** Stores a peer's newest key. The previous key is retained, because datagrams that use it may still arrive. */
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
     * Zeroes the encryption keys of the nodes that were removed from the trust list.
     * <p>
     * A removed node also knows the keys of the remaining peers, and could use them to impersonate those peers. Live
     * peers replace their keys in a handshake, but crashed peers cannot. The current keys of all remaining peers
     * therefore expire one second after this call.
     */
    public void revoke(final LongPredicate isRevoked)
    {
        nodes.values().removeIf(node -> isRevoked.test(node.id) && close(node));
        nodes.values().forEach(node -> node.ageSweeps = Math.max(node.ageSweeps, MAX_AGE_SWEEPS - CHANGE_SWEEPS));
    }

    /** Returns the ID of the cluster key that this node sends with. */
    public int clusterKeyId()
    {
        return ring.sending().keyId();
    }

    /** Returns the handshake pre-shared key derived from a cluster key, or null if the key ID is unknown. */
    public byte[] handshakeKey(final int clusterKeyId)
    {
        return ring.handshakeKey(clusterKeyId);
    }

    /** Returns the cipher suite for outgoing datagrams. */
    CipherSuite sending()
    {
        return active.suite(ring, ring.sending().algorithm().number());
    }

    /** Returns the cipher suite that matches a datagram's header fields, or null if there is none. */
    CipherSuite find(final long sender, final int keyId, final int algorithm)
    {
        final NodeKey key = sender == localId ? localKey(keyId) : key(nodes.get(SecretHash.mix(sender)), keyId);
        return key == null ? null : key.suite(ring, algorithm);
    }

    /** Records the local node ID, so that this node can decrypt its outgoing datagrams if they are echoed back. */
    void onSealed(final long nodeId)
    {
        localId = nodeId;
    }

    /**
     * Zeroes the peer keys that were replaced or have expired. Called every {@link #SWEEP_MS} milliseconds.
     *
     * @return true if a key was zeroed since the last call. The caller must then wipe the ciphers derived from that
     *     key.
     */
    boolean sweep()
    {
        nodes.values().removeIf(closeIfExpired);
        final boolean result = isAnyClosed;
        isAnyClosed = false;
        return result;
    }

    @Override
    public void close()
    {
        revoke(id -> true);
        newest.close();
        active.close();
    }

    private NodeKey newKey()
    {
        final byte[] bytes = new byte[ClusterKey.LENGTH];
        random.nextBytes(bytes);
        return new NodeKey(ClusterKey.take(bytes));
    }

    private NodeKey localKey(final int keyId)
    {
        return active.id() == keyId ? active : newest.id() == keyId ? newest : null;
    }

    private static NodeKey key(final Node node, final int keyId)
    {
        return node == null ? null :
            node.newest != null && node.newest.id() == keyId ? node.newest :
            node.previous != null && node.previous.id() == keyId ? node.previous : null;
    }

    private void evictOldestIfFull(final long nodeId)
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
        if (count >= MAX_INCARNATIONS_PER_MEMBER)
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

    /** The newest key and the previous key with which one peer encrypts its packets. */
    private static final class Node
    {
        private final long id;
        private NodeKey newest;
        private NodeKey previous;
        private boolean isNewestUsed;
        /** Time since the peer last sent its keys, in units of {@link NodeKeys#SWEEP_MS} milliseconds. */
        private int ageSweeps;

        private Node(final long id)
        {
            this.id = id;
        }

        /**
         * Zeroes the peer's previous key once the peer has started sending with its newest key. Returns true if all of
         * the peer's keys have expired.
         */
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
