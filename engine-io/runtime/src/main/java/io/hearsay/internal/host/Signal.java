package io.hearsay.internal.host;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;

/** An {@link EventSource} within one process. It takes no lock and does not allocate. Thread-safe. */
public final class Signal implements EventSource
{
    /** The interval at which a thread checks its condition if no event can wake it. */
    public static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Further threads poll. */
    private static final int MAX_WAITERS = 32;

    private final Host host;
    private final AtomicLong count = new AtomicLong();
    private final AtomicReferenceArray<Thread> waiters = new AtomicReferenceArray<>(MAX_WAITERS);

    /** The number of slots that have ever been used. */
    private final AtomicInteger slotLimit = new AtomicInteger();

    public Signal(final Host host)
    {
        this.host = host;
    }

    @Override
    public long prepare()
    {
        return count.get();
    }

    /** Wakes all waiting threads, and invalidates all tokens. */
    public void signal()
    {
        signalExcept(null);
    }

    /** Works like {@link #signal()}, but does not wake a thread whose work the caller does. Returns the new token. */
    public long signalExcept(final Thread excluded)
    {
        final long token = count.incrementAndGet();
        for (int slot = slotLimit.get() - 1; slot >= 0; slot--)
        {
            final Thread waiter = waiters.get(slot);
            if (waiter != null && waiter != excluded && waiters.compareAndSet(slot, waiter, null))
            {
                LockSupport.unpark(waiter);
            }
        }
        host.wake();
        return token;
    }

    @Override
    public void await(final long token, final long timeoutNs)
    {
        final Thread thread = Thread.currentThread();
        int slot = 0;
        while (slot < MAX_WAITERS && !waiters.compareAndSet(slot, null, thread))
        {
            slot++;
        }
        if (slot == MAX_WAITERS)
        {
            LockSupport.parkNanos(this, Math.min(timeoutNs, POLL_INTERVAL_NS));
            return;
        }

        if (slot >= slotLimit.get())
        {
            slotLimit.accumulateAndGet(slot + 1, Math::max);
        }
        if (count.get() == token)
        {
            LockSupport.parkNanos(this, timeoutNs);
        }
        waiters.compareAndSet(slot, thread, null);
    }
}
