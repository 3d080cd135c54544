package io.hearsay.internal.cli;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;

import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.ErrorEntry;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Prints each distinct error in an engine's error log, with its number of occurrences.
 */
@Command(
    name = "errors",
    mixinStandardHelpOptions = true,
    description = {
        "Print the error log of an engine.",
        "Each distinct error is shown with its count and its first and last occurrence, most recent last. " +
            "This command also works after a crash.",
        "Example: hearsay errors --stack"})
final class ErrorsCommand implements Callable<Integer>
{
    private static final String INDENT = "    ";

    @Mixin
    private StatusView view;

    @Option(names = "--stack", description = "Include stack traces.")
    private boolean includesStack;

    @Override
    public Integer call() throws IOException
    {
        return view.show((status, isJson) -> isJson ? json(status.errors()) : text(status.errors(), includesStack));
    }

    static List<String> text(final List<ErrorEntry> errors, final boolean includesStack)
    {
        final List<String> lines = new ArrayList<>();
        for (final ErrorEntry error : sorted(errors))
        {
            lines.add("");
            lines.add(error.count() == 1 ?
                "once, " + time(error.firstMs()) :
                Amounts.full(error.count()) + " times, first " + time(error.firstMs()) + ", last " +
                time(error.lastMs()));
            if (includesStack)
            {
                error.text().lines()
                    .forEach(line -> lines.add(INDENT + SafeText.printable(line.replace("\t", INDENT))));
            }
            else
            {
                lines.addAll(TextLayout.wrap(SafeText.printable(error.summary()), INDENT.length()));
            }
        }

        return lines.isEmpty() ? List.of("No errors.") : lines;
    }

    static List<String> json(final List<ErrorEntry> errors)
    {
        return sorted(errors).stream().map(error -> JsonLines.object(
            "count", error.count(),
            "first", Instant.ofEpochMilli(error.firstMs()).toString(),
            "last", Instant.ofEpochMilli(error.lastMs()).toString(),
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
