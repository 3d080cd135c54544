package io.hearsay.internal.node;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.hearsay.Health;
import io.hearsay.engine.CloseReason;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.launch.EmbeddedEngine;
import io.hearsay.internal.node.callback.CallbackPool;
import io.hearsay.internal.node.callback.Mailboxes;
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
    private static final String ENGINE_STUCK = "the engine's duty cycle is stuck, or the engine is not running";

    private final EngineClient client;

    /** Supplies the engine that the node owns, or null if the node is attached to another engine. */
    private final Supplier<EmbeddedEngine> ownedEngine;
    private final Mailboxes mailboxes;
    private final CallbackPool completions;
    private final ErrorHandler errors;
    private final HeartbeatMonitor engineProgress;
    private List<String> reported = List.of();
    private volatile boolean isEngineStuck;
    private volatile boolean isPollFailing;
    private volatile boolean isReceiving = true;

    HealthMonitor(
        final EngineClient client,
        final Supplier<EmbeddedEngine> ownedEngine,
        final Mailboxes mailboxes,
        final CallbackPool completions,
        final ErrorHandler errors,
        final long nowNs)
    {
        this.client = client;
        this.ownedEngine = ownedEngine;
        this.mailboxes = mailboxes;
        this.completions = completions;
        this.errors = errors;
        engineProgress = new HeartbeatMonitor(ENGINE_TIMEOUT_NS, 0, nowNs);
    }

    void update(final long nowNs, final long gapCount, final boolean hasPollFailed)
    {
        isPollFailing = hasPollFailed;
        isEngineStuck = !engineProgress.isAlive(counter(CounterDescriptor.DUTY_CYCLES), nowNs);
        isReceiving = !isPollFailing && !isEngineStuck && !mailboxes.pool.isSaturated() &&
            counter(CounterDescriptor.CATCHING_UP) == 0;

        final List<String> callbackProblems = mailboxes.problems();
        final List<String> problems = deliveryProblems(callbackProblems);
        final EmbeddedEngine engine = ownedEngine.get();
        if (engine != null)
        {
            engine.counterReader().set(CounterDescriptor.DELIVERY_PROBLEMS, problems.size());
            engine.counterReader().set(CounterDescriptor.DELIVERY_GAPS, gapCount);
        }
        for (final String problem : new LinkedHashSet<>(problems))
        {
            // Two listeners of the same topic have the same description.
            if (Collections.frequency(problems, problem) > Collections.frequency(reported, problem))
            {
                final Warning.Code code = callbackProblems.contains(problem) ? Warning.Code.CALLBACK_STALLED :
                    problem.equals(ENGINE_STUCK) ? Warning.Code.ENGINE_STUCK : Warning.Code.DELIVERY_IMPAIRED;
                errors.onError(new Warning(code, "Delivery is impaired: " + problem + "."));
            }
        }
        reported = problems;
    }

    /** Returns true if messages reach the listeners that are not blocked, and are not long delayed. */
    boolean isReceiving()
    {
        return isReceiving && mailboxes.excess() < 0 && client.isConnected();
    }

    /** Returns true if the latest update has found a problem with delivery, or a delay. */
    boolean hasDeliveryProblems()
    {
        return !reported.isEmpty() || !isReceiving;
    }

    Health health()
    {
        final List<String> problems = deliveryProblems(mailboxes.problems());
        problems.addAll(HealthLine.engineProblems(this::counter));
        if (problems.isEmpty() && !client.isConnected())
        {
            problems.add("the client is not attached to the engine");
        }

        return new HealthReport(problems.isEmpty() ? problems : problems.stream().distinct().toList());
    }

    /** Reads an owned engine directly, so that its counters are available while the client is disconnected. */
    private long counter(final CounterDescriptor descriptor)
    {
        final EmbeddedEngine engine = ownedEngine.get();
        return engine == null ? client.counter(descriptor) : engine.counterReader().get(descriptor);
    }

    private List<String> deliveryProblems(final List<String> callbackProblems)
    {
        final List<String> problems = new ArrayList<>(callbackProblems);
        if (completions.isSaturated())
        {
            problems.add("blocked stages of futures occupy all threads, so no future can complete");
        }
        if (isEngineStuck)
        {
            problems.add(ENGINE_STUCK);
        }
        if (isPollFailing)
        {
            problems.add("polling the engine is failing");
        }
        final CloseReason reason = client.evictionReason();
        if (reason != null)
        {
            problems.add("the client is reattaching after a disconnection: " + reason);
        }

        return problems;
    }
}
