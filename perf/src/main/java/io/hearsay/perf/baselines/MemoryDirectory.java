package io.hearsay.perf.baselines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.agrona.IoUtil;

/**
 * A new directory, in memory where the system has such a thing, deleted on close. Directories of a child process lie in
 * one of its parent, so that a killed child leaves nothing behind.
 *
 * @param path of the directory.
 */
public record MemoryDirectory(Path path) implements AutoCloseable
{
    private static final String PARENT_PROPERTY = "hearsay.load.directory";
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final String PREFIX = "hearsay-load-";

    public static MemoryDirectory create()
    {
        final String parent = System.getProperty(PARENT_PROPERTY);
        final Path memory = parent == null ? MEMORY : Path.of(parent);
        try
        {
            return new MemoryDirectory(Files.isWritable(memory) ?
                Files.createTempDirectory(memory, PREFIX) : Files.createTempDirectory(PREFIX));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Flags of a child process whose directories are to lie in this one. */
    public List<String> flags()
    {
        return List.of("-D" + PARENT_PROPERTY + '=' + path);
    }

    @Override
    public void close()
    {
        IoUtil.delete(path.toFile(), true);
    }
}
