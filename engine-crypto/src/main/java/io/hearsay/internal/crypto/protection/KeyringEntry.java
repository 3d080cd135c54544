package io.hearsay.internal.crypto.protection;

import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;

/**
 * The status of one combination of key and algorithm in a {@link Keyring}. Contains no secrets.
 *
 * @param keyId the {@link ClusterKey#id() key ID}, or a hash of the cluster name if encryption is disabled.
 * @param algorithm the encryption algorithm.
 * @param isSending true for the single entry that outgoing packets use.
 * @param packetsOpened number of packets accepted since the entry was added.
 * @param lastOpenedUs time of the last accepted packet in microseconds since the Unix epoch, or {@link #NEVER}.
 */
public record KeyringEntry(
    int keyId,
    Algorithm algorithm,
    boolean isSending,
    long packetsOpened,
    long lastOpenedUs)
{
    /** Value of {@link #lastOpenedUs} if no packet has been accepted. */
    public static final long NEVER = Long.MIN_VALUE;
}
