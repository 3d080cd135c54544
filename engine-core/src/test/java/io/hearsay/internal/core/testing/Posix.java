package io.hearsay.internal.core.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** POSIX features for tests. Where a feature is missing, the check or the test that needs it is skipped. */
public final class Posix
{
    private static final boolean IS_AVAILABLE =
        FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

    private Posix()
    {
    }

    /** Skips the rest of the test on a system without POSIX permissions, symbolic links, signals and a shell. */
    public static void assume()
    {
        assumeTrue(IS_AVAILABLE, "This test requires a POSIX system.");
    }

    /** Sets permissions such as {@code rw-------}. A test that only makes a file private runs on every system. */
    public static Path chmod(final Path path, final String permissions) throws IOException
    {
        if (!IS_AVAILABLE && permissions.matches("rw.------"))
        {
            return path;
        }
        assume();
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }

    public static void assertPermissions(final String expected, final Path path) throws IOException
    {
        if (IS_AVAILABLE)
        {
            assertEquals(expected, PosixFilePermissions.toString(Files.getPosixFilePermissions(path)), path.toString());
        }
    }

    public static Path symlink(final Path link, final Path target) throws IOException
    {
        assume();
        return Files.createSymbolicLink(link, target);
    }

    /** Skips the rest of the test on a system without Unix domain sockets, which recent versions of Windows have. */
    public static void assumeDomainSockets()
    {
        try
        {
            SocketChannel.open(StandardProtocolFamily.UNIX).close();
        }
        catch (final UnsupportedOperationException ignore)
        {
            assumeTrue(false, "This test requires Unix domain sockets.");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
