package io.hearsay.system.swarm;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import org.agrona.IoUtil;

/** The swarm of another commit, which is built and run in the background in a temporary clone of this repository. */
final class Baseline implements AutoCloseable
{
    private static final String SOURCE = "*/swarm/Totals.java";

    private final String commit;
    private final Path directory;
    private final Process process;

    Baseline(final String revision, final long firstSeed, final long count) throws IOException
    {
        commit = git("\"" + revision + "\" is not a commit of this repository. Check swarm.baseline.",
            "rev-parse", "--verify", "--short", revision + "^{commit}");
        final String source = git(
            "The swarm of " + commit + " does not print totals. Choose a commit that contains " + SOURCE + ".",
            "grep", "--files-with-matches", "Totals", commit, "--", SOURCE);
        final String module = source.substring(source.indexOf(':') + 1, source.indexOf("/src/"));
        directory = Files.createTempDirectory("hearsay-baseline-");
        final Path clone = directory.resolve("clone");
        git("Cannot clone the repository.", "clone", "--quiet", "--shared", "--no-checkout", ".", clone.toString());
        git("Cannot check out " + commit + ".", "-C", clone.toString(), "checkout", "--quiet", "--detach", commit);
        final ProcessBuilder builder = new ProcessBuilder(
            File.separatorChar == '\\' ? "mvn.cmd" : "mvn", "-B", "-q", "-Prun,swarm", "-pl", module, "-am",
            "-Dswarm.seed=" + firstSeed, "-Dswarm.count=" + count,
            "-Dswarm.certificates=" + RandomScenario.FORCES_CERTIFICATES);
        process = builder.directory(clone.toFile()).redirectErrorStream(true).redirectOutput(output().toFile()).start();
    }

    String commit()
    {
        return commit;
    }

    /** Waits for the run to end. Seeds that fail on the other commit are part of its totals. */
    Totals awaitTotals() throws IOException
    {
        process.onExit().join();
        final String output = Files.readString(output());
        if (!output.contains("seeds that failed"))
        {
            throw new IOException("The swarm of " + commit + " did not finish. Its output was:\n" + output);
        }
        return Totals.parse(output);
    }

    @Override
    public void close()
    {
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
        IoUtil.delete(directory.toFile(), true);
    }

    private Path output()
    {
        return directory.resolve("output.txt");
    }

    private static String git(final String problem, final String... arguments) throws IOException
    {
        final Process git = new ProcessBuilder(Stream.concat(Stream.of("git"), Stream.of(arguments)).toList())
            .redirectErrorStream(true).start();
        final String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (git.onExit().join().exitValue() != 0)
        {
            throw new IOException(problem + " Git reported: " + output);
        }
        return output;
    }
}
