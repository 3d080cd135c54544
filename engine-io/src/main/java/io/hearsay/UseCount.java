package io.hearsay;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A reference count that keeps shared memory mapped until it has been closed and no thread is using it. Entering and
 * exiting are lock-free.
 * <p>
 * Every offer updates the count, so atomic instructions are avoided where possible. A thread that owns one of the
 * {@value #SLOTS} slots increments its slot with a release store and then checks the closed flag. That store can become
 * visible shortly after the check, so a close waits for {@link #GRACE_NS} before reading the slots. Threads without a
 * slot use a shared atomic counter.
 */
final class UseCount
{
    private static final int SLOTS = 16;
    private static final int SLOT_LENGTH = 32; // Each slot spans 32 longs, or four cache lines, to avoid false sharing.
    private static final long GRACE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final VarHandle LONGS = MethodHandles.arrayElementVarHandle(long[].class);

    /**
     * Each slot contains the owning thread's ID or 0, that thread's reference count, and the negated number of its
     * references that other threads have released.
     */
    private final long[] slots = new long[(SLOTS + 1) * SLOT_LENGTH];
    private final AtomicInteger shared = new AtomicInteger();
    private final AtomicBoolean isFreed = new AtomicBoolean();
    private final Runnable free;
    private volatile boolean isClosed;
    private volatile boolean isGraceOver;

    UseCount(final Runnable free)
    {
        this.free = free;
    }

    /** Acquires a reference. Returns false after a close, in which case the caller must not call {@link #exit()}. */
    boolean enter()
    {
        final long id = Thread.currentThread().getId();
        final int slot = slot(id);
        if (slots[slot] != id && !tryAcquireSlot(slot, id))
        {
            shared.getAndIncrement();
        }
        else
        {
            LONGS.setRelease(slots, slot + 1, slots[slot + 1] + 1);
            // The fence emits no instruction on x86, but keeps the compiler from reading isClosed before the store.
            VarHandle.acquireFence();
        }
        if (!isClosed)
        {
            return true;
        }

        exit();
        return false;
    }

    /** Releases a reference that the calling thread acquired. */
    void exit()
    {
        exit(Thread.currentThread().getId());
    }

    /** Releases a reference that the given thread acquired. Any thread may call this method. */
    void exit(final long enteringThreadId)
    {
        final int slot = slot(enteringThreadId);
        if (slots[slot] != enteringThreadId)
        {
            shared.decrementAndGet();
        }
        else if (enteringThreadId == Thread.currentThread().getId())
        {
            LONGS.setRelease(slots, slot + 1, slots[slot + 1] - 1);
        }
        else
        {
            LONGS.getAndAdd(slots, slot + 2, -1L);
        }

        if (isClosed)
        {
            freeIfUnused();
        }
    }

    /** Rejects new references, and frees the memory once all references are released. Repeated calls have no effect. */
    void close()
    {
        synchronized (isFreed)
        {
            if (isClosed)
            {
                return;
            }
            isClosed = true;
        }

        final long deadlineNs = System.nanoTime() + GRACE_NS;
        for (long leftNs = GRACE_NS; leftNs > 0; leftNs = deadlineNs - System.nanoTime())
        {
            LockSupport.parkNanos(leftNs);
        }

        isGraceOver = true;
        freeIfUnused();
    }

    boolean isClosed()
    {
        return isClosed;
    }

    private static int slot(final long threadId)
    {
        return ((int)threadId & SLOTS - 1) * SLOT_LENGTH + SLOT_LENGTH / 2;
    }

    private boolean tryAcquireSlot(final int slot, final long id)
    {
        return slots[slot] == 0 && LONGS.compareAndSet(slots, slot, 0L, id);
    }

    private void freeIfUnused()
    {
        VarHandle.fullFence();
        if (!isGraceOver || shared.get() != 0)
        {
            return;
        }

        for (int i = 0; i < SLOTS; i++)
        {
            // After a close, both counts can only decrease, so their sum is 0 only when all references are released.
            if ((long)LONGS.getVolatile(slots, slot(i) + 1) + (long)LONGS.getVolatile(slots, slot(i) + 2) != 0)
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
