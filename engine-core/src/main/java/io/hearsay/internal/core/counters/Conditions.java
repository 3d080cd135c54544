package io.hearsay.internal.core.counters;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.internal.core.spi.EventLog;
import io.hearsay.internal.core.spi.Warning;
import org.agrona.ErrorHandler;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/**
 * Owns the conditions of an engine or a node, which are the facts that an operator should know. A component raises and
 * clears a condition here, and does nothing else about it. This class logs the start and the end of each episode,
 * limits the rate of those records, and publishes the current rows for all views of the health.
 * <p>
 * A row is identified by its code and its {@linkplain Warning#subject() subject}. An event without an end, such as a
 * rejected packet, is passed to {@link #onError}, and its row expires. Each code has at most {@link #MAX_ROWS_PER_CODE}
 * rows, and one more that stands for all further subjects.
 * <p>
 * This class is thread-safe, and calls the error handler without its lock. It allocates only when a row is raised or
 * changes, so a component that runs in the duty cycle checks {@link #isRaised} or {@link #tryRepeat} first.
 */
@NullMarked
public final class Conditions implements EventLog
{
    public static final int MAX_ROWS_PER_CODE = 16;

    /** The time for which the row of an event outlasts its latest occurrence. */
    public static final long EVENT_LIFETIME_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long LASTING = 0;

    private final ErrorHandler next;
    private final NanoClock nanoClock;
    private final EpochClock epochClock;
    private final Consumer<List<Condition>> publisher;

    /** The records that were created under the lock, and have yet to be passed on. */
    private final Queue<Runnable> records = new ConcurrentLinkedQueue<>();
    private final EventLog recorder = new Recorder();

    /** Includes the rows whose episode has ended, for as long as they limit the rate. */
    @GuardedBy("this")
    private final ArrayList<Row> table = new ArrayList<>();
    @GuardedBy("this")
    private boolean isChanged;
    private volatile List<Condition> rows = List.of();
    private LongFunction<String> names = Long::toHexString;

    private static final class Row
    {
        private final Warning.Code code;
        private final long subject;
        private final Episodes episodes;

        /** The raised subjects for which this row stands, or null if it has only its own. */
        private final @Nullable Long2ObjectHashMap<Warning> further;
        private long revision;
        private long lifetimeNs;
        private long expiryNs;

        Row(final Warning first, final Episodes episodes, final boolean isShared)
        {
            code = first.code();
            subject = first.subject();
            this.episodes = episodes;
            further = isShared ? new Long2ObjectHashMap<>() : null;
        }
    }

    private final class Recorder implements EventLog
    {
        @Override
        public void onError(final Throwable error)
        {
            records.add(() -> next.onError(error));
        }

        @Override
        public void onEvent(final String message)
        {
            if (next instanceof EventLog log)
            {
                records.add(() -> log.onEpisode(message));
            }
        }
    }

    /**
     * Creates an empty set of conditions.
     *
     * @param next      receives the start of each episode. If it is an {@link EventLog}, it also receives the ends and
     *     the conditions of the level INFO.
     * @param publisher receives the rows after each change. It is called with the lock, and must not block.
     */
    public Conditions(
        final ErrorHandler next,
        final NanoClock nanoClock,
        final EpochClock epochClock,
        final Consumer<List<Condition>> publisher)
    {
        this.next = next;
        this.nanoClock = nanoClock;
        this.epochClock = epochClock;
        this.publisher = publisher;
    }

    /** Creates conditions that no other process can read. */
    public Conditions(final ErrorHandler next, final NanoClock nanoClock, final EpochClock epochClock)
    {
        this(next, nanoClock, epochClock, ignore -> {});
    }

    /** Sets the source of {@link #nameOf}, which is the member list. That list is created after most components. */
    public void names(final LongFunction<String> source)
    {
        names = source;
    }

    /** Describes a member for a condition's text. Only the engine's thread may call this. */
    public String nameOf(final long memberId)
    {
        return names.apply(memberId);
    }

    /** Returns the current rows, with the problems first, and otherwise by their age. */
    public List<Condition> rows()
    {
        return rows;
    }

    /** Starts an episode that lasts until it is cleared, or updates the text of the current one. */
    public void raise(final Warning warning)
    {
        raise(warning, 0);
    }

