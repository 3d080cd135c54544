package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.journal.JournalInspector;
import io.hearsay.internal.journal.JournalReader;
import io.hearsay.internal.journal.ResumingReader;
import io.hearsay.internal.journal.SegmentSummary;
import io.hearsay.internal.status.Amounts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Lists, verifies and prints a journal, including a journal that a running node is writing.
 */
@Command(
    name = "journal",
    mixinStandardHelpOptions = true,
    description = {
        "List, verify or print a journal.",
        "The node that writes the journal does not have to be stopped.",
        "Example: hearsay journal list /var/lib/hearsay/journal"})
final class JournalCommand implements Runnable
{
    private static final int BATCH = 256;

    @Spec
    private CommandSpec spec;

    @Override
    public void run()
    {
        throw new ParameterException(
            spec.commandLine(), "Missing command. Expected one of: " + String.join(", ", spec.subcommands().keySet()));
    }

    @Command(
        name = "list", mixinStandardHelpOptions = true,
        description = "List the segment files with their positions, record counts and times.")
    int list(
        @Parameters(paramLabel = "DIR", description = "Journal directory.") final Path directory,
        @Option(names = "--json", description = "Print one JSON object per line.") final boolean isJson)
        throws IOException
    {
        final JournalInspector inspector = new JournalInspector(directory, this::warn);
        print(inspector.list(), isJson);
        return 0;
    }

    @Command(
        name = "verify", mixinStandardHelpOptions = true,
        description = {
            "Read all records and check them against their checksums and indexes.",
            "Reports each damaged file and exits with code 1 if any damage is found."})
    int verify(
        @Parameters(paramLabel = "DIR", description = "Journal directory.") final Path directory,
        @Option(names = "--json", description = "Print one JSON object per line.") final boolean isJson)
        throws IOException
    {
        final JournalInspector inspector = new JournalInspector(directory, this::warn);
        print(inspector.verify(), isJson);
        if (inspector.damageCount() > 0)
        {
            throw new IllegalStateException(
                "Journal " + directory + " is damaged in " + Amounts.full(inspector.damageCount()) +
                (inspector.damageCount() == 1 ? " place" : " places") +
                ". Run 'hearsay journal print' to read the intact records.");
        }
        if (!isJson)
        {
            spec.commandLine().getOut().println("No damage was found.");
            spec.commandLine().getOut().flush();
        }

        return 0;
    }

    @Command(
        name = "print", mixinStandardHelpOptions = true,
        description = {
            "Print one message per line, oldest first.",
            "Large messages are reassembled. Table and membership records are omitted.",
            "Records that are corrupt or are deleted during the read are reported and skipped."})
    int print(
        @Parameters(paramLabel = "DIR", description = "Journal directory.") final Path directory,
        @Option(names = "--from", paramLabel = "POSITION",
            description = "Start at this journal position.") final Long position,
        @Option(
            names = "--since", paramLabel = "TIME",
            description = "Start at this time, for example " + HistoryParser.TIME_EXAMPLES) final Instant time,
        @Option(
            names = "--count", paramLabel = "N",
            description =
            "Stop after the record that contains the Nth message. Default: print all messages.") final Long count,
        @Option(names = "--json", description = "Print one JSON object per line.") final boolean isJson)
        throws IOException
    {
        final boolean isPositionInvalid = position != null && time != null || position != null && position < 0;
        final boolean isCountInvalid = count != null && count < 1;
        if (isPositionInvalid || isCountInvalid)
        {
            throw new ParameterException(
                spec.subcommands().get("print"),
                "Invalid range: --from and --since are mutually exclusive, --from must be at least 0, and --count " +
                "must be at least 1.");
        }

        final PrintWriter out = spec.commandLine().getOut();
        final JournalPrinter printer = new JournalPrinter(out, isJson);
        JournalInspector.requireJournal(directory);
        try (JournalReader reader = JournalReader.open(directory); ResumingReader messages = new ResumingReader(reader))
        {
            if (position != null)
            {
                reader.seekWithin(position);
            }
            if (time != null)
            {
                reader.seekToTime(time.toEpochMilli());
            }
            final long limit = count == null ? Long.MAX_VALUE : count;
            final int batch = count == null ? BATCH : 1;
            while (printer.messageCount() < limit && messages.poll(printer, batch) > 0 && !out.checkError())
            {
                // The loop body is empty because the poll prints the records.
            }
            if (printer.messageCount() < limit)
            {
                printer.onEndOfJournal();
            }
        }
        out.flush();
        return 0;
    }

    private void warn(final Throwable ex)
    {
        Terminal.report(spec.commandLine().getErr(), ex.getMessage());
    }

    private void print(final List<SegmentSummary> segments, final boolean isJson)
    {
        final PrintWriter out = spec.commandLine().getOut();
        (isJson ? segments.stream().map(JournalCommand::json).toList() : table().lines(segments)).forEach(out::println);
        out.flush();
    }

    private static ReportTable<SegmentSummary> table()
    {
        return new ReportTable<SegmentSummary>()
            .text("file", segment -> segment.path().getFileName())
            .number("position", SegmentSummary::firstPosition)
            .number("records", segment -> segment.contents().recordCount())
            .text("oldest", segment -> segment.contents().recordCount() == 0 ?
                "-" : Instant.ofEpochMilli(segment.contents().firstMs()).truncatedTo(ChronoUnit.SECONDS))
            .text("state", segment -> segment.damageCount() == 0 || segment.state() == SegmentSummary.State.UNREADABLE ?
                state(segment) : segment.damageCount() + " damaged");
    }

    private static String json(final SegmentSummary segment)
    {
        return JsonLines.object(
            "file", segment.path().getFileName().toString(),
            "position", segment.firstPosition(),
            "end", segment.endPosition(),
            "length", segment.length(),
            "records", segment.contents().recordCount(),
            "origins", segment.contents().originCount(),
            "firstMs", segment.contents().firstMs(),
            "lastMs", segment.contents().lastMs(),
            "state", state(segment),
            "damaged", segment.damageCount());
    }

    private static String state(final SegmentSummary segment)
    {
        return switch (segment.state())
        {
            case OPEN -> segment.contents().recordCount() == 0 ? "empty" : "open";
            case COMPLETE -> "complete";
            case UNREADABLE -> "unreadable";
        };
    }
}
