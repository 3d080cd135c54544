package io.hearsay.internal.node;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Runs the calls to listeners that have their own executors, under the same rules as the {@link Dispatcher}: the calls
 * that wait for a working listener count toward back pressure, and those that wait for a stalled listener form a
 * bounded backlog. So do the calls to a listener that has been {@linkplain #isolateSlowest() isolated}.
 * <p>
 * An executor is application code, so it is invoked only from the dispatcher's thread. Thread-safe.
 */
final class ExecutorMailboxes
{
    private final Dispatcher dispatcher;
    private final long backlogCapacity;
    private final int stallChecks;

    /** The mailboxes that have a queued or running call. Each has one task submitted or about to be submitted. */
    private final Set<ExecutorMailbox> busy = new LinkedHashSet<>();
    private volatile long queuedLength;
    private long backlogLength;
    private volatile int checkCount;
    private boolean isClosed;

    private record Call(int length, int queuedAtCheck, Runnable callback)
    {
    }

    private final class ExecutorMailbox implements Mailbox
    {
        private final String description;
        private final Executor executor;
        private final Dispatcher.Listener launcher;
        private final Queue<Call> calls = new ArrayDeque<>(0);
        private long length;
        private int checksWithoutProgress;
        private boolean isStalled;
        private boolean isIsolated;
        private boolean needsRetry;
        private boolean isUnsubscribed;

        ExecutorMailbox(final String description, final Executor executor)
        {
            this.description = description;
            this.executor = executor;
            launcher = dispatcher.newListener("the executor of " + description);
        }

        @Override
        public void submit(final int payloadLength, final Runnable callback)
        {
            synchronized (ExecutorMailboxes.this)
            {
                if (isUnsubscribed || isClosed)
                {
                    launcher.submit(payloadLength, callback);
                    return;
                }
                calls.add(new Call(Dispatcher.CALL_OVERHEAD + payloadLength, checkCount, callback));
                account(Dispatcher.CALL_OVERHEAD + payloadLength);
                if (busy.add(this))
                {
                    launcher.submit(0, () -> launch(true));
                }
            }
        }

        @Override
        public boolean isBacklogFull()
        {
            synchronized (ExecutorMailboxes.this)
            {
                return hasBacklog() && Dispatcher.isBacklogFull(length, backlogLength, backlogCapacity);
            }
        }

        /** Moves the remaining calls to the dispatcher, because the application may shut the executor down next. */
        @Override
        public void onUnsubscribed()
        {
            synchronized (ExecutorMailboxes.this)
            {
                isUnsubscribed = true;
                calls.forEach(call -> launcher.submit(call.length, call.callback));
                calls.clear();
                account(-length);
                busy.remove(this);
            }
        }

        private void launch(final boolean reportsFailure)
        {
            try
            {
                executor.execute(this::drain);
            }
            catch (final RuntimeException | Error ex)
            {
                synchronized (ExecutorMailboxes.this)
                {
                    needsRetry = true;
                    if (reportsFailure && !isUnsubscribed)
                    {
                        throw ex;
                    }
                }
            }
        }

        /** Runs calls until the next progress check, so that listeners that share the executor do not seem stalled. */
        private void drain()
        {
            final int startCheck = checkCount;
            for (int i = 0; i < Workers.Worker.TASK_LIMIT && checkCount == startCheck; i++)
            {
                final Call call = next();
                if (call == null)
                {
                    return;
                }
                dispatcher.invoke(call.callback);
            }
            launcher.submit(0, () -> launch(true));
            dispatcher.flush();
        }

        private Call next()
        {
            synchronized (ExecutorMailboxes.this)
            {
                checksWithoutProgress = 0;
                setState(false, isIsolated && !calls.isEmpty());
                final Call call = calls.poll();
                if (call == null)
                {
                    busy.remove(this);
                }
                else
                {
                    account(-call.length);
                }
                return call;
            }
        }

        private void checkProgress()
        {
            setState(isStalled || ++checksWithoutProgress > stallChecks, isIsolated);
            if (needsRetry)
            {
                needsRetry = false;
                launcher.submit(0, () -> launch(false));
            }
        }

        private boolean hasBacklog()
        {
            return isStalled || isIsolated;
        }

        private void setState(final boolean stalled, final boolean isolated)
        {
            if (stalled != isStalled || isolated != isIsolated)
            {
                final long moved = length;
                account(-moved);
                isStalled = stalled;
                isIsolated = isolated;
                account(moved);
            }
        }

        private void account(final long change)
        {
            length += change;
            if (hasBacklog())
            {
                backlogLength += change;
            }
            else
            {
                queuedLength += change;
            }
        }
    }

    /**
     * Creates an empty set of mailboxes.
     *
     * @param checkIntervalNs the interval between the calls to {@link #checkProgress()}. Counting these calls instead
     *     of reading a clock keeps a pause of the whole process from being mistaken for a stall.
     */
    ExecutorMailboxes(final Dispatcher dispatcher, final long backlogCapacity, final long checkIntervalNs)
    {
        this.dispatcher = dispatcher;
        this.backlogCapacity = backlogCapacity;
        stallChecks = (int)(Dispatcher.STALL_TIMEOUT_NS / checkIntervalNs);
    }

    Mailbox newMailbox(final String description, final Executor executor)
    {
        return new ExecutorMailbox(description, executor);
    }

    /** Returns the estimated size in bytes of the calls that wait for listeners without a backlog. */
    long queuedLength()
    {
        return queuedLength;
    }

    /** Detects stalled listeners, and offers rejected tasks to their executors again. */
    synchronized void checkProgress()
    {
        checkCount++;
        busy.forEach(ExecutorMailbox::checkProgress);
    }

    /** Stops the listener with the longest queue from applying back pressure, until it has caught up. */
    synchronized void isolateSlowest()
    {
        busy.stream().filter(mailbox -> !mailbox.hasBacklog()).max(Comparator.comparingLong(mailbox -> mailbox.length))
            .ifPresent(mailbox -> mailbox.setState(false, true));
    }

    /** Returns true if a call has waited too long for a listener that is slow, but not stalled. */
    synchronized boolean isLagging()
    {
        return !busy.isEmpty() && busy.stream().anyMatch(mailbox -> !mailbox.isStalled && !mailbox.calls.isEmpty() &&
            checkCount - mailbox.calls.element().queuedAtCheck >= Dispatcher.LAG_CHECKS);
    }

    synchronized List<String> stalledListeners()
    {
        return busy.stream().filter(mailbox -> mailbox.isStalled).map(mailbox -> mailbox.description).toList();
    }

    /** Returns true if no call is waiting, not even for a stalled listener. */
    synchronized boolean isEmpty()
    {
        return queuedLength == 0 && backlogLength == 0;
    }

    /** Returns true if no call is queued or running, ignoring stalled listeners. */
    synchronized boolean isIdle()
    {
        return busy.stream().allMatch(mailbox -> mailbox.isStalled);
    }

    /** Discards all queued calls. */
    synchronized void close()
    {
        isClosed = true;
        busy.forEach(mailbox -> mailbox.calls.clear());
    }
}
