package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;

import io.hearsay.internal.metrics.MetricsServer;
import io.hearsay.internal.net.AddressLiteral;
import io.hearsay.internal.net.LocalAddress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Serves the status of an engine to people and to Prometheus. */
@Command(
    name = "metrics",
    mixinStandardHelpOptions = true,
    description = {
        "Serve the status of an engine: as a page at http://HOST:PORT/, and to Prometheus at /metrics.",
        "Runs until interrupted or terminated, which is exit code 0.",
        "For probes, /live answers 200 while the engine works and /ready while it is healthy and has a peer, else 503.",
        "hearsay_up is 1 while the engine works, else 0, with the last values of a dead one. A new engine in the " +
            "same directory is picked up at once.",
        "Anybody who can reach the port can read the metrics; nobody can change anything.",
        "Example: hearsay metrics --bind 127.0.0.1:9100 --node node-7400"})
final class MetricsCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Option(
        names = "--bind", paramLabel = "HOST:PORT", defaultValue = "127.0.0.1:9100",
        description = "address to listen at, port 0 picks a free one, default: ${DEFAULT-VALUE}")
    private String bind;

    @Mixin
    private EngineTarget target;

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        final InetSocketAddress address = LocalAddress.parseBind(bind);
        final Path chosen = target.deadOrAlive();
        final CountDownLatch stopped = new CountDownLatch(1);
        final StopSignal signal = new StopSignal(stopped::countDown);
        try
        {
            serve(address, chosen, stopped);
            signal.onEnded(0);
        }
        finally
        {
            signal.onEnded();
        }

        return 0;
    }

    private void serve(final InetSocketAddress address, final Path chosen, final CountDownLatch stopped)
        throws InterruptedException
    {
        final PrintWriter err = spec.commandLine().getErr();
        try (MetricsServer server = start(address, chosen, err))
        {
            Terminal.report(err, describe(address, chosen, server));
            stopped.await();
        }
    }

    static MetricsServer start(final InetSocketAddress bind, final Path directory, final PrintWriter err)
    {
        return MetricsServer.start(bind, directory, System::currentTimeMillis, new ErrorPrinter(err));
    }

    static String describe(final InetSocketAddress bind, final Path directory, final MetricsServer server)
    {
        return "metrics of " + directory + " at http://" +
            AddressLiteral.format(new InetSocketAddress(bind.getAddress(), server.port())) + MetricsServer.PATH;
    }
}
