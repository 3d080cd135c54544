package io.hearsay;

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
     * The per-thread reference counters. Each thread's slot holds three values: the ID of the owning thread (0 if
     * unused), the owner's reference count, and a correction to that count. The correction is decremented when another
     * thread releases one of the owner's references.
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
            // Sum the slot's two counters to get the number of references still held. The first counter is updated by
            // the thread that owns the slot. The second is decremented when another thread releases a reference. The
            // two reads need not be atomic: after close(), the counters only decrease, so a stale value can only make
            // the sum too high.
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