    /** Works like {@link #raise(Warning)}, and remembers a digest of the values in the text for {@link #isRaised}. */
    public void raise(final Warning warning, final long revision)
    {
        put(warning, warning, revision, LASTING);
        flush();
    }

    /** Returns true if a condition has been raised with the revision 0, so that raising it would change nothing. */
    public boolean isRaised(final Warning.Code code, final long subject)
    {
        return isRaised(code, subject, 0);
    }

    public synchronized boolean isRaised(final Warning.Code code, final long subject, final long revision)
    {
        final Row row = find(code, subject);
        if (row == null || !row.episodes.isActive())
        {
            return false;
        }
        return row.further == null ? row.revision == revision : row.further.containsKey(subject);
    }

    /** Ends the episodes of all subjects of a code. */
    public void clear(final Warning.Code code)
    {
        retain(code, ignore -> false);
    }

    /** Ends the episode of one subject, if there is one. */
    public void clear(final Warning.Code code, final long subject)
    {
        if (!rows.isEmpty())
        {
            remove(code, subject);
            flush();
        }
    }

    /** Ends the episodes of the subjects that fail a test, which is called with the lock. Events only expire. */
    public void retain(final Warning.Code code, final LongPredicate isRetained)
    {
        if (!rows.isEmpty())
        {
            removeUnless(code, isRetained);
            flush();
        }
    }

    /** Raises the given conditions, which must have the given code, and clears all others with that code. */
    public void replace(final Warning.Code code, final List<Warning> current)
    {
        if (current.isEmpty())
        {
            clear(code);
            return;
        }
        final LongHashSet subjects = new LongHashSet();
        current.forEach(warning -> subjects.add(warning.subject()));
        removeUnless(code, subjects::contains);
        current.forEach(warning -> put(warning, warning, 0, LASTING));
        flush();
    }

    /** Reports an event. Any exception other than a {@link Warning} is unexpected, and is passed on unchanged. */
    @Override
    public void onError(final Throwable error)
    {
        if (error instanceof Warning warning)
        {
            report(warning, EVENT_LIFETIME_NS);
            return;
        }

        try
        {
            final Warning row = new Warning(Warning.Code.UNEXPECTED_ERROR,
                "An unexpected " + error.getClass().getName() + " has occurred. The log has the details.");
            put(row.about(error.getClass().getName() + error.getMessage()), error, 0, EVENT_LIFETIME_NS);
        }
        catch (final OutOfMemoryError ignore)
        {
            next.onError(error); // A duplicate report is better than none.
        }
        flush();
    }

    /** Reports an event whose row expires if the event does not recur within a time. */
    public void report(final Warning warning, final long lifetimeNs)
    {
        if (warning.code().kind() == Warning.Kind.REPORT)
        {
            next.onError(warning);
            return;
        }
        put(warning, warning, 0, lifetimeNs);
        flush();
    }

    /** Counts an event if its row is current. If this returns false, the caller must report the event. */
    public synchronized boolean tryRepeat(final Warning.Code code, final long subject)
    {
        final Row row = find(code, subject);
        if (row == null || !row.episodes.isActive() || row.lifetimeNs == LASTING)
        {
            return false;
        }
        row.expiryNs = nanoClock.nanoTime() + row.lifetimeNs;
        row.episodes.onRepeated();
        return true;
    }

    /** Logs a message that is not a condition, at the level INFO. */
    @Override
    public void onEvent(final String message)
    {
        EventLog.log(next, message);
    }

    /** Expires events, and logs what the rate limit has held back. Call this about once per second. */
    public void onTimer()
    {
        expire();
        flush();
    }

    private synchronized void put(
        final Warning warning, final Throwable report, final long revision, final long lifetimeNs)
    {
        assert warning.code().kind() != Warning.Kind.REPORT : warning.code();
        final long nowNs = nanoClock.nanoTime();
        Row row = find(warning.code(), warning.subject());
        if (row == null)
        {
            final boolean isFull = count(warning.code()) >= MAX_ROWS_PER_CODE;
            row = new Row(warning, new Episodes(warning, recorder, nowNs), isFull);
            table.add(row);
        }

        if (lifetimeNs != LASTING && row.episodes.isActive())
        {
            row.episodes.onRepeated();
        }
        if (lifetimeNs == LASTING && row.further != null)
        {
            isChanged |= row.further.put(warning.subject(), warning) == null;
        }
        row.revision = revision;
        row.lifetimeNs = lifetimeNs;
        row.expiryNs = nowNs + lifetimeNs;
        isChanged |= row.episodes.raise(warning, report, nowNs, epochClock.time());
        publish();
    }

