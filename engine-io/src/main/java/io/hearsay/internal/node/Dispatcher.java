package io.hearsay.internal.node;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.host.Host;
import io.hearsay.internal.shm.HeartbeatMonitor;
import org.agrona.ErrorHandler;

/**
 * Runs callbacks on one thread in submission order, and replaces that thread if a callback blocks.
 * <p>
 * A listener whose callback is blocked is called <em>stalled</em>. The replacement thread sets aside further calls to
 * that listener in a backlog. When the blocked callback finishes, the backlog moves to the front of the queue. Each
 * listener is therefore called in order and never concurrently with itself.
 * <p>
 * The queue is unbounded, so callers must limit its memory use by checking {@link #queuedLength()} and
 * {@link Listener#isBacklogFull()}. Thread-safe. The lock is never held during a callback.
 */
final class Dispatcher
{
    static final long STALL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The threshold for reporting that callbacks are lagging. It is the time that a callback has waited in the queue,
     * measured in calls to {@link #checkProgress}.
     */
    static final int LAG_CHECKS = 100;

    /**
     * The divisor for the queue space that is guaranteed to each blocked listener. All blocked listeners share
     * <code>backlogCapacity</code> bytes for their waiting callbacks. Each listener may always use
     * <code>backlogCapacity / 64</code> bytes, even if the shared space is full.
     */
    private static final int GUARANTEED_BACKLOG_DIVISOR = 64;

    /** The estimated heap usage of one queued callback in bytes, excluding the message payload. */
    static final int CALL_OVERHEAD = 128;

    private final String threadName;
    private final WorkerHost workers;
    private final long backlogCapacity;
    private final ErrorHandler onCallbackError;
    private final ArrayDeque<Call> queue = new ArrayDeque<>();
    private final List<Listener> stalled = new ArrayList<>();
    private final HeartbeatMonitor progress = new HeartbeatMonitor(STALL_TIMEOUT_NS, 0, 0);
    /** The only worker that takes callbacks from the queue. The worker is started on demand. */
    private CallWorker active;
    private long callCount;
    private volatile long queuedLength;
    private volatile long totalBacklogLength;
    private int checkCount;
    private boolean isClosed;

    private record Call(Listener listener, int length, int queuedAtCheck, Runnable callback)
    {
    }

    /** A registered application listener, with the backlog of calls that accumulate while the listener is blocked. */
    final class Listener implements Mailbox
    {
        private final String description;
        private final ArrayDeque<Call> backlog = new ArrayDeque<>(0);
        private volatile long backlogLength;
        private volatile boolean isStalled;

        private Listener(final String description)
        {
            this.description = description;
        }

        @Override
        public void submit(final int length, final Runnable callback)
        {
            add(this, CALL_OVERHEAD + length, callback);
        }

        boolean isStalled()
        {
            return isStalled;
        }

        @Override
        public boolean isBacklogFull()
        {
            return Dispatcher.isBacklogFull(backlogLength, totalBacklogLength, backlogCapacity);
        }
    }

    private final class CallWorker extends Workers.Worker
    {
        /** The listener that this worker is currently calling, or null. Access requires the dispatcher's lock. */
        private Listener running;
        private volatile boolean isRetired;

        @Override
        int doWork()
        {
            int count = 0;
            for (Call call = next(this, true); call != null; call = next(this, ++count < TASK_LIMIT))
            {
                invoke(call.callback);
                Thread.interrupted();
            }

            return count == 0 && isRetired ? Host.TERMINATED : count;
        }
    }

    Dispatcher(
        final String threadName,
        final WorkerHost workers,
        final long backlogCapacity,
        final ErrorHandler onCallbackError)
    {
        this.threadName = threadName;
        this.workers = workers;
        this.backlogCapacity = backlogCapacity;
        this.onCallbackError = onCallbackError;
    }

    static boolean isBacklogFull(final long length, final long totalLength, final long capacity)
    {
        return totalLength >= capacity && length > capacity / GUARANTEED_BACKLOG_DIVISOR;
    }

    Listener newListener(final String description)
    {
        return new Listener(description);
    }

    /**
     * Returns the estimated size in bytes of the queued callbacks, excluding callbacks that are waiting for a blocked
     * listener.
     */
    long queuedLength()
    {
        return queuedLength;
    }

    synchronized List<String> stalledListeners()
    {
        return stalled.isEmpty() ? List.of() : stalled.stream().map(listener -> listener.description).toList();
    }

    /**
     * Returns true if the oldest queued callback has waited too long. The wait is measured by counting the periodic
     * calls to {@link #checkProgress}. Unlike elapsed time, that count does not grow while the whole process is paused.
     */
    synchronized boolean isLagging()
    {
        return !queue.isEmpty() && checkCount - queue.element().queuedAtCheck >= LAG_CHECKS;
    }

    /** Returns true if no callback is waiting, not even for a blocked listener. */
    synchronized boolean isEmpty()
    {
        return queue.isEmpty() && totalBacklogLength == 0;
    }

    /** Returns true if no callback is queued or running, ignoring listeners that are known to be blocked. */
    synchronized boolean isIdle()
    {
        return queue.isEmpty() && (active == null || active.running == null);
    }

    /**
     * Hands the queue over to a new thread if the current callback has run for longer than {@link #STALL_TIMEOUT_NS}. A
     * pause of the whole process, such as a garbage collection, does not count toward that timeout.
     */
    synchronized void checkProgress(final long nowNs)
    {
        checkCount++;
        if (!progress.isAlive(callCount, nowNs) && active != null && active.running != null)
        {
            active.running.isStalled = true;
            stalled.add(active.running);
            active.isRetired = true;
            active = null;
        }
        flush();
    }

    /** Discards all queued callbacks. Each worker thread ends when its current callback returns. */
    synchronized void close()
    {
        isClosed = true;
        queue.clear();
        stalled.forEach(listener -> listener.backlog.clear());
        if (active != null)
        {
            active.isRetired = true;
            active.signal();
        }
    }

    /**
     * Wakes the callback thread if callbacks are queued. Calling this method once per batch of callbacks avoids a
     * context switch for each callback.
     */
    void flush()
    {
        if (queuedLength > 0)
        {
            final CallWorker worker = activeWorker();
            if (worker != null)
            {
                worker.signal();
            }
        }
    }

    private synchronized void add(final Listener listener, final int length, final Runnable callback)
    {
        if (!isClosed)
        {
            queue.add(new Call(listener, length, checkCount, callback));
            queuedLength += length;
        }
    }

    private synchronized CallWorker activeWorker()
    {
        if (active == null && !isClosed)
        {
            final CallWorker worker = new CallWorker();
            workers.start(threadName, worker);
            active = worker;
        }

        return active;
    }

    /**
     * Records that the worker's previous callback has returned. Returns the next callback for the worker to run, or
     * null if there is none.
     */
    private synchronized Call next(final CallWorker worker, final boolean wantsMore)
    {
        if (worker.running != null && worker.running.isStalled)
        {
            resume(worker.running);
        }
        worker.running = null;

        while (wantsMore && !worker.isRetired && !queue.isEmpty())
        {
            final Call call = queue.remove();
            queuedLength -= call.length;
            if (!call.listener.isStalled)
            {
                worker.running = call.listener;
                callCount++;
                return call;
            }
            call.listener.backlog.add(call);
            call.listener.backlogLength += call.length;
            totalBacklogLength += call.length;
        }

        return null;
    }

    private void resume(final Listener listener)
    {
        while (!listener.backlog.isEmpty())
        {
            queue.addFirst(listener.backlog.removeLast());
        }
        queuedLength += listener.backlogLength;
        totalBacklogLength -= listener.backlogLength;
        listener.backlogLength = 0;
        listener.isStalled = false;
        stalled.remove(listener);
        if (active != null)
        {
            active.signal();
        }
    }

    /** Runs a callback on the calling thread, and reports anything that it throws. */
    void invoke(final Runnable callback)
    {
        try
        {
            callback.run();
        }
        catch (final Throwable ex)
        {
            try
            {
                onCallbackError.onError(ex);
            }
            catch (final Throwable ignore)
            {
                // A callback threw an exception, and the attempt to report it also failed, for example because the heap
                // is exhausted. Ignore the reporting failure so that the remaining callbacks still run.
            }
        }
    }
}
