package io.hearsay.internal.cli;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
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
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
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

    @Option(
        names = {"--node-name", "--name"}, paramLabel = "NAME",
        description = "Node name, as shown in the member list.")
    private String name;

    @Option(names = "--zone", paramLabel = "NAME", description = "Availability zone or site of this node.")
    private String zone;

    @Option(names = "--bind", paramLabel = "HOST:PORT", description = "Local address. Default: 0.0.0.0:7400.")
    private String bind;

    @Option(
        names = "--transport", paramLabel = "NAME",
        description = "udp (default) or tcp. The same on all nodes.")
    private String transport;

    @Option(names = "--advertise", paramLabel = "HOST:PORT", description = "External address of a node that uses NAT.")
    private String advertised;

    @Option(
        names = "--discovery", paramLabel = "SOURCES",
        description = "Comma-separated peer sources: HOST[:PORT], file:PATH, dns:NAME:PORT or dns:SERVICE (SRV).")
    private String discovery;

    @Option(names = "--cluster", paramLabel = "NAME", description = "Cluster name. Must be the same on all nodes.")
    private String cluster;

    @ArgGroup
    private Secret secret;

    @Option(
        names = "--certificates", paramLabel = "DIR",
        description = "Directory with tls.crt, tls.key, ca.crt and optionally ca.crl. Makes the cluster key optional.")
    private Path certificates;

    @Option(
        names = "--allowed-identities", paramLabel = "PATTERNS",
        description = "Comma-separated URI or DNS names that may join, with * as a wildcard. Default: this node's.")
    private String allowedIdentities;

    @Option(
        names = "--authorization-file", paramLabel = "FILE",
        description = "Rules that limit what each identity may do.")
    private Path authorizationFile;

    @Option(names = "--algorithm", paramLabel = "NAME", description = "Cipher suite. Default: AES-256-OCB.")
    private String algorithm;

    @Option(
        names = "--accepted-algorithms", paramLabel = "NAMES", split = ",", hideParamSyntax = true,
        description = "Comma-separated cipher suites to accept as well.")
    private String[] accepted;

    @Option(
        names = "--topic", paramLabel = "TOPIC", converter = TopicArgument.Converter.class,
        description = "Topic name or number for the input. Default: 0.")
    private TopicArgument topic = TopicArgument.DEFAULT;

    @Option(names = "--json", description = "Print JSON lines, as 'hearsay tail --json' does.")
    private boolean isJson;

    @Option(
        names = {"--directory", "--dir"}, paramLabel = "DIR",
        description = "Directory for the engine's shared-memory files.")
    private Path directory;

    @Option(names = "--journal", paramLabel = "DIR", description = "Persist messages in this directory.")
    private Path journal;

    @Option(names = "--metrics", paramLabel = "HOST:PORT", description = "Serve metrics, probes and a status page.")
    private String metrics;

    @Option(names = "--help-options", description = "List the supported system properties and exit.")
    private boolean isOptionHelp;

    @Option(names = "--help-diagnostic", description = "List the diagnostic system properties and exit.")
    private boolean isDiagnosticHelp;

    static final class Secret
    {
        @Option(
            names = "--key-file", paramLabel = "FILE", split = ",", hideParamSyntax = true,
            description = "Cluster key, created by keygen. If several files are listed, the first is used for sending.")
        private Path[] keyFiles;

        @Option(
            names = "--passphrase-file", paramLabel = "FILE",
            description = "File with the cluster passphrase.")
        private Path passphraseFile;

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
                ", transport " + transportName() + ", directory " + engine.directory());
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

    private String transportName()
    {
        final EngineProperty option = EngineProperty.TRANSPORT;
        return OptionText.read(
            option, transport != null ? transport : System.getProperty(option.key(), option.defaultValue()));
    }

    private GossipEngine.Context context()
    {
        if (journal != null && journal.toString().isBlank())
        {
            throw new ParameterException(spec.commandLine(), "The --journal directory must not be an empty string.");
        }

        final GossipEngine.Context context = new GossipEngine.Context();
        ifGiven(name, context::nodeName);
        ifGiven(zone, (text) -> context.option("hearsay.zone", text));
        ifGiven(bind, context::bind);
        ifGiven(transport, text -> context.option(EngineProperty.TRANSPORT.key(), text));
        ifGiven(journal, context::journal);
        ifGiven(advertised, context::advertise);
        ifGiven(discovery, text -> context.discovery(text));
        ifGiven(cluster, context::cluster);
        ifGiven(algorithm, text -> context.option(EngineProperty.ALGORITHM.key(), text));
        ifGiven(accepted, names -> context.option(EngineProperty.ACCEPTED_ALGORITHMS.key(), String.join(",", names)));
        ifGiven(directory, context::directory);
        ifGiven(certificates, context::certificates);
        ifGiven(allowedIdentities, text -> context.option(EngineProperty.ALLOWED_IDENTITIES.key(), text));
        ifGiven(authorizationFile, file -> context.option(EngineProperty.AUTHORIZATION_FILE.key(), file.toString()));
        if (secret != null)
        {
            ifGiven(secret.keyFiles, context::keyFile);
            ifGiven(secret.passphraseFile, context::passphraseFile);
            ifGiven(secret.isInsecure ? true : null, given -> context.insecure(true));
        }
        return context.errorHandler(new ErrorPrinter(spec.commandLine().getErr())).conclude();
    }

    private static <T> void ifGiven(final T value, final Consumer<T> setter)
    {
        if (value != null)
        {
            setter.accept(value);
        }
    }
}
