package io.hearsay.perf.rig;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A compiled version of the project whose benchmarks can be run.
 *
 * @param label        identifies the commit.
 * @param jvmArguments the JVM flags and class path of its benchmarks.
 */
record Build(String label, List<String> jvmArguments)
{
    private static final Path WORKING_TREE = Path.of(".");

    /** Returns the build that this process runs. */
    static Build ofWorkingTree() throws IOException
    {
        final boolean isModified = !execute(WORKING_TREE, "git", "status", "--porcelain").isEmpty();
        return new Build(
            "working tree " + commitId("HEAD") + (isModified ? " (modified)" : ""),
            jvmArguments(System.getProperty("java.class.path")));
    }

    /** Builds a commit in an empty directory. Does not modify the git repository or install any artifact. */
    static Build ofCommit(final String revision, final Path directory) throws IOException
    {
        final String commit = commitId(revision);
        execute(WORKING_TREE, "git", "clone", "--quiet", "--shared", "--no-checkout", ".", directory.toString());
        execute(directory, "git", "checkout", "--quiet", "--detach", commit);

        // The commit's bench profile runs main() below instead of a benchmark, so Maven is needed only once.
        final Path classes =
            Path.of(URI.create(Build.class.getProtectionDomain().getCodeSource().getLocation().toString()));
        final Path file = directory.resolve("jvm-arguments.txt");
        execute(
            directory, File.separatorChar == '\\' ? "mvn.cmd" : "mvn", "-B", "-q", "-Pbench", "-pl", "perf", "-am",
            "-Dbench.main=-cp '" + classes + "' " + Build.class.getName() + " %classpath", "-Dbench=" + file, "verify");

        // Both builds use the flags of this JVM, including bench.jvm, in addition to the flags that they require.
        final List<String> arguments = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
        arguments.addAll(Files.readAllLines(file));
        return new Build("baseline " + commit, arguments);
    }

    /** Writes the flags of this JVM and the class path <code>args[0]</code> to the file <code>args[1]</code>. */
    public static void main(final String[] args) throws IOException
    {
        Files.write(Path.of(args[1]), jvmArguments(args[0]));
    }

    /** Runs the HeadToHead rig of this build with <code>name=value</code> parameters and returns its output. */
    String runHeadToHead(final List<String> parameters) throws IOException
    {
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmArguments);
        command.addAll(List.of("io.hearsay.perf.Benchmarks", "HeadToHead"));
        parameters.forEach(parameter -> command.addAll(List.of("-p", parameter)));
        return execute(WORKING_TREE, command.toArray(String[]::new));
    }

    private static List<String> jvmArguments(final String classPath)
    {
        final List<String> arguments = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
        arguments.addAll(List.of("-cp", classPath));
        return arguments;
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
