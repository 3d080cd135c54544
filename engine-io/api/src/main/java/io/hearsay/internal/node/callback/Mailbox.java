package io.hearsay.internal.node.callback;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

import io.hearsay.internal.host.DirectCall;
import io.hearsay.internal.node.callback.CallQueue.Call;
import org.agrona.CloseHelper;

/**
 * Runs the calls to one listener in order and one at a time, on the shared pool, the listener's executor or the engine
 * thread. The queue itself is unbounded, so its user must observe {@link #load()}. Thread-safe. The lock is never
 * held during a call.
 */
public final class Mailbox
{
    /** Identifies what reports a listener that is slow. */
    private enum Reporter
    {
        NODE, OWNER, NONE
    }

    /** The estimated heap usage of one queued call in bytes, excluding its payload. */
    public static final int CALL_OVERHEAD = 128;

    private static final int CALLS_PER_TURN = 256;

    /** A listener loses its priority after this many turns in a row whose calls took longer than this on average. */
    private static final int MAX_SLOW_TURNS = 3;
    private static final long QUICK_CALL_NS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final long NEVER = Long.MAX_VALUE;
    private static final long BLOCKED_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LAG_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long SAMPLE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final double SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final Mailboxes owner;
    private final String description;
    private final Executor executor;

    /** Is null unless the calls run on the engine thread, in which case there is no executor. */
    private final DirectCallbacks direct;

    /** The flows to which the latest direct call has written. Only the thread that has the turn uses this map. */
    private final Map<Object, LongPredicate> outputs;

    /** The time at which a call of any mailbox last returned on the executor, or null for the shared pool. */
    private final AtomicLong executorNs;
    private final CallQueue calls = new CallQueue();
    private final Runnable poolTurn = () -> beginTurn(true);
    private volatile long queuedLength;
    private Call running;
    private Turn turn = Turn.NONE;
    private boolean isActive;
    private boolean isRejected;
    private boolean isEnded;
    private volatile Reporter reporter = Reporter.NODE;
    private volatile BooleanSupplier harmsOthers = () -> false;
    private Suspension suspension = Suspension.NONE;

    /** The time at which a {@linkplain #sleep sleep} ends. */
    private long wakeNs = NEVER;

    /** The listener is not to blame for the time that its calls have waited before this time. */
    private long lagStartNs;
    private long processedLength;
    private long progressNs;
    private long maxLatencyNs;

    /** Is positive if the listener has been quick while the pool was congested. */
    private volatile int quickCredit;
    private long sampleNs;
    private long sampleLength;

    /** The bytes per second of the latest sample, or 0 if there has been none since the mailbox was empty. */
    private double sampledRate;

    /** There is at most one turn at a time. */
    private enum Turn
    {
        NONE,

        /** This state lasts from the submission of a turn until a turn finds no call. */
        SCHEDULED,

        /** A direct turn is waiting, because the output of the previous call is backed up. */
        HELD
    }

    private enum Suspension
    {
        NONE,

        /** The running call has suspended itself, and has not returned yet. */
        REQUESTED,

        /** The turn has ended, but the call still counts as running. */
        PARKED
    }

    /** A call that may wait for a disk, and therefore never runs on the engine thread. */
    public interface BlockingCall extends Runnable
    {
    }

    Mailbox(
        final Mailboxes owner,
        final String description,
        final Executor executor,
        final AtomicLong executorNs,
        final DirectCallbacks direct)
    {
        this.direct = direct;
        outputs = direct == null ? Map.of() : new HashMap<>();
        this.owner = owner;
        this.description = description;
        this.executor = executor;
        this.executorNs = executorNs;
        lagStartNs = owner.clockNs();
    }

    /** Queues a call whose payload has a length in bytes. It may not start before the pool is flushed. */
    public void submit(final int length, final Runnable callback)
    {
        submit(length, callback, false);
    }

    /** Queues a call before all others. */
    public void submitFirst(final int length, final Runnable callback)
    {
        submit(length, callback, true);
    }

    private synchronized void submit(final int length, final Runnable callback, final boolean isFirst)
    {
        if (!isOpen())
        {
            refuse(callback);
            return;
        }

        final Call call = new Call(length, owner.clockNs(), callback);
        if (isFirst)
        {
            calls.addFirst(call);
        }
        else
        {
            calls.addLast(call);
        }
        onSubmitted();
    }

