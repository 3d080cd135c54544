package io.hearsay.internal.node.callback;

import java.util.Arrays;
import java.util.Map;
import java.util.Queue;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.engine.EngineTasks;
import io.hearsay.internal.host.Host;
import org.agrona.ErrorHandler;

/**
 * Runs the calls of direct mailboxes on the engine thread in round-robin order. The pool runs the calls if
 * the node does not own a running engine. The conductor never runs them, so it can still report a blocked callback
 * and enforce timeouts. Thread-safe.
 * <p>
 * A call cannot wait for capacity, so a mailbox's turn is held while the output of its previous call is backed up.
 */
public final class DirectCallbacks implements EngineTasks
{
    /** The executor by which the application selects a direct mailbox. */
    public static final Executor EXECUTOR = Runnable::run;

    private static final int CALLS_PER_CYCLE = 256;
    /** The cost of application code is unknown, so a count alone cannot bound the cycle. */
    private static final long CYCLE_NS = TimeUnit.MICROSECONDS.toNanos(200);
    /** Is longer than class loading and most garbage collections, for which a callback is not to blame. */
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Calls of this duration are slow if they take up half of a window. */
    private static final long LONG_CALL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long HOLD_POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Queue<Mailbox> turns = new ConcurrentLinkedQueue<>();
    /** The time of each mailbox's long calls in the current window. Only the engine thread uses this map. */
    private final Map<Mailbox, Long> spentNs = new WeakHashMap<>();
    private final Queue<HeldTurn> held = new ConcurrentLinkedQueue<>();
    private final Runnable wakeConductor;
    private final Host host;
    private final CallbackPool pool;
    private final ErrorHandler errors;
    private volatile Runnable wakeEngine;
    private volatile Mailbox running;
    /** Is published by the write to {@link #running}. */
    private Thread engineThread;
    private long windowStartNs;

    private record HeldTurn(Mailbox mailbox, long startNs)
    {
    }

    DirectCallbacks(final Host host, final CallbackPool pool, final ErrorHandler errors, final Runnable wakeConductor)
    {
        this.host = host;
        this.pool = pool;
        this.errors = errors;
        this.wakeConductor = wakeConductor;
        windowStartNs = host.nanoTime();
    }

    /** Leaves all further turns to an engine that calls {@link #runTasks()}. */
    public void onEngineStarted(final Runnable wake)
    {
        wakeEngine = wake;
    }

    /** Moves the turns to the pool. The caller must repeat this call, because it can miss a concurrent turn. */
    public void onEngineStopped()
    {
        wakeEngine = null;
        for (Mailbox mailbox = turns.poll(); mailbox != null; mailbox = turns.poll())
        {
            pool.submit(mailbox::runDirectTurn);
        }
    }

    void submit(final Mailbox mailbox, final boolean mayBlock)
    {
        final Runnable wake = wakeEngine;
        if (wake == null || mayBlock)
        {
            pool.submit(mailbox::runDirectTurn);
        }
        else
        {
            turns.add(mailbox);
            wake.run();
        }
    }

    void hold(final Mailbox mailbox)
    {
        held.add(new HeldTurn(mailbox, host.nanoTime()));
        wakeConductor.run();
    }

    /** Submits the held turns that need not wait any longer. Only the conductor may call this method. */
    void resume(final long nowNs)
    {
        if (!held.isEmpty())
        {
            held.removeIf(turn -> turn.mailbox.tryResume(nowNs - turn.startNs));
        }
    }

    /** Returns the time until {@link #resume} must be called. */
    long idleNs()
    {
        return held.isEmpty() ? Long.MAX_VALUE : HOLD_POLL_NS;
    }

    /** Returns the mailbox whose call is blocking the engine thread, or null. */
    public Mailbox blocker()
    {
        final Mailbox mailbox = running;
        return mailbox != null && mailbox.stalledNs() >= SLOW_NS ? mailbox : null;
    }

    /** Returns true if the {@link #blocker()} has called {@link System#exit}, and will therefore never return. */
    public boolean isExiting()
    {
        return Arrays.stream(engineThread.getStackTrace()).anyMatch(
            frame -> Runtime.class.getName().equals(frame.getClassName()) && "exit".equals(frame.getMethodName()));
    }

    @Override
    public boolean hasTasks()
    {
        return !turns.isEmpty();
    }

    @Override
    public int runTasks()
    {
        if (turns.isEmpty())
        {
            return 0;
        }

        final long startNs = host.nanoTime();
        engineThread = Thread.currentThread();
        int count = 0;
        for (long nowNs = startNs; count < CALLS_PER_CYCLE && nowNs - startNs < CYCLE_NS; count++)
        {
            final Mailbox mailbox = turns.poll();
            if (mailbox == null)
            {
                break;
            }

            final long callNs = nowNs;
            running = mailbox;
            mailbox.runDirectTurn();
            nowNs = host.nanoTime();
            if (nowNs - callNs >= LONG_CALL_NS && !mailbox.isInternal())
            {
                onLongCall(mailbox, nowNs - callNs, nowNs);
            }
        }
        running = null;
        if (pool.waitingCount() > 0)
        {
            pool.flush();
        }
        return count;
    }

    private void onLongCall(final Mailbox mailbox, final long durationNs, final long nowNs)
    {
        if (nowNs - windowStartNs >= WINDOW_NS)
        {
            windowStartNs = nowNs - durationNs;
            spentNs.clear();
        }

        final long totalNs = spentNs.merge(mailbox, durationNs, Long::sum);
        if (durationNs >= SLOW_NS || totalNs >= WINDOW_NS / 2)
        {
            reportSlow(mailbox, totalNs);
        }
    }

    private void reportSlow(final Mailbox mailbox, final long durationNs)
    {
        errors.onError(new Warning(Warning.Code.SLOW_LISTENER,
            "The engine thread spent " + TimeUnit.NANOSECONDS.toMillis(durationNs) + " ms in " + mailbox +
            ", and could not send or receive. Speed it up, or register it without Hearsay.directExecutor().")
            .about("direct " + mailbox));
    }
}
