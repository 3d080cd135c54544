package io.hearsay.internal.core.node;

import java.util.Arrays;

/**
 * The named timers of a node, as in the QUIC implementation quinn. A component arms its timer when it receives input or
 * when its state changes. A duty cycle runs only the timers that are due, and an idle agent sleeps until the earliest
 * deadline. There are few timers, so a linear scan is faster than a priority queue or a timing wheel.
 */
public final class TimerTable
{
    private final CycleClock clock;
    private final Timer[] timers = new Timer[TimerId.values().length];

    /** The index of the timer whose handler is running or has thrown an exception, or -1. */
    private int running = -1;

    public TimerTable(final CycleClock clock)
    {
        this.clock = clock;
        Arrays.setAll(timers, (index) -> new Timer(clock));
    }

    public Timer get(final TimerId id)
    {
        return timers[id.ordinal()];
    }

    /** Runs the timers that are due in an inclusive range, and returns their work count. */
    public int run(final TimerId first, final TimerId last)
    {
        // A handler that has thrown an exception may not have armed its timer.
        retryRunning();

        int work = 0;
        for (int i = first.ordinal(); i <= last.ordinal(); i++)
        {
            timers[i].poll();
            if (clock.nowNs() >= timers[i].dueNs())
            {
                running = i;
                work += timers[i].fire();
            }
        }
        running = -1;
        return work;
    }

    /** Runs the current handler again in the next duty cycle, because it could not finish. */
    public void retryRunning()
    {
        if (running >= 0)
        {
            timers[running].retry();
        }
    }

    /** Makes all timers due, after a rare event on which many of them depend. */
    public void wakeAll()
    {
        for (final Timer timer : timers)
        {
            timer.wake();
        }
    }

    /** Polls for input, and returns the time until which the agent may sleep. */
    public long pollDeadlineNs()
    {
        retryRunning();

        long deadlineNs = CycleClock.NEVER;
        for (final Timer timer : timers)
        {
            timer.poll();
            deadlineNs = Math.min(deadlineNs, timer.deadlineNs());
        }
        return deadlineNs;
    }
}
