package io.hearsay.internal.crypto.protection;

import java.util.List;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;

/**
 * Packet protection with a set of cluster keys that can change at run time. Incoming packets may use any key in the
 * keyring, and outgoing packets use one key. To rotate the key without losing messages, add the new key on every node,
 * then use it on every node, and then remove the old key.
 * <p>
 * Methods must be called on the agent thread between duty cycles. A rejected change has no effect. A node that uses
 * {@link Algorithm#NONE} rejects all changes.
 */
public interface Keyring extends PacketProtection
{
    int MAX_KEYS = 8;

    /** Receives the components of a {@link KeyringEntry}. */
    @FunctionalInterface
    interface EntryConsumer
    {
        void accept(int keyId, Algorithm algorithm, boolean isSending, long packetsOpened, long lastOpenedUs);
    }

    /**
     * Starts accepting packets encrypted with the given key. Does nothing if the key is already present. The caller may
     * close the key afterward.
     *
     * @throws IllegalArgumentException if the keyring has {@link #MAX_KEYS} keys, or a different key with the same ID.
     */
    void addKey(PreparedKey key);

    /** Prepares a key on the calling thread, and {@linkplain #addKey(PreparedKey) adds} it. */
    default void addKey(final ClusterKey key)
    {
        try (PreparedKey prepared = new PreparedKey(key))
        {
            addKey(prepared);
        }
    }

    /**
     * Encrypts all subsequent outgoing packets with the given key.
     *
     * @throws IllegalArgumentException if the key is not in the keyring.
     */
    void useKey(int keyId);

    /**
     * Stops accepting a key and zeroes it. The per-sender keys derived from it are zeroed over the next duty cycles.
     *
     * @throws IllegalArgumentException if the key is not in the keyring or is used for sending.
     */
    void removeKey(int keyId);

    /**
     * Returns a new list with one entry per combination of key and algorithm, in the order in which the keys were
     * added.
     */
    List<KeyringEntry> entries();

    /** Passes the {@link #entries()} to a consumer without allocating. */
    void forEachEntry(EntryConsumer consumer);
}
