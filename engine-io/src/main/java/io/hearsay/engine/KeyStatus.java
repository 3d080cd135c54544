package io.hearsay.engine;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.KeyringEntry;

/**
 * An immutable snapshot of the status of one key and algorithm combination that an engine accepts for incoming packets.
 * The snapshot contains no secrets.
 *
 * @param keyId the key ID as 8 hexadecimal digits. In insecure mode, the ID is derived from the cluster name.
 * @param algorithm the algorithm name, for example <code>AES-256-OCB</code>.
 * @param isSending true if the engine also uses this combination for outgoing packets. An engine sends with exactly one
 *     combination.
 * @param acceptedCount the number of packets accepted with this combination since the key was added.
 * @param lastAcceptedMs the time of the last accepted packet in milliseconds since the epoch, or 0 if there was none.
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
