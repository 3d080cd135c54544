package io.hearsay.internal.cli;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;

import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.ErrorEntry;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the distinct error log of an engine. */
@Command(
    name = "errors",
    mixinStandardHelpOptions = true,
    description = {
        "Print the distinct errors of an engine, the newest last.",
        "Each has its count and the times of its first and last occurrence. The engine may be running or dead.",
        "Example: hearsay errors --stack"})
final class ErrorsCommand implements Callable<Integer>
{
    private static final String INDENT = "    ";

    @Mixin
    private StatusView view;

    @Option(names = "--stack", description = "also print the stack traces")
    private boolean isStack;

    @Override
    public Integer call() throws IOException
    {
        return view.show((status, isJson) -> isJson ? json(status.errors()) : text(status.errors(), isStack));
    }

    static List<String> text(final List<ErrorEntry> errors, final boolean isStack)
    {
        final List<String> lines = new ArrayList<>();
        for (final ErrorEntry error : sorted(errors))
        {
            lines.add("");
            lines.add(error.count() == 1 ?
                "once, " + time(error.firstMs()) :
                Amounts.full(error.count()) + " times, first " + time(error.firstMs()) + ", last " +
                time(error.lastMs()));
            if (isStack)
            {
                error.text().lines()
                    .forEach(line -> lines.add(INDENT + SafeText.printable(line.replace("\t", INDENT))));
            }
            else
            {
                lines.addAll(Paragraph.lines(SafeText.printable(error.summary()), INDENT));
            }
        }

        return lines.isEmpty() ? List.of("no errors") : lines;
    }

    static List<String> json(final List<ErrorEntry> errors)
    {
        return sorted(errors).stream().map(error -> Json.object(
            "count", error.count(),
            "first", Instant.ofEpochMilli(error.firstMs()),
            "last", Instant.ofEpochMilli(error.lastMs()),
            "error", error.summary(),
            "stack", error.text())).toList();
    }

    private static List<ErrorEntry> sorted(final List<ErrorEntry> errors)
    {
        return errors.stream().sorted(Comparator.comparingLong(ErrorEntry::lastMs)).toList();
    }

    private static Instant time(final long timeMs)
    {
        return Instant.ofEpochMilli(timeMs).truncatedTo(ChronoUnit.SECONDS);
    }
}
