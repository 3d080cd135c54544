package io.hearsay.internal.keys;

import java.util.List;

import io.hearsay.internal.crypto.keys.ClusterKey;

/**
 * The result of a {@link KeyLoader}: either a failure message or one key per source, with null for a missing optional
 * file. Closing the result zeroes the keys.
 */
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
