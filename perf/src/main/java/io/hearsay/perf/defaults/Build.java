package io.hearsay.perf.defaults;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A compiled version of the library.
 *
 * @param label identifies the commit.
 * @param flags the JVM flags that make a benchmark use this version.
 */
public record Build(String label, List<String> flags)
{
    /** The jar that contains the library and its dependencies, relative to the root of a checkout. */
    public static final Path JAR = Path.of("engine-io", "target", "hearsay.jar");

    private static final Path WORKING_TREE = Path.of(".");

    /** Returns the build that this process runs. */
    public static Build ofWorkingTree() throws IOException
    {
        final boolean isModified = !execute(WORKING_TREE, "git", "status", "--porcelain").isEmpty();
        return new Build("working tree " + commitId("HEAD") + (isModified ? " (modified)" : ""), List.of());
    }

    /** Builds a commit in an empty directory. Does not modify the git repository or install any artifact. */
    static Build ofCommit(final String revision, final Path directory) throws IOException
    {
        final String commit = build(revision, directory, "-Pdemo", "engine-io", "compile");

        // The commit's classes come first, so they hide those of the working tree.
        final String classes = Stream.of("engine-core", "engine-crypto", "engine-io")
            .map(module -> directory.resolve(module).resolve("target").resolve("classes") + File.pathSeparator)
            .collect(Collectors.joining());
        return new Build("baseline " + commit, List.of("-cp", classes + System.getProperty("java.class.path")));
    }

    /** Like {@link #ofCommit}, but builds the commit's {@link #JAR}. Returns the abbreviated ID of the commit. */
    public static String packageCommit(final String revision, final Path directory) throws IOException
    {
        return build(revision, directory, "-Dquick", "engine-io/cli", "package");
    }

    private static String build(
        final String revision, final Path directory, final String profile, final String module, final String phase)
        throws IOException
    {
        final String commit = commitId(revision);
        execute(WORKING_TREE, "git", "clone", "--quiet", "--shared", "--no-checkout", ".", directory.toString());
        execute(directory, "git", "checkout", "--quiet", "--detach", commit);
        execute(
            directory, File.separatorChar == '\\' ? "mvn.cmd" : "mvn", "-B", "-q", profile, "-pl", module, "-am",
            phase);
        return commit;
    }

    private static String commitId(final String revision) throws IOException
    {
        return execute(WORKING_TREE, "git", "rev-parse", "--verify", "--short", revision + "^{commit}");
    }

    private static String execute(final Path directory, final String... command) throws IOException
    {
        final Process process = new ProcessBuilder(command)
            .directory(directory.toFile()).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try (InputStream in = process.getInputStream())
        {
            final String output = new String(in.readAllBytes(), Charset.defaultCharset()).strip();
            final int exitCode = process.onExit().join().exitValue();
            if (exitCode != 0)
            {
                throw new IOException(String.join(" ", command) + " failed with exit code " + exitCode + "\n" + output);
            }
            return output;
        }
        finally
        {
            process.destroy();
        }
    }
}
