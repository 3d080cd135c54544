package io.hearsay.internal.node.callback;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.hearsay.internal.core.spi.Warning;

/**
 * Creates {@link Mailbox}es, and tracks the memory that they share. Thread-safe, except that only the
 * {@code Conductor} may call {@link #advanceClock} and {@link #onTimer}.
 * <p>
 * A mailbox's share is a third of the unused budget, which is the dynamic threshold of Choudhury and Hahne (IEEE/ACM
 * Transactions on Networking 6(2), 1998). One mailbox thus gets a quarter of the budget, and any number of them leave
 * space for the others.
 */
public final class Mailboxes
{
    private static final int MIN_SHARE_DIVISOR = 256;
    private static final int MIN_THRESHOLD_DIVISOR = 16_384;

    /** Lets the threshold of a small mailbox fall to its minimum within an eighth of the budget. */
    private static final int SMALL_LENGTH_SLOPE = MIN_SHARE_DIVISOR / 8;

    /** More delayed callbacks than this probably have a common cause, so they share one row. */
    private static final int MAX_NAMED_CALLBACKS = 8;

    /** A longer interval between two duty cycles is a pause of the whole process. */
    private static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(500);

    public final CallbackPool pool;
    public final CallbackErrorHandler callbackErrors;
    private final long budget;
    private final AtomicLong length = new AtomicLong();

    /** The mailboxes that have had a call since the previous timer. */
    private final Queue<Mailbox> active = new ConcurrentLinkedQueue<>();

    /** The time at which a call last returned on each executor. */
    private final Map<Executor, AtomicLong> progressByExecutor = Collections.synchronizedMap(new WeakHashMap<>());
    private volatile long clockNs;
    private volatile int timerCount;
    private volatile boolean isPoolSaturated;
    private volatile boolean isClosed;
    private long advancedNs;
    private boolean wasActive;

    /**
     * Creates an empty set of mailboxes.
     *
     * @param budget the estimated bytes of heap that the queued calls should not exceed.
     */
    public Mailboxes(final CallbackPool pool, final long budget, final CallbackErrorHandler callbackErrors)
    {
        this.pool = pool;
        this.budget = budget;
        this.callbackErrors = callbackErrors;
    }

    /**
     * Creates a mailbox.
     *
     * @param description names the listener in health reports.
     * @param executor    the listener's executor, or null for the shared pool.
     */
    Mailbox create(final String description, final Executor executor)
    {
        return new Mailbox(this, description, executor,
            executor == null ? null : progressByExecutor.computeIfAbsent(executor, ignore -> new AtomicLong()), null);
    }

    public long budget()
    {
        return budget;
    }

    /** Returns the bytes by which the calls exceed the budget, which is negative while they do not. */
    public long excess()
    {
        return length.get() - budget;
    }

    /** Returns the bytes that one mailbox may use at present. */
    public long share()
    {
        return Math.max(-excess() / 3, budget / MIN_SHARE_DIVISOR);
    }

    /** Returns the bytes below which a mailbox is too small to have a rate of its own. */
    public long smallLength()
    {
        return budget / MIN_SHARE_DIVISOR;
    }

    /**
     * Returns the bytes from which a single mailbox limits its publishers. Small mailboxes are limited as a group. If
     * that does not stop their growth, they get their own rates before three quarters of the budget are used.
     */
    public long limitThreshold()
    {
        return Math.max(threshold(), Math.min(smallLength(), (budget / 4 * 3 - length.get()) / SMALL_LENGTH_SLOPE));
    }

    /** Returns the estimated bytes of all queued calls. */
    public long length()
    {
        return length.get();
    }

    /**
     * Returns the bytes from which a backlog is too long. For one mailbox this is its share. Any number of
     * them settle at half of the budget, which leaves space for the messages that are already on their way.
     */
    public long threshold()
    {
        return Math.max(1, Math.max(budget / 2 - length.get(), budget / MIN_THRESHOLD_DIVISOR));
    }

