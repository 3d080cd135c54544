package io.hearsay.internal.node.callback;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.lifecycle.Component;
import io.hearsay.internal.node.lifecycle.Lifecycle;
import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;
import org.agrona.ErrorHandler;

/** Owns the threads that run a node's application code, and ends them when the node closes. */
public final class Callbacks implements Component
{
    private static final int PARALLELISM = 4;
    private static final long NEVER = Long.MAX_VALUE;

    public final CallbackPool listeners;
    /** Completes futures on one thread while no stage blocks, so that they usually complete in order. */
    public final CallbackPool completions;
    public final Reporter errors;
    public final Conditions conditions;
    public final Mailboxes mailboxes;
    public final DirectCallbacks direct;
    public final Registrations registrations;
    private final Host host;
    private final Lifecycle lifecycle;
    /** The time within the completing phase at which all futures were complete. */
    private volatile long futuresDoneNs = NEVER;

    /**
     * Creates the pools without starting a thread.
     *
     * @param handler the application's error handler, or null to log errors.
     * @param budget  the bytes that all mailboxes may hold.
     */
    public Callbacks(
        final Host host,
        final Lifecycle lifecycle,
        final ErrorHandler handler,
        final long budget,
        final BooleanSupplier isEngineThread,
        final Runnable wakeConductor,
        final Consumer<List<Condition>> publisher)
    {
        this.host = host;
        this.lifecycle = lifecycle;
        listeners = new CallbackPool("hearsay-callbacks", PARALLELISM, host, isEngineThread, wakeConductor);
        completions = new CallbackPool("hearsay-futures", 1, host, isEngineThread, wakeConductor);
        errors = new Reporter(handler, host, listeners);
        conditions = new Conditions(errors, host, host, publisher);
        mailboxes = new Mailboxes(listeners, budget, errors::onCallbackError);
        direct = new DirectCallbacks(host, listeners, conditions, wakeConductor);
        registrations = new Registrations(host, mailboxes, direct, completions, wakeConductor);
    }

    public boolean isCurrentThread()
    {
        return listeners.isCurrentThread() || completions.isCurrentThread();
    }

    /** Returns true once a closing node has completed its futures. Thread-safe. */
    public boolean areFuturesDone()
    {
        return futuresDoneNs != NEVER || lifecycle.phase() == Phase.CLOSED;
    }

    /** Advances the clock by which mailboxes measure their delay. */
    public void advanceClock(final long nowNs)
    {
        mailboxes.advanceClock(nowNs);
        errors.mailboxes.advanceClock(nowNs);
    }

    /** Discards all calls, as if the process had died. */
    public void abort()
    {
        mailboxes.close();
        errors.mailboxes.close();
    }

    @Override
    public int doWork(final long nowNs)
    {
        direct.resume(nowNs);
        listeners.doWork(nowNs);
        completions.doWork(nowNs);
        return 0;
    }

    @Override
    public boolean onTimer(final long nowNs)
    {
        mailboxes.onTimer();
        conditions.onTimer();
        errors.onTimer();
        listeners.shrink(nowNs);
        completions.shrink(nowNs);
        doWork(nowNs);
        return !mailboxes.isIdle() || !errors.mailboxes.isIdle();
    }

    @Override
    public long idleNs(final long nowNs)
    {
        return hasWaitingTasks() ? Math.min(CallbackPool.CHECK_INTERVAL_NS, direct.idleNs()) : direct.idleNs();
    }

    @Override
    public void onPhase(final Phase phase)
    {
        if (phase == Phase.COMPLETING)
        {
            registrations.close((future, failure) -> completions.submit(() -> future.completeExceptionally(failure)));
        }
        else if (phase == Phase.CLOSED)
        {
            mailboxes.close();
            completions.close();
        }
    }

    @Override
    public boolean drain(final Phase phase)
    {
        if (phase != Phase.COMPLETING)
        {
            return true;
        }
        if (futuresDoneNs == NEVER && completions.isIdleOrBlocked())
        {
            futuresDoneNs = lifecycle.elapsedNs();
        }
        return futuresDoneNs != NEVER && (isIdle() || lifecycle.elapsedNs() - futuresDoneNs >= Lifecycle.GRACE_NS);
    }

    private boolean isIdle()
    {
        return mailboxes.isIdle() && completions.isIdle();
    }

    /** Lets a closed node report its last errors, and then interrupts its threads. Returns true once all have ended. */
    public boolean terminate()
    {
        if (!errors.mailboxes.isClosed())
        {
            advanceClock(host.nanoTime());
            doWork(host.nanoTime());
            if ((!errors.mailboxes.isIdle() || hasWaitingTasks()) && lifecycle.elapsedNs() < Lifecycle.GRACE_NS)
            {
                return false;
            }
            errors.mailboxes.close();
        }
        listeners.close();
        return listeners.interruptAll() & completions.interruptAll();
    }

    private boolean hasWaitingTasks()
    {
        return listeners.waitingCount() + completions.waitingCount() > 0;
    }
}
