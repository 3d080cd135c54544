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

import io.hearsay.internal.status.EngineHeadline;
import io.hearsay.internal.status.EngineStatus;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Options and loop of the commands that show the status of an engine. On a terminal each view replaces the last. */
final class StatusView
{
    private static final String HOME = "\u001b[H";
    private static final String CLEAR_REST_OF_LINE = "\u001b[K";
    private static final String CLEAR_BELOW = "\u001b[J";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    @Option(names = "--json", description = "print one object a line")
    private boolean isJson;

    @Option(
        names = "--watch", paramLabel = "SECONDS", arity = "0..1", fallbackValue = "1",
        description = "repeat at this interval, default 1")
    private Double seconds;

    private final CountDownLatch stopped = new CountDownLatch(1);

    @FunctionalInterface
    interface Report
    {
        /** Lines for a person, or for a program one JSON object each. */
        List<String> lines(EngineStatus status, boolean isJson) throws IOException;

        /** What a person sees first if the engine runs; null for nothing. */
        default String summary(final EngineStatus status, final long nowMs)
        {
            return null;
        }
    }

    /** Print a report, once or until interrupted or nobody reads. Returns the exit code. */
    int show(final Report report) throws IOException
    {
        if (seconds != null && !(seconds >= 0.1 && seconds <= TimeUnit.DAYS.toSeconds(1)))
        {
            throw new IllegalArgumentException("--watch: " + seconds + " is not in 0.1 ... 86400 seconds");
        }

        final Path path = target.deadOrAlive();
        final PrintWriter out = spec.commandLine().getOut();
        if (seconds == null)
        {
            look(path, report).forEach(out::println);
            out.flush();
            return 0;
        }

        final boolean isTerminal = !isJson && Terminal.isStandardOutput();
        final StopSignal signal = new StopSignal(stopped::countDown);
        try
        {
            do
            {
                final List<String> lines = look(path, report);
                if (isTerminal)
                {
                    out.print(screen(lines, Terminal.rows()));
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
            signal.onEnded();
        }

        return 0;
    }

    /** Replaces the last screen without scrolling or flicker. Says so if there are more lines than fit. */
    static String screen(final List<String> lines, final int rows)
    {
        final StringBuilder screen = new StringBuilder(HOME);
        final int shown = lines.size() < rows ? lines.size() : Math.max(0, rows - 2); // the cursor takes a line
        lines.subList(0, shown).forEach(line -> screen.append(line).append(CLEAR_REST_OF_LINE).append('\n'));
        if (shown < lines.size())
        {
            screen.append("... and ").append(lines.size() - shown).append(" more lines").append(CLEAR_REST_OF_LINE);
        }
        return screen.append(CLEAR_BELOW).toString();
    }

    private List<String> look(final Path path, final Report report) throws IOException
    {
        try (EngineStatus status = EngineStatus.open(path))
        {
            final List<String> lines = report.lines(status, isJson);
            final long nowMs = System.currentTimeMillis();
            final EngineHeadline headline = EngineHeadline.of(status, nowMs);
            if (!isJson)
            {
                final String summary = headline.isRunning() ? report.summary(status, nowMs) : null;
                final List<String> heading = new ArrayList<>();
                Stream.concat(Stream.ofNullable(summary), headline.text().lines())
                    .forEach(line -> heading.addAll(Paragraph.lines(SafeText.line(line), "")));
                heading.addAll(lines);
                return heading;
            }
            if (!headline.isRunning())
            {
                Terminal.report(spec.commandLine().getErr(), headline.text().replace("\n", ", "));
            }
            return lines;
        }
        catch (final NoSuchFileException ex)
        {
            throw EngineChoice.noEngineIn(path, ex);
        }
    }

    private static boolean isBroken(final PrintWriter out)
    {
        // The command line's writer does not notice that standard output below it failed.
        return out.checkError() || System.out.checkError();
    }

    /** Wait. True if the command was stopped meanwhile. */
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
