package io.hearsay.internal.keys;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.shm.FileFailure;

/**
 * A key file or passphrase file. This class is not thread-safe.
 */
public final class KeySource
{
    private final Path file;
    private final boolean isPassphrase;
    private byte[] derivedDigest;
    private boolean hasGuessable;

    private KeySource(final Path file, final boolean isPassphrase)
    {
        this.file = file;
        this.isPassphrase = isPassphrase;
    }

    public static KeySource keyFile(final Path file)
    {
        return new KeySource(file.toAbsolutePath(), false);
    }

    public static KeySource passphraseFile(final Path file)
    {
        return new KeySource(file.toAbsolutePath(), true);
    }

    Path file()
    {
        return file;
    }

    boolean isPassphrase()
    {
        return isPassphrase;
    }

    /** Returns true if the last successful {@link #read} has found a guessable passphrase. */
    boolean hasGuessable()
    {
        return hasGuessable;
    }

    /**
     * Reads the cluster keys, which the caller must close. Deriving one from a passphrase takes several hundred
     * milliseconds, so the result is empty if the passphrases have not changed since the last successful call.
     *
     * @throws IOException if the file is unreadable, malformed or accessible to other users.
     * @throws IllegalStateException if the heap is too small to derive the key.
     */
    public List<ClusterKey> read(final String clusterName) throws IOException
    {
        if (isPassphrase)
        {
            try (PassphraseFile passphrases = new PassphraseFile(file))
            {
                final byte[] digest = passphrases.digest(clusterName);
                final List<ClusterKey> keys =
                    Arrays.equals(digest, derivedDigest) ? List.of() : passphrases.deriveKeys(clusterName);
                derivedDigest = digest;
                hasGuessable = passphrases.hasGuessable();
                return keys;
            }
        }

        final List<ClusterKey> unnamed = KeyFile.readAll(file);
        try
        {
            return unnamed.stream().map(key -> key.forCluster(clusterName)).toList();
        }
        finally
        {
            unnamed.forEach(ClusterKey::close);
        }
    }

    /** Returns a one-line description of a {@link #read} failure, which never includes the file's contents. */
    public static String describe(final Exception ex)
    {
        if (ex instanceof FileSystemException named)
        {
            return FileFailure.describe(named);
        }
        if (ex instanceof FileNotFoundException)
        {
            return "Cannot read the key: " + ex.getMessage();
        }

        final boolean isReason = ex instanceof IllegalArgumentException || ex instanceof IllegalStateException;
        return isReason && ex.getMessage() != null ? ex.getMessage() : "Cannot read the key: " + ex;
    }
}
