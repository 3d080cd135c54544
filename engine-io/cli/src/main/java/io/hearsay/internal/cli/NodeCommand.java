package io.hearsay.internal.cli;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.hearsay.ClientContext;
import io.hearsay.GapHandler;
import io.hearsay.GossipClient;
import io.hearsay.GossipEngine;
import io.hearsay.History;
import io.hearsay.MemberHandler;
import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.metrics.MetricsServer;
import io.hearsay.internal.net.LocalAddress;
import io.hearsay.internal.status.Amounts;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs a node between standard input and standard output. */
@Command(
    name = NodeCommand.NAME,
    mixinStandardHelpOptions = true,
    description = {
        "Run a node that publishes standard input and prints what it receives.",
        "Each line is a message. On a terminal those that arrive begin with the name of their node.",
        "Nodes that join and leave are reported on standard error.",
        "So are messages that will not come, with --json among the messages.",
        "A slow reader of the output delays nobody: it misses messages, and is told how many.",
        "The node runs until interrupted or terminated, even if the input has ended."})
final class NodeCommand implements Callable<Integer>
{
    static final String NAME = "node";

    @Spec
    private CommandSpec spec;

    @Option(names = "--name", paramLabel = "NAME", description = "name of the node on this machine")
    private String name;

    @Option(names = "--bind", paramLabel = "HOST:PORT", description = "address to receive at; port 0 picks a free one")
    private String bind;

    @Option(
        names = "--advertise", paramLabel = "HOST:PORT",
        description = "address where others reach this node, if it differs (NAT, containers)")
    private String advertised;

    @Option(
        names = "--discovery", paramLabel = "WHERE",
        description = "where to find other nodes, separated by commas: HOST:PORT, file:PATH (one a line), " +
            "dns:NAME:PORT (all addresses of a name), dns:SERVICE (SRV records)")
    private String discovery;

    @ArgGroup
    private Secret secret;

    @Option(names = "--cluster", paramLabel = "NAME", description = "name of the cluster")
    private String cluster;

    @Option(names = "--algorithm", paramLabel = "NAME", description = "encryption of packets, default AES-256-OCB")
    private Algorithm algorithm;

    @Option(
        names = "--accept", paramLabel = "NAME", split = ",",
        description = "other algorithms to accept, separated by commas")
    private Algorithm[] accepted;

    @Option(
        names = "--topic", paramLabel = "TOPIC", converter = TopicConverter.class,
        description = "topic to publish on, default 0: a number or a name")
    private int topic;

    @Option(
        names = "--identity", paramLabel = "FILE",
        description = "this node's own key, see keygen --identity: only members of --trust are heard")
    private Path identity;

    @Option(names = "--trust", paramLabel = "FILE", description = "list of members that the operator signed, see trust")
    private Path trustList;

    @Option(names = "--dir", paramLabel = "DIR", description = "directory of the engine")
    private Path directory;

    @Option(
        names = "--journal", paramLabel = "DIR",
        description = "also keep all messages in files: they survive a restart, and other nodes can get them")
    private Path journal;

    @Option(
        names = "--metrics", paramLabel = "HOST:PORT",
        description = "also serve what 'hearsay metrics' does: metrics, a page, and probes at /live and /ready")
    private String metrics;

    @Option(
        names = "--json",
        description = "print one object a line. Message: origin (16 hex digits), sequence, topic, text. Messages " +
            "that will not come: origin, gap (lost), first, last. Missed by a slow reader: gap (overtaken), count")
    private boolean isJson;

    static final class Secret
    {
        @Option(
            names = "--key-file", paramLabel = "FILE", split = ",",
            description = "key of the cluster, see keygen; of several, all are accepted, the first is for sending")
        private Path[] keyFiles;

        @Option(
            names = "--passphrase-file", paramLabel = "FILE",
            description = "file whose first line is the passphrase")
        private Path passphraseFile;

        @Option(names = "--insecure", description = "no encryption: anybody can read, forge and change messages")
        private boolean isInsecure;
    }

    @Override
    public Integer call()
    {
        final GossipEngine.Context context = context();
        final InetSocketAddress metricsBind = metrics == null ? null : LocalAddress.parseBind(metrics);
        final PrintStream out = StandardOutput.OF_PROCESS.buffered();
        final PrintWriter err = spec.commandLine().getErr();
        final MessagePrinter printer = new MessagePrinter(out, err, isJson, Terminal.isStandardOutput());
        final ClientConsole console = new ClientConsole(out, err);
        final StopSignal signal = new StopSignal(console::stop);
        try (GossipEngine engine = GossipEngine.launch(context);
            GossipClient client = attach(engine, printer, printer))
        {
            console.report("node " + Amounts.nodeId(engine.nodeId()) + " ready at " + engine.localAddress() +
                ", directory " + engine.directory());
            try (MetricsServer server =
                metricsBind == null ? null : MetricsCommand.start(metricsBind, engine.directory(), err))
            {
                if (server != null)
                {
                    console.report(MetricsCommand.describe(metricsBind, engine.directory(), server));
                }
                return console.runNode(client, printer, new LinePublisher(
                    StandardInput.open(),
                    client,
                    new LinePublisher.Publishing(topic, GossipClient.RELIABLE, true, false),
                    err));
            }
        }
        finally
        {
            signal.onEnded();
        }
    }

    /** Attach a client to a new engine; it also gets what arrived since the launch, and hears of other members. */
    static GossipClient attach(
        final GossipEngine engine, final GapHandler gapHandler, final MemberHandler memberHandler)
    {
        return GossipClient.connect(
            engine.directory(),
            new ClientContext().history(History.inMemory()).observer(true).gapHandler(gapHandler).memberHandler(
                (event, member) ->
                {
                    if (member.nodeId() != engine.nodeId())
                    {
                        memberHandler.onMember(event, member);
                    }
                }));
    }

    private GossipEngine.Context context()
    {
        if (journal != null && journal.toString().isBlank())
        {
            throw new ParameterException(spec.commandLine(), "--journal: the name of the directory is empty");
        }

        final GossipEngine.Context context = new GossipEngine.Context();
        ifGiven(name, context::nodeName);
        ifGiven(bind, context::bind);
        ifGiven(journal, context::journal);
        ifGiven(advertised, context::advertise);
        ifGiven(discovery, text -> context.discovery(text));
        ifGiven(cluster, context::cluster);
        ifGiven(algorithm, chosen -> context.option(EngineProperty.ALGORITHM.key(), chosen.label()));
        ifGiven(accepted, others -> context.option(
            EngineProperty.ACCEPTED_ALGORITHMS.key(),
            Arrays.stream(others).map(Algorithm::label).collect(Collectors.joining(","))));
        ifGiven(directory, context::directory);
        ifGiven(identity, file -> context.option(EngineProperty.IDENTITY.key(), file.toString()));
        ifGiven(trustList, file -> context.option(EngineProperty.TRUST.key(), file.toString()));
        if (secret != null)
        {
            ifGiven(secret.keyFiles, context::keyFile);
            ifGiven(secret.passphraseFile, context::passphraseFile);
            ifGiven(secret.isInsecure ? true : null, given -> context.insecure());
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
