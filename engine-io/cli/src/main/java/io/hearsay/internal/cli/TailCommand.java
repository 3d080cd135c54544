package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.History;
import io.hearsay.engine.MessageHandler;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The <code>tail</code> command, which prints the messages that a running engine publishes or receives.
 */
@Command(
    name = "tail",
    mixinStandardHelpOptions = true,
    description = {
        "Print the messages that a running engine publishes or receives.",
        "Each payload is printed unchanged on one line. On a terminal, control characters are escaped.",
        "Gaps (lost messages) are reported on standard error, or on standard output with --json.",
        "If the output is read too slowly, messages are skipped and counted. Publishers are not delayed.",
        "Runs until interrupted. Exits with code 1 if the engine stops.",
        "Example: hearsay tail --topic 7 --json | jq .text",
        "Example: hearsay tail --raw --count 1 > limits.json",
        "Example: hearsay tail --from 2026-01-31T12:00:00Z"})
final class TailCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    @Option(
        names = "--topic", paramLabel = "TOPIC", split = ",", converter = TopicArgument.Converter.class,
        description = "Comma-separated topic names or numbers. Default: all topics.")
    private List<TopicArgument> topics;

    @Option(
        names = "--from", paramLabel = "START",
        description = "Replay earlier messages first. Use 'memory' for the in-memory log. For the journal, use " +
        "'beginning', a position from 'journal print', or a time such as " + HistoryParser.TIME_EXAMPLES)
    private History from;

    @Option(
        names = "--json",
        description = "Print one JSON object per line. A message has the fields origin, sequence (or " +
        "pointToPointSequence), topic and text. If the payload is not UTF-8, text is in Base64, and textEncoding is " +
        "base64. A gap has its cause in the field gap, and also origin, first and last (lost, incomplete) or " +
        "count (slow-consumer, not-in-journal), which is 0 if it is unknown. " +
        "A point-to-point gap uses pointToPointFirst and pointToPointLast.")
    private boolean isJson;

    @Option(names = "--raw", description = "Write payloads unchanged and without separators, even to a terminal.")
    private boolean isRaw;

    @Option(names = "--count", paramLabel = "N", description = "Exit after N messages.")
    private Long count;

    @Override
    public Integer call() throws IOException
    {
        if (count != null && count < 1)
        {
            throw new ParameterException(
                spec.commandLine(), "The --count value must be at least 1, but was " + count + ".");
        }
        if (isRaw && isJson)
        {
            throw new ParameterException(spec.commandLine(), "The options --raw and --json are mutually exclusive.");
        }

        final ClientContext context = ClientConsole.context().skipWhenSlow(true);
        if (from != null)
        {
            context.history(from);
        }
        if (topics != null)
        {
            context.topics(topics.stream().mapToInt(TopicArgument::number).toArray());
        }

        final ProcessContext process = ProcessContext.of(spec);
        final PrintStream out = process.output().buffered();
        final PrintWriter err = spec.commandLine().getErr();
        final MessagePrinter printer = isRaw ? MessagePrinter.raw(out, err) :
            new MessagePrinter(out, err, isJson, process.isTerminal().getAsBoolean());
        final ClientConsole console = new ClientConsole(out, err);
        final StopSignal signal = new StopSignal(process, console::stop);
        try (GossipClient client = GossipClient.attach(target.running(), context.gapHandler(printer)))
        {
            return console.print(client, filter(printer), count == null ? ClientConsole.UNLIMITED : count);
        }
        finally
        {
            signal.onCompleted();
        }
    }

    /** Skips the messages of other names that have the same topic number as a requested name. */
    private MessageHandler filter(final MessageHandler printer)
    {
        return topics == null ? printer : (buffer, offset, length, header) ->
        {
            if (topics.stream().anyMatch(topic -> topic.matches(header.topic(), buffer, offset, length)))
            {
                printer.onMessage(buffer, offset, length, header);
            }
        };
    }
}
