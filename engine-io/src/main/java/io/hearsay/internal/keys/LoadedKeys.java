package io.hearsay.internal.keys;

import java.util.List;

import io.hearsay.internal.crypto.keys.ClusterKey;

/** Result of a {@link KeyLoader}: a key or null for each source, or a failure. Closing it overwrites the keys. */
record LoadedKeys(long correlationId, List<KeySource> sources, List<ClusterKey> keys, String failure)
    implements AutoCloseable
{
    @Override
    public void close()
    {
        for (final ClusterKey key : keys)
        {
            if (key != null)
            {
                key.close();
            }
        }
    }
}
