package io.hearsay.internal.client.connection;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A lock-free reference count for shared memory. The memory stays mapped until {@link #close()} has been called and no
 * thread is using the memory. The thread that closes it or releases the last reference frees it, and no thread waits.
 * <p>
 * The count changes for every published message, so it is divided into stripes, which threads rarely share. A reference
 * is released on the stripe on which it was acquired, so no stripe is ever negative.
 * <p>
 * Every access to the stripes and to the closed flag is volatile, so the Java memory model puts them in one total order
 * that agrees with each thread's program order. Two properties follow:
 * <ul>
 * <li>The memory is not freed while it is in use. A successful {@link #enter()} increments its stripe and then finds
 * the flag clear, so the increment precedes the setting of the flag. A thread reads the stripes only after it has found
 * the flag set, so it sees that stripe above zero until the reference has been released.</li>
 * <li>The memory is freed. Every decrement, and the setting of the flag, is followed by a check in the same thread. The
 * check after the last of these writes finds the flag set and all stripes at zero.</li>
 * </ul>
 */
public final class UseCount
{
    private static final int STRIPES = 16;

    /** The stripes are 16 longs (two cache lines) apart to avoid false sharing. */
    private static final int STRIDE = 16;

    private final AtomicLongArray counts = new AtomicLongArray((STRIPES + 1) * STRIDE);
    private final AtomicBoolean isFreed = new AtomicBoolean();
    private final Runnable free;
    private volatile boolean isClosed;

    public UseCount(final Runnable free)
    {
        this.free = free;
    }

    /**
     * Increments the reference count, so that the guarded resource is not freed while in use. Returns false if this
     * object is already closed, in which case the caller must not call {@link #exit()}.
     */
    public boolean enter()
    {
        if (isClosed)
        {
            return false; // Otherwise, threads that keep trying could keep the count above zero forever.
        }

        counts.getAndIncrement(stripe(Thread.currentThread().threadId()));
        if (!isClosed)
        {
            return true;
        }

        exit();
        return false;
    }

    /** Releases a reference that the calling thread has acquired. */
    public void exit()
    {
        exit(Thread.currentThread().threadId());
    }

    /** Releases a reference on behalf of the thread that acquired it. Any thread may call this method. */
    void exit(final long enteringThreadId)
    {
        counts.getAndDecrement(stripe(enteringThreadId));
        if (isClosed)
        {
            freeIfUnused();
        }
    }

    /** Rejects new references, and frees the memory once all references are released. Repeated calls have no effect. */
    public void close()
    {
        isClosed = true;
        freeIfUnused();
    }

    boolean isClosed()
    {
        return isClosed;
    }

    private static int stripe(final long threadId)
    {
        return (((int)threadId & STRIPES - 1) + 1) * STRIDE;
    }

    private void freeIfUnused()
    {
        for (int i = 0; i < STRIPES; i++)
        {
            if (counts.get(stripe(i)) != 0)
            {
                return;
            }
        }
        if (isFreed.compareAndSet(false, true))
        {
            free.run();
        }
    }
}
