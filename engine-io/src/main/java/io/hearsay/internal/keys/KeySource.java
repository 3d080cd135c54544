package io.hearsay.internal.keys;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.shm.FileFailure;

/**
 * The absolute path of a key file or passphrase file.
 */
public record KeySource(Path file, boolean isPassphrase)
{
    public static KeySource keyFile(final Path file)
    {
        return new KeySource(file.toAbsolutePath(), false);
    }

    /** Creates a source for a file whose first line is a passphrase. */
    public static KeySource passphraseFile(final Path file)
    {
        return new KeySource(file.toAbsolutePath(), true);
    }

    /**
     * Reads the cluster key, which the caller must close. Deriving it from a passphrase takes several hundred
     * milliseconds.
     *
     * @throws IOException if the file is unreadable, malformed or accessible to other users.
     * @throws IllegalArgumentException if the passphrase is weak.
     * @throws IllegalStateException if the heap is too small to derive the key.
     */
    public ClusterKey read(final String clusterName) throws IOException
    {
        if (isPassphrase)
        {
            return PassphraseFile.deriveKey(file, clusterName);
        }

        try (ClusterKey key = KeyFile.read(file))
        {
            return key.forCluster(clusterName);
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
