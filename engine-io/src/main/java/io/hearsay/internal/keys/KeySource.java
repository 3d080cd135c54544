package io.hearsay.internal.keys;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.shm.FileFailure;

/** An absolute path of a file with a key or a passphrase. */
public record KeySource(Path file, boolean isPassphrase)
{
    public static KeySource keyFile(final Path file)
    {
        return new KeySource(file.toAbsolutePath(), false);
    }

    /** A file whose first line is a passphrase. */
    public static KeySource passphraseFile(final Path file)
    {
        return new KeySource(file.toAbsolutePath(), true);
    }

    /**
     * Read the key, to be closed by the caller. A passphrase takes some hundred milliseconds. An IOException if the
     * file is invalid, an IllegalArgumentException if the passphrase is, an IllegalStateException if the heap is too
     * small to derive the key.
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

    /** One line about an exception of {@link #read}, without any of the file's contents. */
    public static String describe(final Exception ex)
    {
        if (ex instanceof FileSystemException named)
        {
            return FileFailure.describe(named);
        }
        if (ex instanceof FileNotFoundException)
        {
            return "the key cannot be read: " + ex.getMessage();
        }

        final boolean isReason = ex instanceof IllegalArgumentException || ex instanceof IllegalStateException;
        return isReason && ex.getMessage() != null ? ex.getMessage() : "the key cannot be read: " + ex;
    }
}
