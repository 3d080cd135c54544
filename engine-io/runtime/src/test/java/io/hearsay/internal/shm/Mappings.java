package io.hearsay.internal.shm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertFalse;

/** Finds leaked memory mappings. */
public final class Mappings
{
    private Mappings()
    {
    }

    /** Fails if this process still maps a file under the given directory. */
    public static void assertNoMapping(final Path directory)
    {
        try
        {
            assertFalse(
                Files.readString(Path.of("/proc/self/maps")).contains(directory.toString()), "A file is still mapped");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
