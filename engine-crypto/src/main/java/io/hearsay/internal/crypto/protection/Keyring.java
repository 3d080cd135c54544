package io.hearsay.internal.crypto.protection;

import java.util.List;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;

/**
 * The keys and algorithms of a node, and its packet protection. Packets with any key and any algorithm of the ring are
 * accepted; one key and one algorithm are used for sending. So a cluster can change either while it runs, without
 * losing a message: add the new one on every node, use it on every node, remove the old one from every node.
 * <p>
 * Called by the agent's thread, between two duty cycles. A refused change has no effect. A node that sends in clear
 * text ({@link Algorithm#NONE}) refuses every change.
 */
public interface Keyring extends PacketProtection
{
    int MAX_KEYS = 8;

    /**
     * Accepts packets with another key. No effect if the key is in the ring. The caller may close it afterwards.
     *
     * @throws IllegalArgumentException if {@link #MAX_KEYS} are in the ring, or another key has the same id.
     */
    void addKey(ClusterKey key);

    /**
     * Sends with a key of the ring from the next packet on.
     *
     * @throws IllegalArgumentException if it is not in the ring.
     */
    void useKey(int keyId);

    /**
     * Stops accepting a key, and overwrites everything derived from it: the packet keys of senders follow over the next
     * duty cycles.
     *
     * @throws IllegalArgumentException if it is not in the ring, or used for sending.
     */
    void removeKey(int keyId);

    /**
     * Returns an entry for each key with each algorithm, in the order in which the keys were added. An entry under
     * which packets no longer arrive can be removed. Allocates.
     */
    List<KeyringEntry> entries();
}
