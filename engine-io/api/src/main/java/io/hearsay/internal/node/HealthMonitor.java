package io.hearsay.internal.node;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.hearsay.Health;
import io.hearsay.Hearsay;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.Conditions;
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

/**
 * Derives a node's health and state from the conditions of the node and its engine, raises the conditions of delivery,
 * and publishes the state of an engine's owner in the engine's file. The {@code Conductor} updates the monitor, and any
 * thread may query it.
 */
final class HealthMonitor implements Component
{
    private static final long ENGINE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

    private final NodeClient client;

    private final NodeEngine engine;
    private final Mailboxes mailboxes;
    private final CallbackPool completions;
    private final Conditions conditions;
    private final HeartbeatMonitor engineProgress;
    private final Lifecycle lifecycle;
    private final GapListeners gaps;
    private final StateListeners states;
    private final BooleanSupplier isSynced;
    private boolean hasFailedSinceTimer;
    private Hearsay.State timerState;
    private volatile boolean isReceiving = true;

    HealthMonitor(
        final NodeClient client,
        final NodeEngine engine,
        final Callbacks callbacks,
        final long nowNs,
        final Lifecycle lifecycle,
        final GapListeners gaps,
        final StateListeners states,
        final BooleanSupplier isSynced)
    {
        this.client = client;
        this.engine = engine;
        mailboxes = callbacks.mailboxes;
        completions = callbacks.completions;
        conditions = callbacks.conditions;
        engineProgress = new HeartbeatMonitor(ENGINE_TIMEOUT_NS, 0, nowNs);
        this.lifecycle = lifecycle;
        this.gaps = gaps;
        this.states = states;
        this.isSynced = isSynced;
    }

    /** Records an exception from a component. */
    void onFailure(final Throwable failure)
    {
        hasFailedSinceTimer = true;
        try
        {
            conditions.onError(failure);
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
            update(nowNs);
        }
        timerState = publishState();
        states.update(timerState);
        hasFailedSinceTimer = false;
        return Condition.hasProblem(conditions.rows()) || !isReceiving;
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
        checkAttachment();
        if (Condition.hasProblem(conditions.rows()) || Condition.hasProblem(engine.conditions()))
        {
            return Hearsay.State.DEGRADED;
        }
        return isSynced.getAsBoolean() ? Hearsay.State.RUNNING : Hearsay.State.SYNCING;
    }

    private void update(final long nowNs)
    {
        // The client has its own report of a lost connection, which names the cause.
        final long cycleCount = engine.owned() != null || client.connection().isConnected() ?
            engine.counter(CounterDescriptor.DUTY_CYCLES) : nowNs;
        final boolean isEngineStuck = !engineProgress.isAlive(cycleCount, nowNs);
        isReceiving = !hasFailedSinceTimer && !isEngineStuck && !mailboxes.pool.isSaturated();

        final List<Warning> stalled = mailboxes.describeDelayed(true);
        conditions.replace(Warning.Code.CALLBACK_STALLED, stalled);
        conditions.replace(Warning.Code.CALLBACK_DELAYED, mailboxes.describeDelayed(false));
        final int count = stalled.size() +
            set(Warning.Code.STAGES_BLOCKED, completions.isSaturated(),
            "Delivery is impaired: blocked stages of futures occupy all threads, so no future can complete.") +
            set(Warning.Code.ENGINE_STUCK, isEngineStuck, "Delivery is impaired: the engine's duty cycle is stuck.") +
            set(Warning.Code.POLLING_FAILED, hasFailedSinceTimer,
            "Delivery is impaired: polling the engine is failing.");
        engine.counter(CounterDescriptor.DELIVERY_PROBLEMS, count);
        engine.counter(CounterDescriptor.DELIVERY_GAPS, gaps.count());
    }

    /** Runs for every query, because a state that trails the connection would hide why an operation has failed. */
    private synchronized void checkAttachment()
    {
        final boolean isConnected = client.connection().isConnected();
        set(Warning.Code.NOT_ATTACHED, !isConnected || client.tables().isRecovering(), isConnected ?
            "The client has reattached, and its tables are not in sync yet." :
            "The client is not attached to the engine.");
    }

    /** Raises or clears a condition, and returns 1 if it holds. */
    private int set(final Warning.Code code, final boolean holds, final String text)
    {
        if (!holds)
        {
            conditions.clear(code);
            return 0;
        }
        conditions.raise(new Warning(code, text));
        return 1;
    }

    /** Returns true if messages reach the listeners that are not blocked, and are not long delayed. */
    boolean isReceiving()
    {
        return isReceiving && mailboxes.excess() < 0 && client.connection().isConnected() &&
            !client.tables().isRecovering();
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
        if (!client.isStarted())
        {
            return HealthReport.of("the node has not been started");
        }
        checkAttachment();
        return HealthReport.of(Condition.merge(engine.conditions(), conditions.rows()));
    }
}
