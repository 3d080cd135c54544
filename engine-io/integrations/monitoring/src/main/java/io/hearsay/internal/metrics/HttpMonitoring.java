package io.hearsay.internal.metrics;

import java.net.InetSocketAddress;
import java.nio.file.Path;

import io.hearsay.internal.launch.MonitoringService;
import io.hearsay.internal.launch.OwnerView;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;

/** Starts a {@link MetricsServer} for each engine that has the option <code>hearsay.metrics</code>. */
public final class HttpMonitoring implements MonitoringService
{
    @Override
    public AutoCloseable start(
        final InetSocketAddress bind,
        final Path directory,
        final EpochClock clock,
        final ErrorHandler errorHandler,
        final OwnerView owner)
    {
        return MetricsServer.start(bind, directory, clock, errorHandler, owner);
    }
}
