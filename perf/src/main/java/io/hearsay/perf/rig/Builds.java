package io.hearsay.perf.rig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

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

        final Path checkout = Files.createTempDirectory(directory, "commit-");
        Build.packageCommit(name, checkout);
        return checkout.resolve(Build.JAR);
    }

    @Override
    public void close()
    {
        IoUtil.delete(directory.toFile(), true);
    }
}
