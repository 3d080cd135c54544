package io.hearsay.internal.node;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;

/**
 * Runs the nodes of a {@link WarmUp} on the thread that creates them, and hides the application's system properties
 * from them.
 */
final class WarmUpHost implements Host
{
    private final Thread thread = Thread.currentThread();
    private final List<Entry> services = new ArrayList<>();
    private volatile long skippedNs;

    private static final class Entry
    {
        private final Service service;

        /** Is false while the service is running further up the stack, and after it has terminated. */
        private boolean isRunnable = true;

        Entry(final Service service)
        {
            this.service = service;
        }

        int run()
        {
            isRunnable = false;
            final int work = service.doWork();
            isRunnable = work != TERMINATED;
            if (work == 0)
            {
                service.idleNs(); // A thread computes its deadline before every sleep.
            }

            return Math.abs(work);
        }
    }

    /** Advances both clocks, so that the nodes' timers become due without a wait. */
    void skip(final long durationNs)
    {
        skippedNs += durationNs;
    }

    @Override
    public long nanoTime()
    {
        return Host.super.nanoTime() + skippedNs;
    }

    @Override
    public long time()
    {
        return Host.super.time() + TimeUnit.NANOSECONDS.toMillis(skippedNs);
    }

    @Override
    public String property(final String key)
    {
        return null;
    }

    @Override
    public Thread start(final Service service)
    {
        if (Thread.currentThread() != thread)
        {
            return Host.super.start(service);
        }

        services.add(new Entry(service));
        return null;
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
