package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.concurrent.Callable;

import io.hearsay.ClientContext;
import io.hearsay.GossipClient;
import io.hearsay.History;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Prints the messages that a running engine receives. */
@Command(
    name = "tail",
    mixinStandardHelpOptions = true,
    description = {
        "Print the messages that a running engine receives, one a line.",
        "Their bytes are unchanged, but a terminal gets no control characters. Runs until interrupted.",
        "Messages that will not come are reported on standard error, or with --json among the messages.",
        "A slow reader delays nobody: it misses messages, and is told how many.",
        "Exit code 1 if the engine ends.",
        "Example: hearsay tail --topic 7 --json | jq .text",
        "Example: hearsay tail --raw --count 1 > limits.json",
        "Example: hearsay tail --from 2026-01-31T12:00:00Z --own"})
final class TailCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    @Option(
        names = "--topic", paramLabel = "TOPIC", split = ",", converter = TopicConverter.class,
        description = "numbers or names of topics, separated by commas; default: all")
    private int[] topics;

    @Option(
        names = "--unordered", description = "as messages arrive; default: those of each publisher in order")
    private boolean isUnordered;

    @Option(names = "--own", description = "also what other clients of this engine publish")
    private boolean deliversOwn;

    @Option(
        names = "--from", paramLabel = "WHERE",
        description = "start with what the engine still has in 'memory', or with its journal: from its 'beginning', " +
            "from a position as journal print shows it, or from a time like " + HistoryText.TIME_EXAMPLES)
    private History from;

    @Option(
        names = "--json",
        description = "print one object a line. Message: origin (16 hex digits), sequence, topic, text. Messages " +
            "that will not come: origin, gap (lost, order or incomplete), first, last. Missed by a slow reader: " +
            "gap (overtaken), count. Missing in the journal: gap (journal-full), count; or gap (journal-removed or " +
            "journal-corrupt), first and last position")
    private boolean isJson;

    @Option(names = "--raw", description = "write the payloads as they are, without line ends, also to a terminal")
    private boolean isRaw;

    @Option(names = "--count", paramLabel = "N", description = "end after N messages")
    private Long count;

    @Override
    public Integer call() throws IOException
    {
        if (count != null && count < 1)
        {
            throw new ParameterException(spec.commandLine(), "--count: " + count + " is less than 1");
        }
        if (isRaw && isJson)
        {
            throw new ParameterException(spec.commandLine(), "--raw does not go together with --json");
        }

        final ClientContext context = new ClientContext().deliverLocal(deliversOwn).observer(true);
        if (isUnordered)
        {
            context.unordered();
        }
        if (from != null)
        {
            context.history(from);
        }
        if (topics != null)
        {
            context.topics(topics);
        }

        final PrintStream out = StandardOutput.OF_PROCESS.buffered();
        final PrintWriter err = spec.commandLine().getErr();
        final MessagePrinter printer = isRaw ? MessagePrinter.raw(out, err) :
            new MessagePrinter(out, err, isJson, Terminal.isStandardOutput());
        final ClientConsole console = new ClientConsole(out, err);
        final StopSignal signal = new StopSignal(console::stop);
        try (GossipClient client = GossipClient.connect(target.running(), context.gapHandler(printer)))
        {
            return console.print(client, printer, count == null ? ClientConsole.UNLIMITED : count);
        }
        finally
        {
            signal.onEnded();
        }
    }
}