    /** Moves a run of calls, which must not be empty, to the end of the queue. */
    public synchronized void submitAll(final CallQueue run)
    {
        if (isOpen())
        {
            calls.takeAll(run);
            onSubmitted();
        }
        else
        {
            run.clear().forEach(this::refuse);
        }
    }

    private boolean isOpen()
    {
        return !isEnded && !owner.isClosed();
    }

    private void refuse(final Runnable callback)
    {
        if (isEnded)
        {
            owner.pool.submit(callback);
        }
        else
        {
            discard(callback);
        }
    }

    private void onSubmitted()
    {
        account();
        if (!isActive)
        {
            isActive = true;
            owner.onActive(this);
        }
        if (turn == Turn.NONE)
        {
            schedule();
        }
    }

    /** Makes the running call last until {@link #resume()}, without occupying a thread. */
    public synchronized void suspend()
    {
        suspension = Suspension.REQUESTED;
    }

    /** Makes the running call last at least the given time, without occupying a thread. */
    public synchronized void sleep(final long durationNs)
    {
        if (!isEnded)
        {
            suspend();
            wakeNs = owner.clockNs() + durationNs;
        }
    }

    /** Records that the node, and not the listener, has held the queued calls back until now. */
    public synchronized void restartLag()
    {
        lagStartNs = owner.clockNs();
    }

    /** Ends the suspended call. */
    public void resume()
    {
        if (endSuspension())
        {
            owner.pool.flush();
        }
    }

    /** Returns true if this has submitted a turn. */
    private synchronized boolean endSuspension()
    {
        final boolean wasParked = suspension == Suspension.PARKED;
        suspension = Suspension.NONE;
        wakeNs = NEVER;
        if (wasParked)
        {
            next(false);
        }
        return wasParked && turn != Turn.NONE;
    }

    public synchronized boolean isSuspended()
    {
        return suspension != Suspension.NONE;
    }

    /** Keeps this listener's {@link #problem()} out of the node's health, because its owner reports it. */
    public void excludeFromHealth()
    {
        reporter = Reporter.OWNER;
    }

    /** Marks the listener as Hearsay's own code, for whose delays no warning blames the application. */
    public void markInternal()
    {
        reporter = Reporter.NONE;
    }

    boolean isInternal()
    {
        return reporter == Reporter.NONE;
    }

    boolean affectsHealth()
    {
        return reporter == Reporter.NODE;
    }

    /** Sets the thread-safe condition under which a slow listener delays others or loses messages. */
    public void harmsOthersIf(final BooleanSupplier condition)
    {
        harmsOthers = condition;
    }

    /** Returns true if a {@link #problem()} makes the node unhealthy, and false if it is only a notice. */
    boolean isHarmful()
    {
        return direct != null || isWaitingForThread() || harmsOthers.getAsBoolean();
    }

    private synchronized boolean isWaitingForThread()
    {
        return running == null && direct == null && owner.isPoolSaturated();
    }

    /** Releases the resources of a call that will never run. */
    public static void discard(final Runnable callback)
    {
        if (callback instanceof AutoCloseable resource)
        {
            CloseHelper.quietClose(resource);
        }
    }

    /** Returns the bytes of the queued calls as a fraction of this mailbox's share. */
    public double load()
    {
        return (double)queuedLength / Math.max(1, owner.share());
    }

    /** Returns the bytes of the queued calls as a fraction of {@link Mailboxes#threshold()}. */
    public double pressure()
    {
        return (double)queuedLength / owner.threshold();
    }

    /** Returns the bytes of the queued calls, including their overhead. */
    public long queuedLength()
    {
        return queuedLength;
    }

    /**
     * Returns the longest time from the submission of a call to its return since this method was last called. That
     * includes the calls that have yet to return.
     */
    public synchronized long pollLatencyNs()
    {
        final long latencyNs = Math.max(maxLatencyNs, running == null ? delayNs() : latencyNs(running));
        maxLatencyNs = 0;
        return latencyNs;
    }

    private long latencyNs(final Call call)
    {
        return owner.clockNs() - call.submittedNs;
    }

    public boolean isFull()
    {
        return load() >= 1;
    }

    /** Returns the total bytes of the calls that have returned. */
    public synchronized long processedLength()
    {
        return processedLength;
    }

    /**
     * Returns the time for which the listener has had a call, but has not returned from any. It is not to blame for a
     * wait behind other listeners that do return, or for a shortage of CPU time that delays the shared pool.
     */
    public synchronized long stalledNs()
    {
        if (turn == Turn.NONE || awaitsOnlyCpuTime())
        {
            return 0;
        }
        return owner.clockNs() - (running != null || executor == null || isRejected ?
            progressNs : Math.max(progressNs, executorNs.get()));
    }

