package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;

import io.hearsay.engine.GossipClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Reads messages from standard input and publishes them to the cluster through a running engine.
 */
@Command(
    name = "publish",
    mixinStandardHelpOptions = true,
    description = {
        "Publish each line of standard input through a running engine.",
        "Each line is published unchanged, without its line terminator.",
        "Exits when the engine has accepted all lines. The exit code is 1 if a line is too long or the engine stops.",
        "Example: tail -f prices.log | hearsay publish --topic 7",
        "Example: hearsay publish --whole < limits.json"})
final class PublishCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    @Option(
        names = "--topic", paramLabel = "TOPIC", converter = TopicArgument.Converter.class,
        description = "Topic name or number. Default: 0.")
    private TopicArgument topic = TopicArgument.DEFAULT;

    @Option(names = "--best-effort", description = "Drop lines under back pressure instead of waiting.")
    private boolean isBestEffort;

    @Option(
        names = "--confirm",
        description = "Wait until every live node has acknowledged all lines, and print the number of members that " +
        "have them. Exit with code 1 if confirmation fails.")
    private boolean isConfirmed;

    @Option(names = "--whole", description = "Publish the entire input unchanged as one message.")
    private boolean isSingleMessage;

    @Override
    public Integer call() throws IOException
    {
        if (isConfirmed && isBestEffort)
        {
            throw new ParameterException(
                spec.commandLine(), "The options --confirm and --best-effort are mutually exclusive.");
        }

        final PrintWriter err = spec.commandLine().getErr();
        final ProcessContext process = ProcessContext.of(spec);
        final ClientConsole console = new ClientConsole(process.output().buffered(), err);
        final StopSignal signal = new StopSignal(process, console::stop);
        try (GossipClient client = GossipClient.attach(target.running(), ClientConsole.context().publishOnly(true)))
        {
            final int flags = isBestEffort ? GossipClient.BEST_EFFORT : GossipClient.RELIABLE;
            final LinePublisher publisher = new LinePublisher(
                process.input().get(), client, new LinePublisher.Options(topic, flags, false, isSingleMessage), err);
            publisher.start();
            final int exitCode = console.publish(client, publisher);
            return exitCode == 0 && isConfirmed ? console.awaitConfirmed(client, publisher.position()) : exitCode;
        }
        finally
        {
            signal.onCompleted();
        }
    }
}
