package io.hearsay.internal.keys;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.crypto.keys.ClusterKey;

/**
 * Reads key files and derives keys from passphrases on a short-lived daemon thread, one request at a time. All methods
 * are called on the agent thread, which collects the loaded keys with {@link #poll}. Closing the loader zeroes any keys
 * that have not been collected.
 */
final class KeyLoader implements AutoCloseable
{
    private static final LoadedKeys CLOSED = new LoadedKeys(0, List.of(), List.of(), "closed");

    private final AtomicReference<LoadedKeys> handOff = new AtomicReference<>();
    private final KeyReader reader;
    private boolean isBusy;
    private volatile Runnable onResult = () -> {};

    @FunctionalInterface
    interface KeyReader
    {
        ClusterKey read(KeySource source) throws IOException;
    }

    KeyLoader(final KeyReader reader)
    {
        this.reader = reader;
    }

    /**
     * Returns true if keys are being loaded, or if loading has ended but {@link #poll} has not yet returned the
     * outcome.
     */
    boolean isBusy()
    {
        return isBusy;
    }

    /** Sets the action that the loading thread runs when {@link #poll()} has a result. */
    void onResult(final Runnable action)
    {
        onResult = action;
    }

    boolean hasResult()
    {
        return isBusy && handOff.get() != null;
    }

    /** Starts reading key files in the background. A missing file is an error unless it is in {@code optional}. */
    void start(final long correlationId, final List<KeySource> sources, final Set<KeySource> optional)
    {
        final LoadedKeys unexpected =
            new LoadedKeys(correlationId, sources, List.of(), "The key loader thread terminated unexpectedly.");
        final Thread thread = new Thread(() ->
        {
            // Hand a result to the agent thread even if loading throws. The key loader accepts no further request until
            // that thread has collected a result.
            LoadedKeys loaded = unexpected;
            try
            {
                loaded = load(correlationId, sources, optional);
            }
            finally
            {
                handOver(loaded);
                onResult.run();
            }
        }, "hearsay-keys");
        thread.setDaemon(true);
        try
        {
            thread.start();
        }
        catch (final OutOfMemoryError ex)
        {
            throw new IllegalStateException(
                "Cannot start a thread to read the key file. Check the memory and process limits.", ex);
        }
        isBusy = true;
    }

    /** Returns the loaded keys, which the caller must close, or null if the load has not finished. */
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

    /** Zeroes the loaded keys without blocking. Keys that are still being read are zeroed when reading ends. */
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

    private LoadedKeys load(final long correlationId, final List<KeySource> sources, final Set<KeySource> optional)
    {
        final List<ClusterKey> keys = new ArrayList<>();
        try
        {
            for (final KeySource source : sources)
            {
                keys.add(read(source, optional.contains(source)));
            }
            return new LoadedKeys(correlationId, sources, keys, null);
        }
        catch (final IOException | RuntimeException ex)
        {
            return failed(correlationId, sources, keys, KeySource.describe(ex));
        }
        catch (final Error ex)
        {
            // An Error caught here is most likely an OutOfMemoryError from key derivation.
            return failed(correlationId, sources, keys, "Cannot load the key: " + ex);
        }
    }

    private ClusterKey read(final KeySource source, final boolean isOptional) throws IOException
    {
        try
        {
            return handOff.get() == CLOSED ? null : reader.read(source);
        }
        catch (final NoSuchFileException ex)
        {
            if (isOptional)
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