    private boolean awaitsOnlyCpuTime()
    {
        return running == null && executor == null && turn != Turn.HELD && !owner.isPoolSaturated();
    }

    /** Returns the time for which the oldest queued call has waited. */
    public synchronized long delayNs()
    {
        return calls.isEmpty() ? 0 : owner.clockNs() - calls.first().submittedNs;
    }

    /** Returns the estimated time until the queued calls will have returned. */
    public synchronized long backlogNs()
    {
        return calls.isEmpty() ? 0 : (long)(queuedLength * SECOND_NS / rate());
    }

    /** Returns the bytes per second that the listener processes, including the overhead of each call. */
    public synchronized double rate()
    {
        final Call current = running == null ? calls.first() : running;
        final int length = current == null ? CALL_OVERHEAD : current.length;
        final double rate = sampledRate > 0 ? sampledRate :
            (processedLength - sampleLength + length) * SECOND_NS / Math.max(1, owner.clockNs() - sampleNs);
        final long waitedNs;
        if (turn != Turn.NONE)
        {
            waitedNs = owner.clockNs() - (running == null ? sampleNs : progressNs);
        }
        else
        {
            waitedNs = 0;
        }
        final long returnedLength = running == null ? processedLength - sampleLength : 0;
        return waitedNs < SAMPLE_NS ? rate : Math.min(rate, (returnedLength + length) * SECOND_NS / waitedNs);
    }

    /** Replaces the newest queued call if it has a type, and returns false otherwise. */
    public synchronized <C extends Runnable> boolean replaceLast(final Class<C> type, final UnaryOperator<C> replacer)
    {
        final Call last = calls.last();
        if (last == null || !type.isInstance(last.callback))
        {
            return false;
        }

        last.callback = replacer.apply(type.cast(last.callback));
        return true;
    }

    /** Removes and returns the matching calls that have not started. */
    public synchronized List<Runnable> removeIf(final Predicate<Runnable> condition)
    {
        final List<Runnable> removed = calls.removeIf(condition);
        account();
        return removed;
    }

    /** Removes and returns the calls that have not started. */
    List<Runnable> clear()
    {
        return removeIf(call -> true);
    }

    /**
     * Moves the remaining calls to the pool, because the application may shut its executor down next. They must no
     * longer run application code.
     */
    synchronized void end()
    {
        isEnded = true;
        final List<Runnable> remaining = clear();
        if (!remaining.isEmpty())
        {
            owner.pool.submit(() -> remaining.forEach(Runnable::run));
        }
    }

    synchronized boolean isIdleOrBlocked()
    {
        return !isBusy() || wakeNs != NEVER || isBlocked();
    }

    public boolean isBlocked()
    {
        return stalledNs() > BLOCKED_NS;
    }

    /** Describes the listener if it is blocked or far behind, and otherwise returns null. */
    public synchronized String problem()
    {
        if (!isBusy() || isEnded && isSuspended())
        {
            return null;
        }
        if (isBlocked())
        {
            return description + (isWaitingForThread() ?
                " cannot run, because blocked callbacks occupy all threads" :
                " has been blocked for more than a second");
        }
        final long lagNs = Math.min(delayNs(), owner.clockNs() - lagStartNs);
        return lagNs > LAG_NS ? description + " is slow, and more than five seconds behind" : null;
    }

    /** Ends a sleep, and repeats a rejected turn. Returns false if the mailbox no longer needs the timer. */
    synchronized boolean onTimer()
    {
        if (owner.clockNs() >= wakeNs)
        {
            endSuspension();
        }
        if (isRejected && !isEnded)
        {
            isRejected = false;
            owner.pool.submit(() -> beginTurn(false));
        }
        isActive = isBusy();
        return isActive;
    }

    synchronized boolean isEmpty()
    {
        return calls.isEmpty();
    }

    public synchronized boolean isBusy()
    {
        return running != null || !calls.isEmpty();
    }

    private void schedule()
    {
        submitTurn();
        turn = Turn.SCHEDULED;
        progressNs = owner.clockNs();
        sampleNs = progressNs;
        sampleLength = processedLength;
        sampledRate = 0;
    }

