package io.hearsay.system.support;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;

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

    /**
     * Builds a commit in an empty directory. Its jar replaces the working tree's library on the class path, so a class
     * that the commit does not have causes an error instead of being loaded from the working tree.
     */
    public static Build ofCommit(final String revision, final Path directory) throws IOException
    {
        final String commit = packageCommit(revision, directory);
        return ofJar("baseline " + commit, directory.resolve(JAR));
    }

    /** Works like {@link #ofCommit} for a {@link #JAR} that has already been built. */
    public static Build ofJar(final String label, final Path jar) throws IOException
    {
        return new Build(label, List.of("-cp", replaceLibrary(System.getProperty("java.class.path"), jar)));
    }

    /**
     * Builds a commit's {@link #JAR} in an empty directory, and returns the abbreviated ID of the commit. Does not
     * modify the git repository or install any artifact.
     */
    public static String packageCommit(final String revision, final Path directory) throws IOException
    {
        return packageCommit(revision, directory, ":hearsay-cli");
    }

    /** Builds a commit's modules, which are separated by commas, and returns the abbreviated ID of the commit. */
    public static String packageCommit(final String revision, final Path directory, final String modules)
        throws IOException
    {
        final String commit = commitId(revision);
        execute(WORKING_TREE, "git", "clone", "--quiet", "--shared", "--no-checkout", ".", directory.toString());
        execute(directory, "git", "checkout", "--quiet", "--detach", commit);
        execute(
            directory, File.separatorChar == '\\' ? "mvn.cmd" : "mvn", "-B", "-q", "-Dquick", "-pl", modules,
            "-am", "package");
        return commit;
    }

    /** Returns a class path that has the jar in place of the library's modules. Test fixtures are not modules. */
    static String replaceLibrary(final String classPath, final Path jar) throws IOException
    {
        final StringJoiner result = new StringJoiner(File.pathSeparator).add(jar.toRealPath().toString());
        for (final String entry : classPath.split(File.pathSeparator))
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
