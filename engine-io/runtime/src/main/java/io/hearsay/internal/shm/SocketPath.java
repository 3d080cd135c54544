package io.hearsay.internal.shm;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An address of the engine's socket. The system limits it to about 100 bytes, so a longer directory is reached through
 * a private symbolic link, which is needed only until the socket is bound or connected.
 */
final class SocketPath implements AutoCloseable
{
    private static final int MAX_LENGTH = 100;

    private final Path directory;
    private Path link;

    SocketPath(final Path directory)
    {
        this.directory = directory;
    }

    UnixDomainSocketAddress address() throws IOException
    {
        final Path path = directory.resolve(EngineFileDescriptor.SOCKET_NAME);
        if (path.toString().getBytes(StandardCharsets.UTF_8).length <= MAX_LENGTH)
        {
            return UnixDomainSocketAddress.of(path);
        }

        link = Files.createTempDirectory("hearsay-").resolve("engine");
        Files.createSymbolicLink(link, directory.toAbsolutePath());
        return UnixDomainSocketAddress.of(link.resolve(EngineFileDescriptor.SOCKET_NAME));
    }

    @Override
    public void close()
    {
        if (link != null)
        {
            link.toFile().delete();
            link.getParent().toFile().delete();
        }
    }
}
