package io.hearsay.internal.keys;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.crypto.keys.ClusterKey;

/**
 * Reads key files and derives keys from passphrases in a daemon thread, which ends when the load is done. One load at a
 * time. Called by the agent's thread; keys that are not taken before the engine closes are overwritten.
 */
final class KeyLoader implements AutoCloseable
{
    private static final LoadedKeys CLOSED = new LoadedKeys(0, List.of(), List.of(), "closed");

    private final AtomicReference<LoadedKeys> handOff = new AtomicReference<>();
    private final KeyReader reader;
    private boolean isBusy;

    @FunctionalInterface
    interface KeyReader
    {
        ClusterKey read(KeySource source) throws IOException;
    }

    KeyLoader(final KeyReader reader)
    {
        this.reader = reader;
    }

    /** Whether the result of a load is still to be polled. */
    boolean isBusy()
    {
        return isBusy;
    }

    /** Start to load. The files of dispensable sources may have been deleted. */
    void start(final long correlationId, final List<KeySource> sources, final Set<KeySource> dispensable)
    {
        final LoadedKeys unexpected =
            new LoadedKeys(correlationId, sources, List.of(), "an error ended the thread that reads the key");
        final Thread thread = new Thread(() ->
        {
            LoadedKeys loaded = unexpected; // without a result no later load would start
            try
            {
                loaded = load(correlationId, sources, dispensable);
            }
            finally
            {
                handOver(loaded);
            }
        }, "hearsay-keys");
        thread.setDaemon(true);
        try
        {
            thread.start();
        }
        catch (final OutOfMemoryError ex)
        {
            throw new IllegalStateException("no thread can be started to read the file", ex);
        }
        isBusy = true;
    }

    /** Take the result, to be closed by the caller; null if there is none yet. */
    LoadedKeys poll()
    {
        final LoadedKeys loaded = handOff.get();
        if (loaded != null)
        {
            handOff.set(null);
            isBusy = false;
        }

        return loaded;
    }

    /** Overwrite what is loaded or still will be. Does not wait. */
    @Override
    public void close()
    {
        final LoadedKeys loaded = handOff.getAndSet(CLOSED);
        if (loaded != null)
        {
            loaded.close();
        }
    }

    private void handOver(final LoadedKeys loaded)
    {
        if (!handOff.compareAndSet(null, loaded))
        {
            loaded.close();
        }
    }

    private LoadedKeys load(final long correlationId, final List<KeySource> sources, final Set<KeySource> dispensable)
    {
        final List<ClusterKey> keys = new ArrayList<>();
        try
        {
            for (final KeySource source : sources)
            {
                keys.add(read(source, dispensable.contains(source)));
            }
            return new LoadedKeys(correlationId, sources, keys, null);
        }
        catch (final IOException | RuntimeException ex)
        {
            return failed(correlationId, sources, keys, KeySource.describe(ex));
        }
        catch (final Error ex)
        {
            // Probably out of memory.
            return failed(correlationId, sources, keys, "the key cannot be had: " + ex);
        }
    }

    private ClusterKey read(final KeySource source, final boolean isDispensable) throws IOException
    {
        try
        {
            return handOff.get() == CLOSED ? null : reader.read(source);
        }
        catch (final NoSuchFileException ex)
        {
            if (isDispensable)
            {
                return null;
            }
            throw ex;
        }
    }

    private static LoadedKeys failed(
        final long correlationId, final List<KeySource> sources, final List<ClusterKey> keys, final String failure)
    {
        final LoadedKeys loaded = new LoadedKeys(correlationId, sources, keys, failure);
        loaded.close();
        return loaded;
    }
}
