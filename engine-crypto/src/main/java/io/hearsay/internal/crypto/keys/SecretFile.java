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
 * Reads a file with a secret, if only this user and root can read or change it ({@link PathCheck}). Error messages
 * never contain what a file holds.
 */
public final class SecretFile
{
    private SecretFile()
    {
    }

    /**
     * Reads a whole file. The caller overwrites the result; there is no other copy.
     *
     * @param kind of the file for error messages, for example {@code key file}.
     */
    public static byte[] read(final Path file, final int maxLength, final String kind) throws IOException
    {
        if (!Files.exists(file))
        {
            throw new NoSuchFileException(file.toString(), null, "there is no such " + kind);
        }
        if (!Files.isRegularFile(file))
        {
            throw new FileSystemException(file.toString(), null, "is not a regular file");
        }

        PathCheck.ofProcess().requireSecret(file);
        return readAll(file, maxLength, kind);
    }

    /** Not by NIO, whose buffers keep copies. */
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
                throw new FileSystemException(file.toString(), null, "is too long for a " + kind);
            }

            return Arrays.copyOf(bytes, length);
        }
        finally
        {
            Arrays.fill(bytes, (byte)0);
        }
    }
}
