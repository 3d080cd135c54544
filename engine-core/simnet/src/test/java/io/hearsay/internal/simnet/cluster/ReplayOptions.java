package io.hearsay.internal.simnet.cluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

import io.hearsay.internal.simnet.SimulatedTrace;

/**
 * Reads the system properties that replay a failed simulation test with a given seed and a trace file.
 */
final class ReplayOptions
{
    /** The system property that overrides the seed of every {@link SimulatedCluster}. */
    static final String SEED_PROPERTY = "hearsay.sim.seed";

    /**
     * The system property with the path of the trace file. Further clusters append <code>.2</code>, <code>.3</code> and
     * so on.
     */
    static final String TRACE_PROPERTY = "hearsay.sim.trace";

    private static final AtomicInteger TRACES = new AtomicInteger();

    private ReplayOptions()
    {
    }

    /** Returns the seed from the system property, or the test's seed if the property is not set. */
    static long seed(final long seed)
    {
        return Long.getLong(SEED_PROPERTY, seed);
    }

    /** Opens the next trace file, or returns null if tracing is not enabled. */
    static SimulatedTrace trace()
    {
        final String file = System.getProperty(TRACE_PROPERTY, "");
        if (file.isEmpty())
        {
            return null;
        }

        final int number = TRACES.incrementAndGet();
        try
        {
            return new SimulatedTrace(Files.newBufferedWriter(Path.of(number == 1 ? file : file + "." + number)));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Returns the Maven command that replays the current test with a given seed. */
    static String command(final long seed)
    {
        return "mvn test" + runningModule() + runningTest() + " -D" + SEED_PROPERTY + "=" + seed +
            " -D" + TRACE_PROPERTY + "=trace.txt";
    }

    /** Tests run in the directory of their module, and only the root of the repository contains <code>.mvn</code>. */
    private static String runningModule()
    {
        final Path module = Path.of("").toAbsolutePath();
        for (Path root = module.getParent(); root != null; root = root.getParent())
        {
            if (Files.isDirectory(root.resolve(".mvn")))
            {
                return " -pl " + root.relativize(module).toString().replace(File.separatorChar, '/') + " -am";
            }
        }
        return "";
    }

    private static String runningTest()
    {
        final List<StackWalker.StackFrame> frames = StackWalker.getInstance().walk(
            (all) -> all.filter((frame) -> simpleName(frame).endsWith("Test")).collect(Collectors.toList()));
        if (frames.isEmpty())
        {
            return "";
        }

        final StackWalker.StackFrame outermost = frames.get(frames.size() - 1);
        final String[] method = outermost.getMethodName().split("\\$");
        return " -Dtest=" + simpleName(outermost) + "#" + (method.length > 1 ? method[1] : method[0]);
    }

    private static String simpleName(final StackWalker.StackFrame frame)
    {
        final String name = frame.getClassName();
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
