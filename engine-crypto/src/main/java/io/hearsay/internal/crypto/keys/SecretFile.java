package io.hearsay.internal.crypto.keys;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads a secret from a file after {@link PathCheck} has verified that other users cannot access it. Error messages
 * never include the file's contents.
 */
public final class SecretFile
{
    private SecretFile()
    {
    }

    /**
     * Reads the entire file. The result is the only copy in memory, and the caller must zero it.
     *
     * @param kind the file's description in error messages, for example {@code key file}.
     */
    public static byte[] read(final Path file, final int maxLength, final String kind) throws IOException
    {
        if (!Files.exists(file))
        {
            throw new NoSuchFileException(file.toString(), null, "The " + kind + " does not exist. Check the path.");
        }
        if (!Files.isRegularFile(file))
        {
            throw new FileSystemException(
                file.toString(), null,
                "The " + kind + " is not a regular file. Check that the path is not a directory or pipe.");
        }

        PathCheck.ofProcess().requireSecret(file);
        return readAll(file, maxLength, kind);
    }

    /** Reads the file through a stream, because NIO's cached buffers would retain a copy of the secret. */
    private static byte[] readAll(final Path file, final int maxLength, final String kind) throws IOException
    {
        final byte[] bytes = new byte[maxLength + 1];
        try (InputStream in = new FileInputStream(file.toFile()))
        {
            int length = 0;
            int count = in.read(bytes, 0, bytes.length);
            while (count > 0)
            {
                length += count;
                count = in.read(bytes, length, bytes.length - length);
            }
            if (length > maxLength)
            {
                throw new FileSystemException(
                    file.toString(), null, "The " + kind + " is too long. The limit is " + maxLength + " bytes.");
            }

            return Arrays.copyOf(bytes, length);
        }
        finally
        {
            Arrays.fill(bytes, (byte)0);
        }
    }
}
