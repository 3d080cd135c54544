package io.hearsay;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.KeyringEntry;

/**
 * A key with an algorithm in which an engine accepts packets. Contains no secrets.
 *
 * @param keyId id of the key, 8 hexadecimal digits; without a key, a number that stands for the cluster's name.
 * @param algorithm name of the algorithm, for example <code>AES-256-OCB</code>.
 * @param isSending whether the engine sends with both. True for exactly one.
 * @param acceptedCount packets accepted since key or algorithm were added.
 * @param lastAcceptedMs time of the last of them in milliseconds since the epoch; 0 = never.
 */
public record KeyStatus(String keyId, String algorithm, boolean isSending, long acceptedCount, long lastAcceptedMs)
{
    static List<KeyStatus> listOf(final List<KeyringEntry> entries)
    {
        return entries.stream().map((entry) -> new KeyStatus(
            ClusterKey.format(entry.keyId()),
            entry.algorithm().label(),
            entry.isSending(),
            entry.packetsOpened(),
            entry.lastOpenedUs() == KeyringEntry.NEVER ?
                0 : TimeUnit.MICROSECONDS.toMillis(entry.lastOpenedUs()))).toList();
    }
}
