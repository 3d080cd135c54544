package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects whether the process was started with standard input closed. In that case, file descriptor 0 is assigned to a
 * JDK file that the JVM opens during startup. Without this check, a command would read that file as its input and
 * publish the contents.
 */
final class StandardInput
{
    private static final Path DESCRIPTOR = Path.of("/proc/self/fd/0");

    private StandardInput()
    {
    }

    /** Returns standard input or, if it was closed at startup, a stream whose reads fail. */
    static InputStream open()
    {
        return isJdkFile() ? closed() : System.in;
    }

    private static boolean isJdkFile()
    {
        try
        {
            return Files.readSymbolicLink(DESCRIPTOR).startsWith(Path.of(System.getProperty("java.home")).toRealPath());
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            // Without /proc, assume that standard input is open.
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
                throw new IOException("the stream is closed");
            }
        };
    }
}
