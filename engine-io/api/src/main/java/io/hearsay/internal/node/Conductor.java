package io.hearsay.internal.node;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.host.DirectCall;
import io.hearsay.internal.host.HeapExhaustion;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.launch.EmbeddedEngine;
import io.hearsay.internal.node.callback.Callbacks;
import io.hearsay.internal.node.lifecycle.Component;
import io.hearsay.internal.node.lifecycle.Lifecycle;
import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;
import org.agrona.ErrorHandler;

/**
 * Runs the {@link Component}s of a node in a duty cycle, and advances its {@link Lifecycle}. Application code cannot
 * block this work, because the background thread never runs a callback and never takes a lock that is held during a
 * callback. The {@link ConductorLoop} lets the engine's threads stand in for this thread while the node is running.
 */
final class Conductor implements ConductorLoop.Work
{
    private static final long TIMER_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** The interval of the timers while no component has anything to watch. */
    private static final long QUIET_TIMER_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_WAIT_STEP_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int POLLS_PER_WAIT = 8;

    private final Host host;
    private final Lifecycle lifecycle;
    private final NodeClient client;
    private final Callbacks callbacks;
    private final ErrorHandler failures;
    private final Component[] components;
    /** The latest closing phase of which all components have been notified, or null. */
    private Phase begunPhase;
    private long timerDeadlineNs;
    private long polledNs;
    /** Is true if the timers had nothing to watch when they last ran, and there has been no work since. */
    private boolean isQuiet;
    private long signalCount;
    private Runnable onAbort;
    private volatile Thread thread;
    private volatile boolean isTerminated;

    Conductor(
        final Host host,
        final Lifecycle lifecycle,
        final NodeClient client,
        final Callbacks callbacks,
        final ErrorHandler failures,
        final Component[] components)
    {
        this.host = host;
        this.lifecycle = lifecycle;
        this.client = client;
        this.callbacks = callbacks;
        this.failures = failures;
        this.components = components;
        timerDeadlineNs = host.nanoTime();
    }

    /**
     * Starts the duty cycle.
     *
     * @param owned the node's own engine, or null if the node is attached.
     * @param abort releases the node if its simulated process is killed.
     */
    void start(final EmbeddedEngine owned, final Runnable abort)
    {
        final ConductorLoop loop = new ConductorLoop(client, host, this);
        if (owned != null)
        {
            client.attachment().wakeUpHandler(loop::onEngineEvent);
            owned.ownerTimer(loop::onTick);
        }
        onAbort = abort;
        thread = host.start(loop);
    }

    @Override
    public void abort()
    {
        isTerminated = true;
        onAbort.run();
    }

    @Override
    public void supervise(final Runnable loop)
    {
        while (!isTerminated)
        {
            try
            {
                loop.run();
            }
            catch (final OutOfMemoryError ex) // The loop can also fail between two cycles, while it prepares to sleep.
            {
                onOutOfMemory(ex);
            }
        }
    }

    /** Runs the last phase on the calling thread, for a node whose duty cycle has never started. */
    void terminate()
    {
        final String directCall = DirectCall.swap(null); // This brief wait does not depend on a running engine.
        try
        {
            await(() -> doWork() == Host.TERMINATED);
        }
        finally
        {
            DirectCall.swap(directCall);
        }
    }

    /** A callback cannot wait for all threads to end, so it waits only until the node's futures are complete. */
    void awaitTermination()
    {
        await(callbacks.isCurrentThread() ?
            callbacks::areFuturesDone : () -> isTerminated && (thread == null || !thread.isAlive()));
    }

    /** Waits in steps, so that a pause of the whole process uses up only one step. */
    private void await(final BooleanSupplier condition)
    {
        final Wait wait = new Wait(host, null, null);
        long remainingNs = lifecycle.maxCloseNs();
        while (remainingNs > 0 && !wait.awaitUninterruptibly(condition, MAX_WAIT_STEP_NS))
        {
            remainingNs -= MAX_WAIT_STEP_NS;
        }
    }

    /** Returns true if all components have finished the initial sync. Thread-safe. */
    boolean isReady()
    {
        for (final Component component : components)
        {
            if (!component.isReady())
            {
                return false;
            }
        }
        return true;
    }

    @Override
    public int optionalEvents()
    {
        int events = 0;
        for (final Component component : components)
        {
            events |= component.awaitedEvents();
        }
        return events;
    }

