package io.hearsay.engine;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.KeyringEntry;

/** Implements {@link KeyStatus}. */
record KeySnapshot(String keyId, String algorithm, boolean isSending, long acceptedCount, long lastAcceptedMs)
    implements KeyStatus
{
    static KeyStatus of(final KeyringEntry entry)
    {
        return new KeySnapshot(
            ClusterKey.format(entry.keyId()),
            entry.algorithm().label(),
            entry.isSending(),
            entry.packetsOpened(),
            entry.lastOpenedUs() == KeyringEntry.NEVER ? 0 : TimeUnit.MICROSECONDS.toMillis(entry.lastOpenedUs()));
    }
}
