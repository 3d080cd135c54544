package io.hearsay;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.KeyringEntry;

/**
 * An immutable snapshot of one combination of key and algorithm that an engine accepts. It contains no secrets.
 *
 * @param keyId the key ID as 8 hexadecimal digits. In insecure mode, the ID is derived from the cluster name.
 * @param algorithm the algorithm name, for example <code>AES-256-OCB</code>.
 * @param isSending whether the engine sends with this key and algorithm. This is true for exactly one entry.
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
