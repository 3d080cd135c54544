package io.hearsay.internal.keys;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;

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

    /** Creates a source for a file with one passphrase per line. */
    public static KeySource passphraseFile(final Path file)
    {
        return new KeySource(file.toAbsolutePath(), true);
    }

    /**
     * Reads the cluster keys, which the caller must close. Deriving one from a passphrase takes several hundred
     * milliseconds.
     *
     * @throws IOException if the file is unreadable, malformed or accessible to other users.
     * @throws IllegalArgumentException if a passphrase is too short.
     * @throws IllegalStateException if the heap is too small to derive the key.
     */
    public List<ClusterKey> read(final String clusterName) throws IOException
    {
        if (isPassphrase)
        {
            return PassphraseFile.deriveKeys(file, clusterName);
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
