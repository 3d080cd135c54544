package io.hearsay.internal.keys;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.hearsay.internal.crypto.keys.ClusterKey;

/** Keys that wait for the command that adds them, by its correlation id. Any thread; a taker closes its key. */
public final class OfferedKeys implements AutoCloseable
{
    static final int MAX_COUNT = 64;

    private final Map<Long, ClusterKey> keys = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /** Hand over a key, to be closed by its taker, or here if it cannot be taken. */
    public void offer(final long correlationId, final ClusterKey key)
    {
        if (keys.size() >= MAX_COUNT)
        {
            key.close();
            throw new IllegalStateException(MAX_COUNT + " keys wait to be added already");
        }

        keys.put(correlationId, key);
        if (isClosed)
        {
            close(); // the engine's close may have missed this key
            throw new IllegalStateException("the engine is closed");
        }
    }

    /** Take the key of a command; null if there is none. */
    public ClusterKey take(final long correlationId)
    {
        return keys.remove(correlationId);
    }

    /** Overwrite all keys and accept no more. Idempotent. */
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
