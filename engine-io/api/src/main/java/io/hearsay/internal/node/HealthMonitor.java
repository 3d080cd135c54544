package io.hearsay.internal.node;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.hearsay.Health;
import io.hearsay.Hearsay;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.node.callback.CallbackPool;
import io.hearsay.internal.node.callback.Callbacks;
import io.hearsay.internal.node.callback.GapListeners;
import io.hearsay.internal.node.callback.Mailboxes;
import io.hearsay.internal.node.callback.StateListeners;
import io.hearsay.internal.node.lifecycle.Component;
import io.hearsay.internal.node.lifecycle.Lifecycle;
import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;
import io.hearsay.internal.shm.HeartbeatMonitor;
import io.hearsay.internal.status.HealthLine;
import org.agrona.ErrorHandler;

/**
 * Derives a node's health and state. It reports each new delivery problem to the error handler, and publishes the state
 * of an engine's owner in the engine's file. The {@code Conductor} updates the monitor, and any thread may query it.
 */
final class HealthMonitor implements Component
{
    private static final long ENGINE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final String ENGINE_STUCK = "the engine's duty cycle is stuck";

    private final NodeClient client;

    private final NodeEngine engine;
    private final Mailboxes mailboxes;
    private final CallbackPool completions;
    private final ErrorHandler errors;
    private final HeartbeatMonitor engineProgress;
    private final Lifecycle lifecycle;
    private final GapListeners gaps;
    private final StateListeners states;
    private final BooleanSupplier isSynced;
    private final Supplier<List<String>> featureNotices;
    private List<String> reported = new ArrayList<>();
    private List<String> reportedNotices = List.of();
    private boolean hasFailedSinceTimer;
    private String lastFailure;
    private Hearsay.State timerState;
    private volatile boolean isEngineStuck;
    private volatile boolean isPollFailing;
    private volatile boolean isReceiving = true;

    HealthMonitor(
        final NodeClient client,
        final NodeEngine engine,
        final Callbacks callbacks,
        final long nowNs,
        final Lifecycle lifecycle,
        final GapListeners gaps,
        final StateListeners states,
        final BooleanSupplier isSynced,
        final Supplier<List<String>> featureNotices)
    {
        this.client = client;
        this.engine = engine;
        mailboxes = callbacks.mailboxes;
        completions = callbacks.completions;
        errors = callbacks.errors;
        engineProgress = new HeartbeatMonitor(ENGINE_TIMEOUT_NS, 0, nowNs);
        this.lifecycle = lifecycle;
        this.gaps = gaps;
        this.states = states;
        this.isSynced = isSynced;
        this.featureNotices = featureNotices;
    }

    /** Records an exception from a component, and reports it unless it repeats the previous one. */
    void onFailure(final Throwable failure)
    {
        hasFailedSinceTimer = true;
        try
        {
            if (!failure.toString().equals(lastFailure))
            {
                errors.onError(failure);
                lastFailure = failure.toString();
            }
        }
        catch (final OutOfMemoryError ignore)
        {
            // The failure has been recorded, so health checks still report it.
        }
    }

    @Override
    public boolean onTimer(final long nowNs)
    {
        if (!lifecycle.phase().isClosing())
        {
            reportCallbackNotices();
            update(nowNs);
        }
        timerState = publishState();
        states.update(timerState);
        if (!hasFailedSinceTimer)
        {
            lastFailure = null;
        }
        hasFailedSinceTimer = false;
        return !reported.isEmpty() || !reportedNotices.isEmpty() || !isReceiving;
    }

    @Override
    public void onPhase(final Phase phase)
    {
        if (phase == Phase.CLOSED)
        {
            states.clear();
        }
        else
        {
            states.update(publishState());
        }
    }

    /** Returns true if the node was <code>RUNNING</code> at the latest timer. Only the conductor may call this. */
    boolean wasRunning()
    {
        return timerState == Hearsay.State.RUNNING;
    }

