package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;

import io.hearsay.ClientContext;
import io.hearsay.GossipClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Publishes standard input through a running engine. */
@Command(
    name = "publish",
    mixinStandardHelpOptions = true,
    description = {
        "Publish each line of standard input through a running engine.",
        "Its bytes are unchanged, without the end of the line. With --whole all of the input is one message.",
        "Ends when the engine has accepted all lines. Exit code 1 if a line was too long or the engine is gone.",
        "Example: tail -f prices.log | hearsay publish --topic 7",
        "Example: hearsay publish --whole < limits.json"})
final class PublishCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    @Option(
        names = "--topic", paramLabel = "TOPIC", converter = TopicConverter.class,
        description = "topic to publish on, default 0: a number or a name")
    private int topic;

    @Option(names = "--best-effort", description = "drop lines when there is no room, instead of waiting")
    private boolean isBestEffort;

    @Option(
        names = "--confirm",
        description = "end only when every live node has all lines. Exit code 1, with the reason, if one may lack some")
    private boolean isConfirmed;

    @Option(names = "--whole", description = "publish all of the input as one message, unchanged")
    private boolean isWhole;

    @Override
    public Integer call() throws IOException
    {
        if (isConfirmed && isBestEffort)
        {
            throw new ParameterException(
                spec.commandLine(), "--confirm does not go together with --best-effort: no receipt is kept for these");
        }

        final PrintWriter err = spec.commandLine().getErr();
        final ClientConsole console = new ClientConsole(StandardOutput.OF_PROCESS.buffered(), err);
        final StopSignal signal = new StopSignal(console::stop);
        try (GossipClient client = GossipClient.connect(target.running(), new ClientContext().publishOnly()))
        {
            final int flags = isBestEffort ? GossipClient.BEST_EFFORT : GossipClient.RELIABLE;
            final LinePublisher publisher = new LinePublisher(
                StandardInput.open(), client, new LinePublisher.Publishing(topic, flags, false, isWhole), err);
            publisher.start();
            final int exitCode = console.publish(client, publisher);
            return exitCode == 0 && isConfirmed ? console.awaitConfirmed(client, publisher.position) : exitCode;
        }
        finally
        {
            signal.onEnded();
        }
    }
}