    private void submitTurn()
    {
        if (direct == null)
        {
            owner.pool.submit(poolTurn, executor != null || quickCredit > 0);
        }
        else
        {
            direct.submit(this, !calls.isEmpty() && calls.first().callback instanceof BlockingCall);
        }
    }

    /** Runs one call. It may not wait even on the pool, so that a callback has the same rules on every thread. */
    void runDirectTurn()
    {
        if (mustWait(0))
        {
            synchronized (this)
            {
                turn = Turn.HELD;
            }
            direct.hold(this);
            return;
        }

        outputs.clear();
        final Call call = next(true);
        if (call != null)
        {
            DirectCall.run(description, outputs, () -> invoke(call.callback));
            next(false);
        }
    }

    /** Submits a turn that has been delayed for the given time. Returns false if it must wait longer. */
    boolean tryResume(final long heldNs)
    {
        if (mustWait(heldNs))
        {
            return false;
        }

        if (mustWait(0))
        {
            outputs.clear(); // The wait has expired, and must not begin again.
        }
        synchronized (this)
        {
            turn = Turn.SCHEDULED;
            submitTurn();
        }
        return true;
    }

    private boolean mustWait(final long heldNs)
    {
        for (final LongPredicate output : outputs.values())
        {
            if (output.test(heldNs))
            {
                return true;
            }
        }
        return false;
    }

    /** Runs on the pool, because an executor is application code. */
    private void beginTurn(final boolean reportsRejection)
    {
        if (executor == null)
        {
            runTurn();
            return;
        }

        try
        {
            executor.execute(this::runTurn);
        }
        catch (final RuntimeException | Error ex)
        {
            if (onRejected() && reportsRejection)
            {
                owner.callbackErrors.onError("the executor of " + description, ex);
            }
        }
    }

    private synchronized boolean onRejected()
    {
        isRejected = true;
        return !isEnded;
    }

    /** A turn ends at the next timer, so that the other listeners of an executor do not seem blocked. */
    private void runTurn()
    {
        final int timerCount = owner.timerCount();
        final boolean isTimed = executor == null && owner.pool.isCongested();
        final long startNs = isTimed ? owner.pool.nanoTime() : 0;
        int count = 0;
        for (Call call = next(true); call != null; call = next(++count < CALLS_PER_TURN &&
            timerCount == owner.timerCount()))
        {
            invoke(call.callback);
        }
        if (isTimed && count > 0)
        {
            final boolean isQuick = owner.pool.nanoTime() - startNs < count * QUICK_CALL_NS;
            quickCredit = isQuick ? MAX_SLOW_TURNS : Math.max(0, quickCredit - 1);
        }
        if (owner.pool.waitingCount() > 0 && executor != null)
        {
            owner.pool.flush();
        }
    }

    private void invoke(final Runnable callback)
    {
        try
        {
            callback.run();
        }
        catch (final Throwable ex)
        {
            try
            {
                owner.callbackErrors.onError(description, ex);
            }
            catch (final Throwable ignore)
            {
                // The remaining calls must run even if the failure cannot be reported.
            }
        }
        if (executor == null)
        {
            Thread.interrupted();
        }
    }

    /** Records that the previous call has returned, and returns the next call of this turn or null. */
    private synchronized Call next(final boolean continuesTurn)
    {
        if (suspension == Suspension.REQUESTED)
        {
            suspension = Suspension.PARKED;
            return null;
        }
        if (running != null)
        {
            maxLatencyNs = Math.max(maxLatencyNs, latencyNs(running));
            onReturned(running.length);
        }
        else
        {
            progressNs = owner.clockNs();
        }

        running = continuesTurn ? calls.poll() : null;
        if (running != null)
        {
            account();
        }
        else if (calls.isEmpty())
        {
            turn = Turn.NONE;
        }
        else
        {
            submitTurn();
        }
        return running;
    }

    private void onReturned(final int length)
    {
        processedLength += length;
        progressNs = owner.clockNs();
        if (executor != null)
        {
            executorNs.lazySet(progressNs);
        }
        if (progressNs - sampleNs >= SAMPLE_NS)
        {
            sampledRate = (processedLength - sampleLength) * SECOND_NS / (progressNs - sampleNs);
            sampleNs = progressNs;
            sampleLength = processedLength;
        }
    }

    /** Publishes the length of the queue. */
    private void account()
    {
        owner.account(calls.length() - queuedLength);
        queuedLength = calls.length();
    }

    @Override
    public String toString()
    {
        return description;
    }
}
