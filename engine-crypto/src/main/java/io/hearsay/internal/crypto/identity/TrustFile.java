package io.hearsay.internal.crypto.identity;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.text.ParseException;

import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.crypto.keys.PathCheck;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

/**
 * Reads and writes a {@link TrustList} file. The file is not secret, but it determines which operator key a node
 * trusts, so only the current user and root may have write access.
 */
public final class TrustFile
{
    private TrustFile()
    {
    }

    public static TrustList read(final Path file) throws IOException
    {
        try
        {
            return TrustList.parse(readBytes(file));
        }
        catch (final ParseException ex)
        {
            throw failure(file, ex);
        }
    }

    /** Reads a trust list without verifying its signature and returns a newly signed copy. The file is not modified. */
    public static TrustList sign(final Path file, final OperatorKey key) throws IOException
    {
        try
        {
            return TrustList.sign(readBytes(file), key);
        }
        catch (final ParseException ex)
        {
            throw failure(file, ex);
        }
    }

    private static byte[] readBytes(final Path file) throws IOException
    {
        PathCheck.ofProcess().requireTrustedPath(file);
        try (InputStream in = Files.newInputStream(file))
        {
            return in.readNBytes(TrustList.MAX_LENGTH + 1);
        }
    }

    private static FileSystemException failure(final Path file, final ParseException cause)
    {
        final FileSystemException failure = new FileSystemException(file.toString(), null, cause.getMessage());
        failure.initCause(cause);
        return failure;
    }

    /** Atomically creates or replaces the trust list file. */
    public static void write(final Path file, final TrustList list) throws IOException
    {
        final Path tempFile = KeyFile.createTempFile(file, ".hearsay-trust", "rw-r--r--");
        try
        {
            try (FileChannel channel = FileChannel.open(tempFile, StandardOpenOption.WRITE))
            {
                final ByteBuffer source = ByteBuffer.wrap(list.bytes());
                while (source.hasRemaining())
                {
                    channel.write(source);
                }
                channel.force(true);
            }
            Files.move(tempFile, file, ATOMIC_MOVE);
        }
        finally
        {
            Files.deleteIfExists(tempFile);
        }
    }
}
