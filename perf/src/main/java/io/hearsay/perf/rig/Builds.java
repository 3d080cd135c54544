package io.hearsay.perf.rig;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

import io.hearsay.system.support.Build;
import org.agrona.IoUtil;

/**
 * The builds of Hearsay that the option <code>baseline</code> adds to a benchmark. The option is a comma-separated
 * list. Each element is the path of a copy of {@link Build#JAR}, or a commit, which is built in a temporary directory.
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
                baselines.add(new Build(name, List.of("-cp", classPath(jar(name)))));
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

        final Path checkout = Files.createTempDirectory(directory, "commit-");
        Build.packageCommit(name, checkout);
        return checkout.resolve(Build.JAR);
    }

    /** Replaces the library's modules as {@link Build#ofCommit} does, so that the two versions cannot mix. */
    private static String classPath(final Path jar) throws IOException
    {
        final StringJoiner result = new StringJoiner(File.pathSeparator).add(jar.toString());
        for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator))
        {
            try (URLClassLoader loader = new URLClassLoader(new URL[]{Path.of(entry).toUri().toURL()}, null))
            {
                if (loader.findResource("module-info.class") == null || loader.findResource("io/hearsay/") == null)
                {
                    result.add(entry);
                }
            }
        }
        return result.toString();
    }

    @Override
    public void close()
    {
        IoUtil.delete(directory.toFile(), true);
    }
}
