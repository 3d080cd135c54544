package io.hearsay;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.engine.CounterReader;
import io.hearsay.internal.shm.HeartbeatMonitor;
import io.hearsay.internal.status.HealthLine;
import org.agrona.ErrorHandler;

/**
 * Monitors a node's health. Each new problem in delivering messages to the application is reported to the error
 * handler. External tools can read the number of problems from an engine counter. The {@link Conductor} thread updates
 * the monitor, and any thread may query it.
 */
final class HealthMonitor
{
    private static final long ENGINE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

    private final CounterReader counters;
    private final GossipClient client;
    private final Dispatcher dispatcher;
    private final ErrorHandler errors;
    private final HeartbeatMonitor engineProgress;
    private List<String> reported = List.of();
    private volatile boolean isEngineStuck;
    private volatile boolean isPollFailing;

    HealthMonitor(
        final CounterReader counters,
        final GossipClient client,
        final Dispatcher dispatcher,
        final ErrorHandler errors,
        final long nowNs)
    {
        this.counters = counters;
        this.client = client;
        this.dispatcher = dispatcher;
        this.errors = errors;
        engineProgress = new HeartbeatMonitor(ENGINE_TIMEOUT_NS, 0, nowNs);
    }

    void update(final long nowNs, final long gapCount, final boolean hasPollFailed)
    {
        isPollFailing = hasPollFailed;
        isEngineStuck = !engineProgress.isAlive(counters.get(CounterDescriptor.DUTY_CYCLES), nowNs);

        final List<String> problems = deliveryProblems();
        counters.set(CounterDescriptor.DELIVERY_PROBLEMS, problems.size());
        counters.set(CounterDescriptor.DELIVERY_GAPS, gapCount);
        for (final String problem : new LinkedHashSet<>(problems))
        {
            // Two listeners of the same topic have the same description.
            if (Collections.frequency(problems, problem) > Collections.frequency(reported, problem))
            {
                errors.onError(new IllegalStateException("Delivery is impaired: " + problem + "."));
            }
        }
        reported = problems;
    }

    Health health()
    {
        final List<String> problems = deliveryProblems();
        problems.addAll(HealthLine.storageProblems(counters::get));
        if (problems.isEmpty() && !client.isConnected())
        {
            problems.add("the client is not attached to the engine");
        }

        return new Health(problems);
    }

    private List<String> deliveryProblems()
    {
        final List<String> problems = new ArrayList<>();
        for (final String listener : dispatcher.stalledListeners())
        {
            problems.add(listener + " has been blocked for more than a second");
        }
        if (dispatcher.isLagging())
        {
            problems.add("slow callbacks are delaying delivery by more than five seconds");
        }
        if (isEngineStuck)
        {
            problems.add("the engine's duty cycle is stuck");
        }
        if (isPollFailing)
        {
            problems.add("polling the engine is failing");
        }
        final ClientConnection connection = client.attachment.current();
        if (connection.isEvicted())
        {
            problems.add("the client is reattaching after a disconnection: " + CloseReason.of(connection.reason()));
        }

        return problems;
    }
}
