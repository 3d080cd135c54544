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

/**
 * Serves an engine's Prometheus metrics, health probes and status page from a separate process.
 */
@Command(
    name = "metrics",
    mixinStandardHelpOptions = true,
    description = {
        "Serve Prometheus metrics, health probes and a status page.",
        "The metrics are at /metrics and the page is at /. The server runs until SIGINT or SIGTERM and then " +
            "exits with code 0.",
        "/live returns 200 while the engine is running, and /ready returns 200 while it is also healthy and " +
            "has finished its initial sync. Otherwise they return 503.",
        "After an engine crashes, hearsay_up is 0 and the other metrics keep their last values. A restarted " +
            "engine is detected automatically.",
        "The endpoints are read-only and do not require authentication.",
        "Example: hearsay metrics --bind 127.0.0.1:9100 --node-name node-7400"})
final class MetricsCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Option(
        names = "--bind", paramLabel = "HOST:PORT", defaultValue = "127.0.0.1:9100",
        description = "HTTP listen address. Port 0 selects a free port. Default: ${DEFAULT-VALUE}.")
    private String bind;

    @Mixin
    private EngineTarget target;

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        final InetSocketAddress address = LocalAddress.parseBind(bind);
        final Path chosen = target.runningOrTerminated();
        final CountDownLatch stopped = new CountDownLatch(1);
        final StopSignal signal = new StopSignal(ProcessContext.of(spec), stopped::countDown);
        try
        {
            serve(address, chosen, stopped);
            signal.onCompleted(0);
        }
        finally
        {
            signal.onCompleted();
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
        return "Serving metrics for " + directory + " at http://" +
            AddressLiteral.format(new InetSocketAddress(bind.getAddress(), server.port())) + MetricsServer.PATH;
    }
}
