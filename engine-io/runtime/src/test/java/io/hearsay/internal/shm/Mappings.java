package io.hearsay.internal.shm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.hearsay.internal.platform.Platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Finds leaked memory mappings. */
public final class Mappings
{
    private Mappings()
    {
    }

    /** Fails if this process still maps a file under the given directory. */
    public static void assertNoMapping(final Path directory)
    {
        assertEquals(List.of(), under(directory), "A file is still mapped");
    }

    /** Lists this process's mappings of the files under a directory. The list is empty on systems without /proc. */
    public static List<String> under(final Path directory)
    {
        try
        {
            return !Platform.isLinux() ? List.of() : Files.readAllLines(Path.of("/proc/self/maps")).stream()
                .filter(line -> line.contains(directory.toString())).toList();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
