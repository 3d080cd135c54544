package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;

import io.hearsay.ClientContext;
import io.hearsay.GapCause;
import io.hearsay.GossipClient;
import io.hearsay.Member;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Sends standard input to one node through a running engine. */
@Command(
    name = "send",
    mixinStandardHelpOptions = true,
    description = {
        "Send each line of standard input to one other node, through a running engine.",
        "Only the clients of that node get it. Whoever has the cluster's key could still read it on the wire.",
        "Ends when the engine has accepted all lines. Exit code 1 if a line was too long, the node was gone, or the " +
            "engine is.",
        "Example: echo reload | hearsay send --to pricing-3"})
final class SendCommand implements Callable<Integer>
{
    /** The engine delivers next to nothing to this client: reports of what the node did not get. */
    private static final int NO_TOPIC = Integer.MAX_VALUE;

    @Spec
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    @Option(
        names = "--to", paramLabel = "NODE", required = true,
        description = "name, address or id of the node, as 'hearsay members' shows them")
    private String to;

    @Option(
        names = "--topic", paramLabel = "TOPIC", converter = TopicConverter.class,
        description = "topic of the messages, default 0: a number or a name")
    private int topic;

    @Override
    public Integer call() throws IOException
    {
        final PrintWriter err = spec.commandLine().getErr();
        final ClientConsole console = new ClientConsole(StandardOutput.OF_PROCESS.buffered(), err);
        final StopSignal signal = new StopSignal(console::stop);
        final long[] lostCount = {0};
        final ClientContext context = new ClientContext().topics(NO_TOPIC).observer(true).gapHandler(
            (node, first, last, cause) ->
                lostCount[0] += cause == GapCause.UNDELIVERABLE ? last : 0);
        try (GossipClient client = GossipClient.connect(target.running(), context))
        {
            final long node = Member.find(to, client.members()).nodeId();
            final LinePublisher publisher = new LinePublisher(
                StandardInput.open(),
                client,
                new LinePublisher.Publishing(topic, GossipClient.RELIABLE, false, false, node),
                err);
            publisher.start();
            final int code = console.publish(client, publisher);
            if (lostCount[0] > 0)
            {
                console.report(to + " did not get " + lostCount[0] + " of the lines: it is gone or does not respond");
            }
            return lostCount[0] > 0 ? 1 : code;
        }
        finally
        {
            signal.onEnded();
        }
    }
}