    /** Returns the row of a subject, or the row for further subjects if the subject has no space for its own. */
    @GuardedBy("this")
    private @Nullable Row find(final Warning.Code code, final long subject)
    {
        Row shared = null;
        for (int i = 0; i < table.size(); i++)
        {
            final Row row = table.get(i);
            if (row.code == code && row.further != null)
            {
                shared = row;
            }
            else if (row.code == code && row.subject == subject)
            {
                return row;
            }
        }

        if (shared == null || shared.further == null)
        {
            return null;
        }
        return shared.further.containsKey(subject) || count(code) >= MAX_ROWS_PER_CODE ? shared : null;
    }

    @GuardedBy("this")
    private int count(final Warning.Code code)
    {
        int count = 0;
        for (int i = 0; i < table.size(); i++)
        {
            count += table.get(i).code == code && table.get(i).further == null ? 1 : 0;
        }
        return count;
    }

    private synchronized void remove(final Warning.Code code, final long subject)
    {
        final Row row = find(code, subject);
        if (row != null && row.episodes.isActive() && (row.further == null || row.further.remove(subject) != null))
        {
            onRemoved(row);
            publish();
        }
    }

    private synchronized void removeUnless(final Warning.Code code, final LongPredicate isRetained)
    {
        for (int i = 0; i < table.size(); i++)
        {
            final Row row = table.get(i);
            if (row.code != code || !row.episodes.isActive())
            {
                continue;
            }
            if (row.further == null ? row.lifetimeNs == LASTING && !isRetained.test(row.subject) :
                row.further.keySet().removeIf(subject -> !isRetained.test(subject)))
            {
                onRemoved(row);
            }
        }
        publish();
    }

    @GuardedBy("this")
    private void onRemoved(final Row row)
    {
        isChanged = true;
        if (row.further == null || row.further.isEmpty())
        {
            row.episodes.end(row.lifetimeNs != LASTING, nanoClock.nanoTime());
        }
        else
        {
            final Warning remaining = row.further.values().iterator().next();
            row.episodes.raise(remaining, remaining, nanoClock.nanoTime(), epochClock.time());
        }
    }

    private synchronized void expire()
    {
        for (int i = table.size() - 1; i >= 0; i--)
        {
            final Row row = table.get(i);
            final long nowNs = nanoClock.nanoTime();
            final boolean hasLastingSubjects = row.further != null && !row.further.isEmpty();
            if (row.episodes.isActive() && row.lifetimeNs != LASTING && !hasLastingSubjects &&
                nowNs - row.expiryNs >= 0)
            {
                onRemoved(row);
            }
            row.episodes.onTimer(nowNs);
            if (row.episodes.isDisposable(nowNs))
            {
                table.remove(i);
            }
        }
        publish();
    }

    @GuardedBy("this")
    private void publish()
    {
        if (!isChanged)
        {
            return;
        }

        final List<Condition> current = new ArrayList<>();
        for (final Row row : table)
        {
            if (row.episodes.isActive())
            {
                current.add(row.episodes.row(describeFurther(row)));
            }
        }
        current.sort(Comparator.comparing((Condition row) -> !row.isProblem()).thenComparingLong(Condition::sinceMs));
        rows = List.copyOf(current);
        publisher.accept(rows);
        isChanged = false;
    }

    private static String describeFurther(final Row row)
    {
        if (row.further == null || row.further.size() == 1)
        {
            return "";
        }
        return " (" + (row.further.isEmpty() ? "Further" : row.further.size() - 1 + " further") +
            " conditions of this kind are not listed.)";
    }

    private void flush()
    {
        for (Runnable record = records.poll(); record != null; record = records.poll())
        {
            record.run();
        }
    }
}
