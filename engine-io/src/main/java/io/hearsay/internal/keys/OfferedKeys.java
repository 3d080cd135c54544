package io.hearsay.internal.keys;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.hearsay.internal.crypto.keys.ClusterKey;

/**
 * Hands keys from application threads to the agent thread, so that they never pass through shared memory. Each key is
 * stored under the correlation ID of the command that adds it. Thread-safe.
 */
public final class OfferedKeys implements AutoCloseable
{
    static final int MAX_COUNT = 64;

    private final Map<Long, ClusterKey> keys = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /**
     * Stores a key until the engine executes the keyring command with the given correlation ID. Takes ownership of the
     * key, and closes the key if it cannot be stored.
     */
    public void offer(final long correlationId, final ClusterKey key)
    {
        if (keys.size() >= MAX_COUNT)
        {
            key.close();
            throw new IllegalStateException(
                "Cannot add the key: " + MAX_COUNT + " keys are already pending. Try again later.");
        }

        keys.put(correlationId, key);
        if (isClosed)
        {
            // A concurrent close() may have missed the key that was just added, so call close() again to zero the key.
            close();
            throw new IllegalStateException("Cannot add the key: the engine is closed.");
        }
    }

    /**
     * Removes and returns the key that was submitted with the given correlation ID, or returns null if there is none.
     * The caller must close the key.
     */
    public ClusterKey take(final long correlationId)
    {
        return keys.remove(correlationId);
    }

    /** Zeroes all pending keys and rejects further keys. Idempotent. */
    @Override
    public void close()
    {
        isClosed = true;
        for (final Long correlationId : keys.keySet())
        {
            final ClusterKey key = take(correlationId);
            if (key != null)
            {
                key.close();
            }
        }
    }
}
