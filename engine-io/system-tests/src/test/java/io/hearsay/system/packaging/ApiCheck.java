package io.hearsay.system.packaging;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;

import io.hearsay.system.support.Build;
import org.agrona.IoUtil;

/** Compares the public API of the working tree with that of a commit, and fails if it is not binary compatible. */
public final class ApiCheck
{
    private static final List<String> MODULES = List.of(
        "engine-io/api", "engine-io/test-kit", "engine-io/integrations/aeron", "engine-io/integrations/cache",
        "engine-io/integrations/hibernate", "engine-io/integrations/spring-boot-starter");

    private ApiCheck()
    {
    }

    /** Runs in the root of a compiled working tree. The only argument is the commit. */
    public static void main(final String[] args) throws Exception
    {
        // The tool needs its own class path, on which it cannot mistake the current classes for those of the commit.
        final String classPath = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> entry.endsWith(".jar") && !new File(entry).getName().startsWith("hearsay"))
            .collect(Collectors.joining(File.pathSeparator));
        final Path directory = Files.createTempDirectory("hearsay-api");
        try
        {
            final Path baseline = directory.resolve("baseline");
            final String commit = Build.packageCommit(args[0], baseline, String.join(",", MODULES));
            final int exitCode = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp", classPath, "japicmp.JApiCmp",
                "--old", archive(baseline, directory.resolve("old")),
                "--new", archive(Path.of("."), directory.resolve("new")),
                "--exclude", "io.hearsay.internal", "--only-modified", "--ignore-missing-classes",
                "--error-on-binary-incompatibility").inheritIO().start().waitFor();
            if (exitCode != 0)
            {
                throw new IllegalStateException("The comparison with the API of " + commit + " failed. Restore " +
                    "the members that are marked with '!'.");
            }
        }
        finally
        {
            IoUtil.delete(directory.toFile(), true);
        }
    }

    /** Archives the classes of each module, because its target directory can contain the jars of several versions. */
    private static String archive(final Path root, final Path directory) throws IOException
    {
        Files.createDirectory(directory);
        final StringJoiner jars = new StringJoiner(";");
        for (final String module : MODULES)
        {
            final String jar = directory.resolve(Path.of(module).getFileName() + ".jar").toString();
            final String classes = root.resolve(module).resolve("target/classes").toString();
            final ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
            if (tool.run(System.out, System.err, "cf", jar, "-C", classes, "io") != 0)
            {
                throw new IOException("Cannot archive " + classes + ". Build the module first.");
            }
            jars.add(jar);
        }
        return jars.toString();
    }
}
