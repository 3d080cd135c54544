package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.status.EngineHeadline;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.HealthLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Provides the shared options and the refresh loop of the status commands. With <code>--watch</code> on a terminal,
 * each report replaces the previous report.
 */
final class StatusView
{
    private static final String HOME = "\u001b[H";
    private static final String CLEAR_REST_OF_LINE = "\u001b[K";
    private static final String CLEAR_BELOW = "\u001b[J";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean isJson;

    @Option(
        names = "--watch", paramLabel = "SECONDS", arity = "0..1", fallbackValue = "1",
        description = "Refresh the report at this interval. Default: 1.")
    private Double seconds;

    private final CountDownLatch stopped = new CountDownLatch(1);
    private boolean showsHealth;
    private Path shownDirectory;

    @FunctionalInterface
    interface Report
    {
        /**
         * Formats an engine's status as output lines. Each line is a JSON object if {@code isJson} is true, and plain
         * text if it is false.
         */
        List<String> lines(EngineStatus status, boolean isJson) throws IOException;
    }

    /** Makes each text report start with the summary and the conditions. */
    StatusView withHealth()
    {
        showsHealth = true;
        return this;
    }

    /**
     * Prints a report once, or repeatedly until the command is stopped or the output is closed. Returns the exit code.
     */
    int show(final Report report) throws IOException
    {
        if (seconds != null && !(seconds >= 0.1 && seconds <= TimeUnit.DAYS.toSeconds(1)))
        {
            throw new IllegalArgumentException(
                "The --watch interval must be from 0.1 to 86400 seconds, but was " + seconds + ".");
        }

        final Path path = target.runningOrTerminated();
        shownDirectory = path;
        final PrintWriter out = spec.commandLine().getOut();
        if (seconds == null)
        {
            render(path, report).forEach(out::println);
            out.flush();
            return 0;
        }

        final boolean isTerminal = !isJson && Terminal.isStandardOutput();
        final StopSignal signal = new StopSignal(ProcessContext.of(spec), stopped::countDown);
        try
        {
            do
            {
                final List<String> lines = render(path, report);
                if (isTerminal)
                {
                    out.print(screen(lines, Terminal.size()));
                }
                else
                {
                    lines.forEach(out::println);
                    out.print(isJson ? "" : "\n");
                }
            }
            while (!isBroken(out) && !pause(seconds));
        }
        finally
        {
            signal.onCompleted();
        }

        return 0;
    }

    /**
     * Returns ANSI output that redraws the screen in place. If the report is too tall for the terminal, the output ends
     * with the number of omitted lines.
     */
    static String screen(final List<String> lines, final Terminal.Size size)
    {
        final StringBuilder screen = new StringBuilder(HOME);
        // Leave the last terminal row free for the cursor, so that the screen does not scroll.
        final boolean isComplete = linesThatFit(lines, size.rows() - 1, size.columns()) == lines.size();
        final int shown = isComplete ? lines.size() : linesThatFit(lines, size.rows() - 2, size.columns());
        lines.subList(0, shown).forEach(line -> screen.append(line).append(CLEAR_REST_OF_LINE).append('\n'));
        if (shown < lines.size())
        {
            screen.append("... and ").append(lines.size() - shown).append(" more lines").append(CLEAR_REST_OF_LINE);
        }
        return screen.append(CLEAR_BELOW).toString();
    }

    /** Counts the leading lines that fit on the screen. A line wider than the terminal occupies several rows. */
    private static int linesThatFit(final List<String> lines, final int rows, final int columns)
    {
        int usedRows = 0;
        for (int i = 0; i < lines.size(); i++)
        {
            usedRows += 1 + Math.max(0, lines.get(i).length() - 1) / columns;
            if (usedRows > rows)
            {
                return i;
            }
        }
        return lines.size();
    }

    /** Returns the directory of the engine whose {@link Report} is being shown. */
    Path shownDirectory()
    {
        return shownDirectory;
    }

    /** Returns the directory of the selected engine, which must be running. */
    Path running() throws IOException
    {
        return target.running();
    }

    private List<String> render(final Path path, final Report report) throws IOException
    {
        try (EngineStatus status = EngineStatus.open(path))
        {
            final List<String> lines = report.lines(status, isJson);
            final long nowMs = System.currentTimeMillis();
            final EngineHeadline headline = EngineHeadline.of(status, nowMs);
            if (!isJson)
            {
                return Stream.concat(heading(status, headline, nowMs).stream(), lines.stream()).toList();
            }
            Terminal.reportUnlessRunning(spec.commandLine().getErr(), headline);
            return lines;
        }
        catch (final NoSuchFileException ex)
        {
            throw EngineLocator.noEngineIn(path, ex);
        }
    }

    /** Returns the summary, the conditions and the node. A warning replaces the summary of a stopped engine. */
    private List<String> heading(final EngineStatus status, final EngineHeadline headline, final long nowMs)
    {
        final List<Condition> conditions = showsHealth ? status.conditions() : List.of();
        final List<String> headings = new ArrayList<>(headline.text().lines().toList());
        if (showsHealth && headline.isRunning())
        {
            headings.add(0, HealthLine.brief(conditions, status, nowMs));
        }

        final List<String> lines = new ArrayList<>(TextLayout.wrap(SafeText.line(headings.remove(0)), 0));
        lines.addAll(ConditionReport.text(conditions, nowMs));
        headings.forEach(line -> lines.addAll(TextLayout.wrap(SafeText.line(line), 0)));
        return lines;
    }

    private static boolean isBroken(final PrintWriter out)
    {
        // Check System.out as well as picocli's writer, because the writer wraps System.out but does not report its
        // errors.
        return out.checkError() || System.out.checkError();
    }

    /** Waits for the given time and returns true if the command was stopped during the wait. */
    boolean pause(final double pauseSeconds)
    {
        try
        {
            return stopped.await((long)(pauseSeconds * TimeUnit.SECONDS.toMillis(1)), TimeUnit.MILLISECONDS);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
