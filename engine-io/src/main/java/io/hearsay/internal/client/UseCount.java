package io.hearsay.internal.client;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A lock-free reference count for shared memory. The memory stays mapped until {@link #close()} has been called and no
 * thread is using the memory.
 * <p>
 * The count changes for every published message, so atomic instructions are avoided where possible. Up to
 * {@value #SLOTS} threads each have a private counter, called a slot. Any further threads share an atomic counter.
 * <p>
 * To acquire a reference, a thread increments its slot and then checks the closed flag. No full memory fence separates
 * these steps, so the closing thread may see the increment slightly late. The closing thread therefore waits for
 * {@link #GRACE_NS} between setting the flag and reading the slots.
 */
final class UseCount
{
    private static final int SLOTS = 16;
    // Per-thread counters are 32 longs (four cache lines) apart to avoid false sharing.
    private static final int SLOT_LENGTH = 32;
    private static final long GRACE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final VarHandle LONGS = MethodHandles.arrayElementVarHandle(long[].class);

    /**
     * The per-thread reference counts. Each thread owns a slot of three values. The first is the thread's ID, or 0 if
     * the slot is unused. The second is the reference count that the thread itself updates. The third is decremented
     * whenever another thread releases a reference on the owner's behalf.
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

    /**
     * Increments the reference count, so that the guarded resource is not freed while in use. Returns false if this
     * object is already closed, in which case the caller must not call {@link #exit()}.
     */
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
            // The fence keeps the compiler from moving the read of isClosed before the increment of the reference
            // count. The fence emits no instruction on x86.
            VarHandle.acquireFence();
        }
        if (!isClosed)
        {
            return true;
        }

        exit();
        return false;
    }

    /**
     * Decrements the reference count that keeps the memory from being freed. Must be called by the thread that acquired
     * the reference.
     */
    void exit()
    {
        exit(Thread.currentThread().getId());
    }

    /**
     * Releases a reference to the shared memory on behalf of the thread that acquired the reference. Any thread may
     * call this method.
     */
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
            // Each thread's reference count is the sum of two counters. The thread itself updates the first counter.
            // Other threads decrement the second counter when they release a reference on its behalf. Reading the
            // counters one after the other is safe: after close() they only decrease, so a stale value cannot cause the
            // memory to be freed too early.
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
