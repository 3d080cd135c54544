package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;

import io.hearsay.GapCause;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.internal.member.MemberSnapshot;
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
        "Send each line of standard input to one node.",
        "The lines are sent through a running engine and delivered only on the destination node. Without " +
            "certificates, any holder of the cluster key can still decrypt captured packets.",
        "Exits when the engine has accepted all lines. The exit code is 1 if a line is too long, a line is " +
            "reported as undeliverable, or the engine stops.",
        "Example: echo reload | hearsay send --to pricing-3"})
final class SendCommand implements Callable<Integer>
{
    /**
     * A topic on which no messages are expected. The send command needs no incoming messages, but must subscribe to a
     * topic in order to receive reports of undeliverable messages.
     */
    private static final int NO_TOPIC = Integer.MAX_VALUE;

    @Spec
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    @Option(
        names = "--to", paramLabel = "NODE", required = true,
        description = "Name or ID of the destination node, or its identity (with certificates) or address " +
            "(without). See 'hearsay members'.")
    private String destination;

    @Option(
        names = "--topic", paramLabel = "TOPIC", converter = TopicArgument.Converter.class,
        description = "Topic name or number. Default: 0.")
    private TopicArgument topic = TopicArgument.DEFAULT;

    @Override
    public Integer call() throws IOException
    {
        final PrintWriter err = spec.commandLine().getErr();
        final ProcessContext process = ProcessContext.of(spec);
        final ClientConsole console = new ClientConsole(process.output().buffered(), err);
        final StopSignal signal = new StopSignal(process, console::stop);
        final long[] lostCount = {0};
        final ClientContext context = ClientConsole.context().topics(NO_TOPIC).skipWhenSlow(true).gapHandler(
            (node, first, last, cause) ->
                lostCount[0] += cause == GapCause.MEMBER_UNREACHABLE ? last : 0);
        try (GossipClient client = GossipClient.attach(target.running(), context))
        {
            final long node = MemberSnapshot.require(destination, client.members()).nodeId();
            final LinePublisher publisher = new LinePublisher(
                process.input().get(),
                client,
                new LinePublisher.Options(topic, GossipClient.RELIABLE, false, false, node),
                err);
            publisher.start();
            final int code = console.publish(client, publisher);
            if (lostCount[0] > 0)
            {
                console.report(
                    "Could not deliver " + lostCount[0] + " of the lines to " + destination +
                    ": the node left or is unreachable.");
            }
            return lostCount[0] > 0 ? 1 : code;
        }
        finally
        {
            signal.onCompleted();
        }
    }
}
