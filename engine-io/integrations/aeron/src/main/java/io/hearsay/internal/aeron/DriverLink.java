package io.hearsay.internal.aeron;

import java.util.function.Supplier;

import io.aeron.Aeron;
import io.hearsay.aeron.AeronBridgeCounter;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Maintains the connection to an Aeron media driver and reconnects after the driver restarts. To avoid blocking, it
 * connects only when the driver is known to be active.
 */
final class DriverLink
{
    private final Supplier<Aeron.Context> contexts;
    private final ErrorHandler errorHandler;
    private final BridgeCounters counters;
    private final long intervalNs;
    private boolean hasTried;
    private long retryDeadlineNs;
    private CncMapping cnc;
    private Aeron aeron;
    private AgentInvoker conductor;

    DriverLink(
        final Supplier<Aeron.Context> contexts,
        final ErrorHandler errorHandler,
        final BridgeCounters counters,
        final long intervalNs)
    {
        this.contexts = contexts;
        this.errorHandler = errorHandler;
        this.counters = counters;
        this.intervalNs = intervalNs;
    }

    /** Returns the Aeron client, or null while disconnected from the media driver. */
    Aeron aeron()
    {
        return aeron;
    }

    /**
     * Runs the Aeron client's conductor if connected to the media driver, and otherwise tries to connect. If the
     * connection is lost, closes all publications and subscriptions.
     */
    int doWork(final long nowNs)
    {
        if (aeron == null)
        {
            return hasTried && retryDeadlineNs - nowNs > 0 ? 0 : connect(nowNs);
        }

        // Do not run the Aeron client after the media driver has shut down, or it would report an error.
        final int workCount = cnc.isDriverClosed() ? 0 : conductor.invoke();
        if (cnc.isDriverClosed() || aeron.isClosed())
        {
            counters.increment(AeronBridgeCounter.DRIVER_LOSSES);
            close();
            return 1;
        }

        return workCount;
    }

    private int connect(final long nowNs)
    {
        hasTried = true;
        retryDeadlineNs = nowNs + intervalNs;
        try
        {
            final Aeron.Context context = contexts.get().useConductorAgentInvoker(true).errorHandler(errorHandler);
            context.concludeAeronDirectory();
            cnc = CncMapping.ofActiveDriver(
                context.aeronDirectory(), context.driverTimeoutMs(), SystemEpochClock.INSTANCE);
            if (cnc == null)
            {
                return 0;
            }

            aeron = Aeron.connect(context);
            conductor = aeron.conductorAgentInvoker();
            counters.increment(AeronBridgeCounter.DRIVER_CONNECTS);
            return 1;
        }
        catch (final RuntimeException ex)
        {
            close();
            errorHandler.onError(ex);
            return 0;
        }
    }

    void close()
    {
        CloseHelper.close(errorHandler, aeron);
        CloseHelper.close(errorHandler, cnc);
        aeron = null;
        conductor = null;
        cnc = null;
    }
}