    /** Returns the current state after publishing it, so that no probe reports an older state than the API has. */
    Hearsay.State publishState()
    {
        engine.checkStopped();
        final Hearsay.State state = switch (lifecycle.phase())
        {
            case CREATED -> Hearsay.State.CREATED;
            // The engine may not have attached the client yet, which is not a problem.
            case STARTING -> client.isStarted() ? Hearsay.State.SYNCING : Hearsay.State.CREATED;
            case SYNCING, RUNNING -> stateWhileStarted();
            default -> lifecycle.failure() == null ? Hearsay.State.CLOSED : Hearsay.State.FAILED;
        };
        if (state != Hearsay.State.CREATED)
        {
            engine.field(EngineField.NODE_STATE, NodeState.valueOf(state.name()).ordinal());
        }
        return state;
    }

    private Hearsay.State stateWhileStarted()
    {
        if (!problems().isEmpty())
        {
            return Hearsay.State.DEGRADED;
        }
        return isSynced.getAsBoolean() ? Hearsay.State.RUNNING : Hearsay.State.SYNCING;
    }

    private void reportCallbackNotices()
    {
        final List<String> notices = mailboxes.notices();
        for (final String notice : notices)
        {
            if (!reportedNotices.contains(notice) && !reported.contains(notice))
            {
                errors.onError(new Warning(Warning.Code.SLOW_LISTENER, "A callback is delayed: " + notice +
                    ". The node stays ready while this delays nothing else. Take a thread dump to find the cause."));
            }
        }
        reportedNotices = notices;
    }

    private void update(final long nowNs)
    {
        isPollFailing = hasFailedSinceTimer;
        // The client has its own report of a lost connection, which names the cause.
        final long cycleCount = engine.owned() != null || client.isConnected() ?
            engine.counter(CounterDescriptor.DUTY_CYCLES) : nowNs;
        isEngineStuck = !engineProgress.isAlive(cycleCount, nowNs);
        isReceiving = !isPollFailing && !isEngineStuck && !mailboxes.pool.isSaturated();

        final List<String> callbackProblems = mailboxes.problems();
        final List<String> problems = deliveryProblems(callbackProblems);
        engine.counter(CounterDescriptor.DELIVERY_PROBLEMS, problems.size());
        engine.counter(CounterDescriptor.DELIVERY_GAPS, gaps.count());
        final List<String> overrun = gaps.overrunTopics();
        engine.counter(CounterDescriptor.OVERRUN_TOPIC, overrun.isEmpty() ? 0 : TopicName.of(overrun.get(0)).number());
        if (problems.equals(reported))
        {
            return;
        }

        for (final String problem : problems)
        {
            if (!reported.contains(problem))
            {
                final Warning.Code code;
                if (callbackProblems.contains(problem))
                {
                    code = Warning.Code.CALLBACK_STALLED;
                }
                else if (problem.equals(ENGINE_STUCK))
                {
                    code = Warning.Code.ENGINE_STUCK;
                }
                else
                {
                    code = Warning.Code.DELIVERY_IMPAIRED;
                }
                errors.onError(new Warning(code, "Delivery is impaired: " + problem + "."));
            }
        }
        reported = problems;
    }

    /** Returns true if messages reach the listeners that are not blocked, and are not long delayed. */
    boolean isReceiving()
    {
        return isReceiving && mailboxes.excess() < 0 && client.isConnected() && !client.isRecovering();
    }

    Health health()
    {
        engine.checkStopped();
        if (lifecycle.phase().isClosing())
        {
            if (lifecycle.failure() == null)
            {
                return HealthReport.of("the node is closed");
            }
            return HealthReport.of(client.isStarted() ? "the engine has stopped" : "the node has failed to start");
        }
        return client.isStarted() ?
            new HealthReport(problems(), notices()) : HealthReport.of("the node has not been started");
    }

    private List<String> notices()
    {
        final List<String> notices = new ArrayList<>(client.notices());
        gaps.overrunTopics().forEach(topic -> notices.add(HealthLine.overrunNotice(topic)));
        notices.addAll(featureNotices.get());
        return List.copyOf(notices);
    }

    private List<String> problems()
    {
        final List<String> problems = deliveryProblems(mailboxes.problems());
        problems.addAll(HealthLine.engineProblems(engine::counter, client::journalError));
        if (problems.isEmpty() && !client.isConnected())
        {
            problems.add("the client is not attached to the engine");
        }
        if (problems.isEmpty() && client.isRecovering())
        {
            problems.add("the client has reattached, and its tables are not in sync yet");
        }

        return problems.isEmpty() ? problems : problems.stream().distinct().toList();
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

        return problems;
    }
}
