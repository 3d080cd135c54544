package io.hearsay;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Delays the release of memory until its last user has left, after a close by any thread. No locks.
 * <p>
 * Each offer pays for this, so a thread that enters often owns one of {@value #SLOTS} slots, counts in it with plain
 * stores, and then checks whether the memory is closed. Such a store may become visible some nanoseconds after that
 * check, so the close waits {@link #GRACE_NS} before it trusts the slots. All other uses are counted atomically.
 */
final class UseCount
{
    private static final int SLOTS = 16;
    private static final int SLOT_LENGTH = 32; // longs: two pairs of cache lines
    private static final long GRACE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final VarHandle LONGS = MethodHandles.arrayElementVarHandle(long[].class);

    /** For each slot: its thread's id, or 0; that thread's uses; and, negative, those that other threads ended. */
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

    /** Begin to use the memory. False if it is closed; then do not call {@link #exit()}. */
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
            // No instruction on x86, but it keeps the compiler from reading isClosed first.
            VarHandle.acquireFence();
        }
        if (!isClosed)
        {
            return true;
        }

        exit();
        return false;
    }

    /** End a use that this thread began. */
    void exit()
    {
        exit(Thread.currentThread().getId());
    }

    /** End a use in any thread, by the id of the thread that began it. */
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

    /** Admit no more uses. Idempotent. */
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
            // No use begins any longer, so both numbers only fall, and their sum is 0 only after the last exit.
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
