package io.hearsay.internal.keys;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.Keyring;

/**
 * The files that list a node's cluster keys. The first key is used for sending. The methods block, and must not be
 * called concurrently.
 */
public final class KeyFiles
{
    private final List<KeySource> sources;
    private final String clusterName;
    private final WatchedFiles watched;

    /** Records the state of the files, so that {@link #poll} notices every change after the first {@link #read}. */
    public KeyFiles(final List<KeySource> sources, final String clusterName)
    {
        assert sources.size() == 1 || sources.stream().noneMatch(KeySource::isPassphrase);
        this.sources = sources;
        this.clusterName = clusterName;
        watched = new WatchedFiles(sources.stream().map(KeySource::file).toList(), true);
    }

    /** Reads the keys of all files, which the caller must close. Behaves like {@link KeySource#read}. */
    public List<ClusterKey> read() throws IOException
    {
        final List<ClusterKey> keys = new ArrayList<>();
        try
        {
            for (final KeySource source : sources)
            {
                keys.addAll(source.read(clusterName));
            }
            if (keys.size() > Keyring.MAX_KEYS)
            {
                throw new FileSystemException(
                    toString(), null, "There are " + keys.size() + " keys, but at most " + Keyring.MAX_KEYS +
                    " are allowed. Remove the unused keys.");
            }
            return keys;
        }
        catch (final IOException | RuntimeException ex)
        {
            keys.forEach(ClusterKey::close);
            throw ex;
        }
    }

    /** Reminds the operator to finish a rotation, if the last {@link #read} has found a guessable passphrase. */
    void reportGuessable(final Conditions conditions)
    {
        if (sources.stream().anyMatch(KeySource::hasGuessable))
        {
            conditions.raise(new Warning(Warning.Code.GUESSABLE_PASSPHRASE,
                this + " lists a passphrase that is easy to guess. Anyone who guesses it can join the cluster until " +
                "you finish the key rotation and remove it."));
        }
        else
        {
            conditions.clear(Warning.Code.GUESSABLE_PASSPHRASE);
        }
    }

    boolean isChanging()
    {
        return watched.isChanging();
    }

    boolean isEmpty()
    {
        return sources.isEmpty();
    }

    /**
     * Reads the keys if a file has changed, and passes them to a consumer that must close them. The list is empty if
     * the passphrases are the same as in the previous list.
     */
    void poll(final long nowNs, final Consumer<List<ClusterKey>> onKeys, final Consumer<Warning> onFailure)
    {
        watched.poll(
            nowNs,
            () ->
            {
                try
                {
                    onKeys.accept(read());
                }
                catch (final IllegalStateException ex)
                {
                    // Deriving keys from passphrases is too expensive to retry before the file changes again.
                    onFailure.accept(failure(this + ": " + ex.getMessage()));
                }
            },
            ex -> onFailure.accept(failure(KeySource.describe(ex))));
    }

    static Warning failure(final String reason)
    {
        return new Warning(Warning.Code.KEY_FILE_REFUSED,
            "Cannot reload the cluster keys, so the current keys remain in use. " + reason).about(reason);
    }

    @Override
    public String toString()
    {
        return sources.stream().map(source -> source.file().toString()).collect(Collectors.joining(","));
    }
}
