package io.hearsay.internal.client.connection;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.shm.HeartbeatMonitor;
import org.agrona.ErrorHandler;

/**
 * Watches the claims that the application holds on one connection, because an open claim blocks all later messages. The
 * space of a claim is reused only once its thread can no longer write it. Thread-safe.
 */
final class OpenClaims
{
    private static final long UNLISTED = -1;
    private static final long IDLE = 0;

    private final Publication publication;
    private final long timeoutNs;
    private final ErrorHandler errorHandler;
    /** The slots that have been used since the latest check. They are linked, so that adding one does not allocate. */
    private final AtomicReference<Slot> listed = new AtomicReference<>();

    /** The successive claims of one {@link RingClaim}. */
    final class Slot
    {
        /** The position of the open claim, {@link #IDLE} or {@link #UNLISTED}. It publishes the other fields. */
        private final AtomicLong state = new AtomicLong(UNLISTED);
        private final HeartbeatMonitor age = new HeartbeatMonitor(timeoutNs, IDLE, 0);
        private Thread thread;
        private int index;
        private Slot next;

        boolean belongsTo(final OpenClaims claims)
        {
            return claims == OpenClaims.this;
        }

        /** Takes over a claimed record, and the calling thread's reference to the connection. */
        void open(final int recordIndex, final long position)
        {
            thread = Thread.currentThread();
            index = recordIndex;
            if (state.getAndSet(position) == UNLISTED)
            {
                add(this);
            }
        }

        boolean isOpen()
        {
            return state.get() > IDLE;
        }

        void requireOwner()
        {
            if (thread != Thread.currentThread())
            {
                throw new IllegalStateException("Thread " + thread.getName() + " has opened this claim, and only " +
                    "that thread may commit, abort or reuse it. Give each thread its own MessageClaim.");
            }
        }

        boolean commit(final int length)
        {
            state.lazySet(IDLE);
            return publication.commit(index, length);
        }

        void abort()
        {
            state.lazySet(IDLE);
            publication.abort(index, thread.threadId());
        }

        /** Aborts an open claim, unless another thread may still write it. */
        void prepareReuse()
        {
            if (thread.isAlive())
            {
                requireOwner();
            }
            abandon(state.get(), "its MessageClaim was reused");
        }

        private void abandon(final long position, final String cause)
        {
            final Thread owner = thread;
            final int recordIndex = index;
            if (position > IDLE && state.compareAndSet(position, IDLE))
            {
                publication.abort(recordIndex, owner.threadId());
                report("Aborted the open claim of thread " + owner.getName() + ", because " + cause);
            }
        }
    }

    OpenClaims(final Publication publication, final long timeoutNs, final ErrorHandler errorHandler)
    {
        this.publication = publication;
        this.timeoutNs = timeoutNs;
        this.errorHandler = errorHandler;
    }

    Slot newSlot()
    {
        return new Slot();
    }

    private void add(final Slot slot)
    {
        do
        {
            slot.next = listed.get();
        }
        while (!listed.compareAndSet(slot.next, slot));
    }

    /** Aborts the claims of threads that have ended. Returns a thread whose claim has timed out, or null. */
    Thread check(final long nowNs)
    {
        for (Slot slot = findOrphan(); slot != null; slot = findOrphan())
        {
            final long position = slot.state.get();
            if (!slot.thread.isAlive())
            {
                slot.abandon(position, "that thread has ended");
            }
        }
        return sweep(nowNs);
    }

    private synchronized Slot findOrphan()
    {
        Slot slot = listed.get();
        while (slot != null && !(slot.isOpen() && !slot.thread.isAlive()))
        {
            slot = slot.next;
        }
        return slot;
    }

    private synchronized Thread sweep(final long nowNs)
    {
        Thread overdue = null;
        for (Slot rest = listed.getAndSet(null); rest != null;)
        {
            final Slot slot = rest;
            rest = slot.next;
            slot.next = null;
            final long position = slot.state.compareAndExchange(IDLE, UNLISTED);
            if (position != IDLE)
            {
                add(slot);
                if (!slot.age.isAlive(position, nowNs))
                {
                    overdue = slot.thread;
                }
            }
        }
        return overdue;
    }

    /** Returns true if a claim was open at the latest check, or has been opened since. */
    synchronized boolean hasOpen()
    {
        return listed.get() != null;
    }

    void reportTimeout(final Thread thread)
    {
        report("Closed the client, because thread " + thread.getName() + " has kept a claim open for " +
            TimeUnit.NANOSECONDS.toMillis(timeoutNs) + " ms, which blocked all later messages");
    }

    private void report(final String event)
    {
        ErrorLogger.report(errorHandler, new Warning(Warning.Code.CLAIM_ABANDONED,
            event + ". Call abort() if the code between tryClaim and commit throws an exception."));
    }
}