    /** Returns the time of a clock that stands still while the process is paused, or while no mailbox is active. */
    public long clockNs()
    {
        return clockNs;
    }

    public void advanceClock(final long nowNs)
    {
        if (wasActive)
        {
            clockNs += Math.min(MAX_STEP_NS, nowNs - advancedNs);
        }
        advancedNs = nowNs;
        wasActive = !active.isEmpty();
    }

    public void onTimer()
    {
        timerCount++;
        isPoolSaturated = pool.isSaturated();
        for (final Iterator<Mailbox> mailboxes = active.iterator(); mailboxes.hasNext();)
        {
            if (!mailboxes.next().onTimer())
            {
                mailboxes.remove();
            }
        }
    }

    /**
     * Describes the callbacks that are blocked or far behind.
     *
     * @param isHarmful selects those that thereby delay others or lose messages, or else those that harm nothing.
     */
    public List<Warning> describeDelayed(final boolean isHarmful)
    {
        // Every timer calls this, so it avoids the garbage of a stream.
        final List<Warning> blocked = new ArrayList<>();
        final List<Warning> behind = new ArrayList<>();
        for (final Mailbox mailbox : active)
        {
            final List<Warning> warnings = mailbox.isBlocked() ? blocked : behind;
            final String problem =
                warnings.size() <= MAX_NAMED_CALLBACKS && mailbox.affectsHealth() ? mailbox.problem() : null;
            if (problem != null && mailbox.isHarmful() == isHarmful && !isListed(mailbox, warnings))
            {
                final String kind = warnings == blocked ? "blocked callbacks" : "slow callbacks";
                warnings.add(warnings.size() < MAX_NAMED_CALLBACKS ?
                    describe(problem, isHarmful).about(mailbox.toString()) :
                    describe(problem + ", like several other callbacks", isHarmful).about(kind));
            }
        }

        final List<Warning> warnings = summarize(blocked);
        warnings.addAll(summarize(behind));
        return warnings;
    }

    /** The listeners of one topic have the same description. */
    private static boolean isListed(final Mailbox mailbox, final List<Warning> warnings)
    {
        return warnings.stream().anyMatch(warning -> warning.subject() == mailbox.toString().hashCode());
    }

    private static List<Warning> summarize(final List<Warning> warnings)
    {
        if (warnings.size() > MAX_NAMED_CALLBACKS)
        {
            warnings.subList(0, MAX_NAMED_CALLBACKS).clear();
        }
        return warnings;
    }

    private static Warning describe(final String problem, final boolean isHarmful)
    {
        if (isHarmful)
        {
            return new Warning(Warning.Code.CALLBACK_STALLED,
                "Delivery is impaired: " + problem + ". A thread dump shows where it spends its time.");
        }
        return new Warning(Warning.Code.CALLBACK_DELAYED, "A callback is delayed: " + problem +
            ". This alone does not affect readiness. A thread dump shows where it spends its time.");
    }

    /** Returns true if no call is queued, not even for a blocked listener. */
    public boolean isEmpty()
    {
        return active.stream().allMatch(Mailbox::isEmpty);
    }

    /** Returns true if no call is queued or running, ignoring the listeners that are blocked. */
    public boolean isIdle()
    {
        return active.isEmpty() || active.stream().allMatch(Mailbox::isIdleOrBlocked);
    }

    /** Discards all queued calls, and any that are submitted later. */
    public void close()
    {
        isClosed = true;
        active.forEach(mailbox -> mailbox.clear().forEach(Mailbox::discard));
        active.clear(); // A mailbox references its listener.
    }

    public boolean isClosed()
    {
        return isClosed;
    }

    /** Returns true if the pool had no thread for a task at the last timer, and could not grow. */
    public boolean isPoolSaturated()
    {
        return isPoolSaturated;
    }

    int timerCount()
    {
        return timerCount;
    }

    void onActive(final Mailbox mailbox)
    {
        active.add(mailbox);
    }

    void account(final long change)
    {
        length.addAndGet(change);
    }
}
