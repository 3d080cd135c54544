package io.hearsay.internal.core.env;

import java.util.function.IntSupplier;

/**
 * One entry of the {@link TimerTable}. A timer is disarmed just before its handler runs, so the handler must arm it for
 * everything that remains to be done. Arming only ever moves a timer forward to an earlier time, and every handler
 * tolerates being run early. Independent causes can therefore share a timer, and none has to be canceled.
 */
public final class Timer
{
    private static final IntSupplier NO_HANDLER = () -> 0;

    final boolean isDataPath;
    private final CycleClock clock;
    private final TimerTable table;
    private final long bit;
    private IntSupplier handler = NO_HANDLER;
    private Runnable poller;

    /** The time from which a duty cycle runs the handler. Every timer is due in the first cycle. */
    private long dueNs;

    /** The time at which a sleeping agent must wake up for this timer. It is never before {@link #dueNs}. */
    private long deadlineNs;

    Timer(final CycleClock clock, final TimerTable table, final TimerId id)
    {
        isDataPath = id.isDataPath();
        bit = 1L << id.ordinal();
        this.table = table;
        this.clock = clock;
    }

    /** Sets the function that runs when the timer is due and returns its work count. Returns this timer. */
    public Timer handler(final IntSupplier function)
    {
        handler = function;
        return this;
    }

    /**
     * Sets a function that arms the timer for input whose source cannot do so, such as another thread. It is called in
     * every duty cycle, or once per millisecond for housekeeping, and before every sleep, so it must be cheap. Returns
     * this timer.
     */
    public Timer poller(final Runnable function)
    {
        poller = function;
        table.onPollerAdded(bit, isDataPath);
        return this;
    }

    /** Stops running the handler and the poller. */
    public void stop()
    {
        handler = NO_HANDLER;
        poller = null;
    }

    /** Runs the handler no later than the given time. */
    public void arm(final long timeNs)
    {
        dueNs = Math.min(dueNs, timeNs);
        table.onArmed(bit, timeNs);
        deadlineNs = Math.min(deadlineNs, timeNs);
    }

    /**
     * Runs the handler after a delay, but does not wake a sleeping agent for it. Housekeeping is also deferred for up
     * to 100 ms while the agent wakes only for single cycles.
     */
    public void armDeferrable(final long delayNs)
    {
        dueNs = Math.min(dueNs, clock.nowNs() + delayNs);
        table.onArmed(bit, dueNs);
    }

    /** Runs the handler as soon as possible, because its component has input. */
    public void wake()
    {
        arm(0);
    }

    /**
     * Runs the handler in the next duty cycle, and within a millisecond. This suits an operation that waits for a
     * condition such as an open window or space in the log.
     */
    public void retry()
    {
        armDeferrable(0);
        arm(clock.retryNs());
    }

    /** Returns true if a time has been reached. Otherwise arms the timer for that time. */
    public boolean await(final long timeNs)
    {
        final boolean isReached = clock.nowNs() >= timeNs;
        arm(isReached ? CycleClock.NEVER : timeNs);
        return isReached;
    }

    /** Returns the time from which a duty cycle runs the handler. */
    public long dueNs()
    {
        return dueNs;
    }

    long deadlineNs()
    {
        return deadlineNs;
    }

    void poll()
    {
        if (poller != null)
        {
            poller.run();
        }
    }

    int fire()
    {
        dueNs = CycleClock.NEVER;
        deadlineNs = CycleClock.NEVER;
        return handler.getAsInt();
    }
}