    @Override
    public long idleNs()
    {
        if (lifecycle.phase().isClosing())
        {
            // Nothing signals the end of a phase, so it is polled at a growing interval.
            return Math.min(Signal.POLL_INTERVAL_NS, lifecycle.elapsedNs() / POLLS_PER_WAIT);
        }

        final long slackNs = isQuiet && signalCount == client.attachment().signal().prepare() ?
            QUIET_TIMER_INTERVAL_NS - TIMER_INTERVAL_NS : 0;
        long idleNs = Math.min(QUIET_TIMER_INTERVAL_NS, timerDeadlineNs + slackNs - polledNs);
        for (final Component component : components)
        {
            idleNs = Math.min(idleNs, component.idleNs(polledNs));
        }
        final long remainingNs = polledNs + idleNs - host.nanoTime();
        return Math.min(remainingNs, Math.min(client.requests().idleNs(), client.attachment().idleNs()));
    }

    @Override
    public int doWork()
    {
        try
        {
            final Phase phase = lifecycle.phase();
            if (isTerminated)
            {
                return Host.TERMINATED;
            }
            return phase.isClosing() ? continueClosing(phase) : cycle();
        }
        catch (final OutOfMemoryError ex)
        {
            onOutOfMemory(ex);
            return 1;
        }
    }

    @Override
    public int pollEvents()
    {
        try
        {
            final int work = allowsStandIn() ? poll(host.nanoTime()) : UNFINISHED;
            return work < Inbox.POLL_LIMIT ? work : UNFINISHED;
        }
        catch (final OutOfMemoryError ex)
        {
            lifecycle.fail(ex, Phase.FLUSHING);
            return UNFINISHED;
        }
    }

    @Override
    public int pollTimers()
    {
        try
        {
            return allowsStandIn() ? cycle() : UNFINISHED;
        }
        catch (final OutOfMemoryError ex)
        {
            lifecycle.fail(ex, Phase.FLUSHING);
            return UNFINISHED;
        }
    }

    private boolean allowsStandIn()
    {
        return lifecycle.phase() == Phase.RUNNING && client.attachment().isPollingCurrentConnection();
    }

    /** The node fails, because a message or a notification may have been lost. */
    private void onOutOfMemory(final OutOfMemoryError error)
    {
        lifecycle.fail(error, Phase.FLUSHING);
        HeapExhaustion.awaitRecovery(error);
    }

    private int continueClosing(final Phase phase)
    {
        lifecycle.tick();
        if (phase != begunPhase)
        {
            for (final Component component : components)
            {
                component.onPhase(phase);
            }
            begunPhase = phase;
        }
        if (phase == Phase.CLOSED)
        {
            isTerminated = callbacks.terminate() || lifecycle.isPhaseExpired();
            return isTerminated ? Host.TERMINATED : 0;
        }

        final int work = cycle();
        boolean isDrained = true;
        for (final Component component : components)
        {
            isDrained &= component.drain(phase);
        }
        return (isDrained || lifecycle.isPhaseExpired()) && lifecycle.advanceFrom(phase) ? work + 1 : work;
    }

    private int cycle()
    {
        final long nowNs = host.nanoTime();
        final int work = poll(nowNs);
        try
        {
            client.attachment().doWork();
            final boolean hasSynced =
                lifecycle.phase() == Phase.SYNCING && isReady() && lifecycle.advanceFrom(Phase.SYNCING);
            if (hasSynced || nowNs - timerDeadlineNs >= 0)
            {
                runTimers(nowNs);
            }
        }
        catch (final Throwable ex)
        {
            failures.onError(ex);
        }
        isQuiet &= work == 0;
        return work;
    }

    /** A component that keeps failing does not stop the others. */
    private int poll(final long nowNs)
    {
        polledNs = nowNs;
        callbacks.advanceClock(nowNs);
        int work = 0;
        for (final Component component : components)
        {
            try
            {
                work += component.doWork(nowNs);
            }
            catch (final OutOfMemoryError ex)
            {
                throw ex;
            }
            catch (final Throwable ex)
            {
                failures.onError(ex);
            }
        }
        return work;
    }

    private void runTimers(final long nowNs)
    {
        timerDeadlineNs = nowNs + TIMER_INTERVAL_NS;
        final long previousCount = signalCount;
        signalCount = client.attachment().signal().prepare();
        // After recent events, the next one would have to end a long sleep, which costs more than the timer.
        boolean isWatching = lifecycle.phase() != Phase.RUNNING || signalCount != previousCount;
        for (final Component component : components)
        {
            isWatching |= component.onTimer(nowNs);
        }
        isQuiet = !isWatching;
    }
}
