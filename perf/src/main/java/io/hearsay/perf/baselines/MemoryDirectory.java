package io.hearsay.perf.baselines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.agrona.IoUtil;

/**
 * A temporary directory, in <code>/dev/shm</code> if available, that is deleted on close. A child process creates its
 * directories inside its parent's directory, so that they are deleted even if the child is killed.
 *
 * @param path the location of the directory.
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

    /** Returns the JVM flags that make a child process create its temporary directories inside this directory. */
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
