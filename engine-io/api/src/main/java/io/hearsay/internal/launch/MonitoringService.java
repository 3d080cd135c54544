package io.hearsay.internal.launch;

import java.net.InetSocketAddress;
import java.nio.file.Path;

import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;

/** The HTTP server of the optional module <code>hearsay-monitoring</code>, which provides it as a service. */
public interface MonitoringService
{
    /** Serves the metrics, health probes and status page of the engine in a directory until the result is closed. */
    AutoCloseable start(
        InetSocketAddress bind, Path directory, EpochClock clock, ErrorHandler errorHandler, OwnerView owner);
}
