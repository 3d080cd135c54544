package io.hearsay.internal.node;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

import io.hearsay.internal.host.Host;

/**
 * Runs the nodes of a {@link WarmUp} on the thread that creates them, and hides the application's system properties
 * from them.
 */
final class WarmUpHost implements Host
{
    private final Thread thread = Thread.currentThread();
    private final List<Service> services = new ArrayList<>();

    private static final class Service
    {
        private final IntSupplier cycle;
        private final LongSupplier idleNs;

        /** Is false while the service is running further up the stack, and after it has terminated. */
        private boolean isRunnable = true;

        Service(final IntSupplier cycle, final LongSupplier idleNs)
        {
            this.cycle = cycle;
            this.idleNs = idleNs;
        }

        int run()
        {
            isRunnable = false;
            final int work = cycle.getAsInt();
            isRunnable = work != TERMINATED;
            if (work == 0)
            {
                idleNs.getAsLong(); // A thread computes its deadline before every sleep.
            }

            return Math.abs(work);
        }
    }

    @Override
    public String property(final String key)
    {
        return null;
    }

    @Override
    public boolean tryRun(final IntSupplier cycle, final Runnable abort)
    {
        return tryRun(cycle, () -> 0, abort);
    }

    @Override
    public boolean tryRun(final IntSupplier cycle, final LongSupplier idleNs, final Runnable abort)
    {
        return Thread.currentThread() == thread && services.add(new Service(cycle, idleNs));
    }

    /** Runs each service once, and parks only if none has work. */
    @Override
    public void pause(final long durationNs)
    {
        int work = 0;
        for (int i = 0; Thread.currentThread() == thread && i < services.size(); i++)
        {
            work += services.get(i).isRunnable ? services.get(i).run() : 0;
        }
        if (work == 0)
        {
            Host.super.pause(durationNs);
        }
    }
}
