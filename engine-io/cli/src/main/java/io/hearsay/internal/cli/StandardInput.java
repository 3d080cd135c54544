package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Standard input. If it is closed at the start, one of the JVM's own files gets its descriptor, and that file would be
 * published.
 */
final class StandardInput
{
    private static final Path DESCRIPTOR = Path.of("/proc/self/fd/0");

    private StandardInput()
    {
    }

    /** Standard input, or a stream that fails if it is closed. */
    static InputStream open()
    {
        return isOfTheJvm() ? closed() : System.in;
    }

    private static boolean isOfTheJvm()
    {
        try
        {
            return Files.readSymbolicLink(DESCRIPTOR).startsWith(Path.of(System.getProperty("java.home")).toRealPath());
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            // A system without /proc cannot tell.
            return false;
        }
    }

    private static InputStream closed()
    {
        return new InputStream()
        {
            @Override
            public int read() throws IOException
            {
                throw new IOException("it is closed");
            }
        };
    }
}
