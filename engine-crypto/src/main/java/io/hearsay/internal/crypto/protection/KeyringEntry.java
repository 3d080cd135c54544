package io.hearsay.internal.crypto.protection;

import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;

/**
 * One key with one algorithm in a {@link Keyring}. Contains no secrets.
 *
 * @param keyId         see {@link ClusterKey#id()}; without a key, the number that stands for the cluster's name.
 * @param algorithm     used with this key.
 * @param isSending     whether this node sends with both. True for exactly one entry.
 * @param packetsOpened packets accepted since the entry was added.
 * @param lastOpenedUs  when the last of them was accepted, microseconds since the epoch, or {@link #NEVER}.
 */
public record KeyringEntry(
    int keyId,
    Algorithm algorithm,
    boolean isSending,
    long packetsOpened,
    long lastOpenedUs)
{
    /** Time of something that did not happen. */
    public static final long NEVER = Long.MIN_VALUE;
}
