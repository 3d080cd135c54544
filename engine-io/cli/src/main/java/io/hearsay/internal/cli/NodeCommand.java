package io.hearsay.internal.cli;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

import io.hearsay.MemberHandler;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GapHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.History;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.OptionText;
import io.hearsay.internal.metrics.MetricsServer;
import io.hearsay.internal.net.LocalAddress;
import io.hearsay.internal.status.Amounts;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Runs a node that publishes standard input and prints received messages to standard output.
 */
@Command(
    name = NodeCommand.NAME,
    mixinStandardHelpOptions = true,
    customSynopsis = "hearsay node [OPTIONS]",
    sortOptions = false,
    description = {
        "Run a node that publishes input and prints received messages.",
        "Each input line is one message. Membership changes, errors and lost messages are reported on standard " +
            "error. The node runs until SIGINT or SIGTERM."},
    footer = "Example: hearsay node --key-file cluster.key --discovery 10.0.0.6:7400")
final class NodeCommand implements Callable<Integer>
{
    static final String NAME = "node";

    @Spec
    private CommandSpec spec;

    @Mixin
    private EngineArguments arguments;

    @ArgGroup
    private Secret secret;

    @Option(
        names = "--topic", paramLabel = "TOPIC", converter = TopicArgument.Converter.class,
        description = "Topic name or number for the input. Default: 0.")
    private TopicArgument topic = TopicArgument.DEFAULT;

    @Option(names = "--json", description = "Print JSON lines, as 'hearsay tail --json' does.")
    private boolean isJson;

    @Option(names = "--metrics", paramLabel = "HOST:PORT", description = "Serve metrics, probes and a status page.")
    private String metrics;

    @Option(names = "--help-options", description = "List the supported system properties and exit.")
    private boolean isOptionHelp;

    @Option(names = "--help-diagnostic", description = "List the diagnostic system properties and exit.")
    private boolean isDiagnosticHelp;

    static final class Secret extends EngineArguments.Keys
    {
        @Option(
            names = "--insecure",
            description = "Disable encryption. Any host on the network can read and forge messages.")
        private boolean isInsecure;
    }

    @Override
    public Integer call()
    {
        if (isOptionHelp || isDiagnosticHelp)
        {
            spec.commandLine().getOut().append(isOptionHelp ? OptionHelp.supported() : OptionHelp.diagnostic()).flush();
            return 0;
        }

        final GossipEngine.Context context = context();
        final InetSocketAddress metricsBind =
            forMetrics(() -> LocalAddress.parseBind(OptionText.read(EngineProperty.METRICS, metrics)));
        final ProcessContext process = ProcessContext.of(spec);
        final PrintStream out = process.output().buffered();
        final PrintWriter err = spec.commandLine().getErr();
        final MessagePrinter printer = new MessagePrinter(out, err, isJson, process.isTerminal().getAsBoolean());
        final ClientConsole console = new ClientConsole(out, err);
        final StopSignal signal = new StopSignal(process, console::stop);
        try (GossipEngine engine = GossipEngine.launch(context);
            GossipClient client = attach(engine, printer, printer);
            MetricsServer server = forMetrics(() -> MetricsCommand.start(metricsBind, engine.directory(), err)))
        {
            console.report("node " + Amounts.nodeId(engine.nodeId()) + " listening at " + engine.localAddress() +
                ", transport " + arguments.transportName() + ", directory " + engine.directory());
            if (server != null)
            {
                console.report(MetricsCommand.describe(metricsBind, engine.directory(), server));
            }
            return console.runNode(client, printer, new LinePublisher(
                process.input().get(),
                client,
                new LinePublisher.Options(topic, GossipClient.RELIABLE, true, false),
                err));
        }
        finally
        {
            signal.onCompleted();
        }
    }

    /**
     * Attaches a client that receives all messages since the engine's launch. The client also reports membership
     * events, except events about the local node.
     */
    static GossipClient attach(
        final GossipEngine engine, final GapHandler gapHandler, final MemberHandler memberHandler)
    {
        return GossipClient.attach(
            engine.directory(),
            new ClientContext().history(History.inMemory()).skipWhenSlow(true).gapHandler(gapHandler).memberHandler(
                (event, member) ->
                {
                    if (member.nodeId() != engine.nodeId())
                    {
                        memberHandler.onMember(event, member);
                    }
                }));
    }

    /** Runs a setup step for --metrics and names that option in errors. Returns null if the option is absent. */
    private <T> T forMetrics(final Supplier<T> step)
    {
        try
        {
            return metrics == null ? null : step.get();
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException("--metrics: " + ex.getMessage(), ex);
        }
        catch (final UncheckedIOException ex)
        {
            throw new UncheckedIOException("--metrics: " + ex.getMessage(), ex.getCause());
        }
    }

    private GossipEngine.Context context()
    {
        final GossipEngine.Context context = new GossipEngine.Context();
        arguments.configure(context, secret);
        if (secret != null && secret.isInsecure)
        {
            context.insecure(true);
        }
        return context.errorHandler(new ErrorPrinter(spec.commandLine().getErr())).conclude();
    }
}
