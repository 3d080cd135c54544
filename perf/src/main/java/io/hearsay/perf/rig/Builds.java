package io.hearsay.perf.rig;

import io.hearsay.system.support.Build;
import org.agrona.IoUtil;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The builds of Hearsay that the option <code>baseline</code> adds to a benchmark. The option is a comma-separated
 * list. Each element is the path of a copy of {@link Build#JAR}, a directory with the library's classes, or a
 * commit, which is built in a temporary directory.
 */
public final class Builds implements AutoCloseable
{
    private final Path directory = Files.createTempDirectory("hearsay-baselines-");
    private final List<Build> baselines = new ArrayList<>();

    /** Builds the commits that the options name. */
    public Builds(final RigOptions options) throws IOException
    {
        try
        {
            for (final String name : options.texts("baseline", "").stream().distinct().toList())
            {
                baselines.add(Build.ofJar(name, jar(name)));
            }
        }
        catch (final IOException | RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    /** Returns the builds, which are labeled with their elements of the option. */
    public List<Build> baselines()
    {
        return baselines;
    }

    private Path jar(final String name) throws IOException
    {
        if (name.endsWith(".jar"))
        {
            return Path.of(name).toRealPath();
        }

        if (name.contains(File.separator) && Files.isDirectory(Path.of(name)))
        {
            return copyLibrary(Path.of(name));
        }

        final Path checkout = Files.createTempDirectory(directory, "commit-");
        Build.packageCommit(name, checkout);
        return checkout.resolve(Build.JAR);
    }

    /** Leaves out the benchmarks, because all contenders must run those of this process. */
    private Path copyLibrary(final Path classes) throws IOException
    {
        final Path copy = Files.createTempDirectory(directory, "classes-");
        final Path benchmarks = classes.resolve("io/hearsay/perf");
        try (Stream<Path> files = Files.walk(classes))
        {
            for (final Path file : files.filter(Files::isRegularFile).filter(f -> !f.startsWith(benchmarks)).toList())
            {
                final Path target = copy.resolve(classes.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        }
        return copy;
    }

    @Override
    public void close()
    {
        IoUtil.delete(directory.toFile(), true);
    }
}
