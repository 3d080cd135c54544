package io.hearsay.internal.node.callback;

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
 * Runs the calls of direct mailboxes on the engine thread, where the mailboxes take turns. The pool runs the calls if
 * the node has no running engine of its own. The conductor never runs them, so it can still report a blocked callback
 * and enforce timeouts. Thread-safe.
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
    private static final long REPORT_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final Queue<Mailbox> turns = new ConcurrentLinkedQueue<>();
    /** The time of each slow mailbox's latest report. Only the engine thread uses this map. */
    private final Map<Mailbox, Long> reportedNs = new WeakHashMap<>();
    private final Host host;
    private final CallbackPool pool;
    private final ErrorHandler errors;
    private volatile Runnable wakeEngine;

    DirectCallbacks(final Host host, final CallbackPool pool, final ErrorHandler errors)
    {
        this.host = host;
        this.pool = pool;
        this.errors = errors;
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
        int count = 0;
        for (long nowNs = startNs; count < CALLS_PER_CYCLE && nowNs - startNs < CYCLE_NS && hasTasks(); count++)
        {
            final Mailbox mailbox = turns.remove();
            final long callNs = nowNs;
            mailbox.runDirectTurn();
            nowNs = host.nanoTime();
            if (nowNs - callNs >= SLOW_NS)
            {
                reportSlow(mailbox, nowNs - callNs, nowNs);
            }
        }
        if (pool.waitingCount() > 0)
        {
            pool.flush();
        }
        return count;
    }

    private void reportSlow(final Mailbox mailbox, final long durationNs, final long nowNs)
    {
        final Long previousNs = reportedNs.get(mailbox);
        if (previousNs == null || nowNs - previousNs >= REPORT_INTERVAL_NS)
        {
            reportedNs.put(mailbox, nowNs);
            errors.onError(new Warning(Warning.Code.SLOW_LISTENER,
                "The engine thread spent " + TimeUnit.NANOSECONDS.toMillis(durationNs) + " ms in " + mailbox +
                ", and could not send or receive. Speed it up, or register it without Hearsay.directExecutor()."));
        }
    }
}
