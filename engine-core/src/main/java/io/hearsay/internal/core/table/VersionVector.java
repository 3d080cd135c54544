package io.hearsay.internal.core.table;

import java.util.ArrayList;

/**
 * The set of writes that a replica has seen. A write is identified by its <em>dot</em>: the writer's node ID and a
 * counter. If the vector <em>covers</em> a dot and the replica has no value with that dot, the value has been removed
 * or replaced (Bieniusa et al., 2012).
 * <p>
 * The vector keeps ranges of counters instead of one counter for each writer, like a version vector with exceptions
 * (Malkhi and Terry, 2005). A node must store a write before it acknowledges it, even if earlier writes are missing,
 * and a writer that crashes can leave holes that never close.
 * <p>
 * Omitting a dot can never delete data, so the vector ignores dots that would exceed its size limits.
 */
final class VersionVector
{
    static final int MAX_WRITERS = TableLimits.MAX_WRITERS;

    /** A vector has at least this many writers while it is missing some that were active within the retention. */
    static final int MIN_WRITERS_WHEN_FULL = MAX_WRITERS / 4 * 3;

    /** The limit on the ranges beyond each writer's first. Single dots may use only half of it. */
    static final int MAX_EXTRA_RANGES = 32_768;

    /** The period after which a writer without values is dropped. */
    static final long RETENTION_US = 30 * 86_400_000_000L;
    static final long NEVER = Long.MIN_VALUE;

    private final TableClock clock;

    /** The writers in ascending order of their IDs. */
    private final ArrayList<WriterState> writers = new ArrayList<>();
    private WriterState recent;
    private int extraRanges;
    private long digest;
    private long horizonUs = NEVER;

    VersionVector(final TableClock clock)
    {
        this.clock = clock;
    }

    int writerCount()
    {
        return writers.size();
    }

    /** Returns an upper bound on the number of ranges. */
    int rangeCount()
    {
        return writers.size() + extraRanges;
    }

    WriterState writerAt(final int index)
    {
        return writers.get(index);
    }

    long digest()
    {
        return digest;
    }

    /** Returns the latest time at which a dropped writer was active. Earlier removals may no longer be known. */
    long horizonUs()
    {
        return horizonUs;
    }

    /** Returns the state of a writer, or null if the writer is unknown. */
    WriterState find(final long id)
    {
        if (recent == null || recent.id() != id)
        {
            final int index = indexOf(id);
            if (index < 0)
            {
                return null;
            }
            recent = writers.get(index);
        }
        return recent;
    }

    /** Returns the state of a writer, or null if it is unknown and all {@link #MAX_WRITERS} writers have values. */
    WriterState findOrAdd(final long id)
    {
        final WriterState known = find(id);
        if (known == null && writers.size() == MAX_WRITERS)
        {
            final long[] times = writers.stream().filter(writer -> !writer.hasValues())
                .mapToLong(writer -> writer.activeUs(clock.nowUs())).sorted().toArray();
            dropInactive(times.length == 0 ? NEVER : times[times.length / 8]);
        }
        return known != null ? known : add(id, clock.nowUs());
    }

    private WriterState add(final long id, final long activeUs)
    {
        if (writers.size() == MAX_WRITERS)
        {
            return null;
        }

        final WriterState writer = new WriterState(id, activeUs);
        writers.add(-indexOf(id) - 1, writer);
        return writer;
    }

    boolean covers(final long id, final long counter)
    {
        final WriterState writer = find(id);
        return writer != null && writer.covers(counter);
    }

    void add(final WriterState writer, final long counter)
    {
        if (!writer.covers(counter))
        {
            add(writer, counter, counter, clock.nowUs(), MAX_EXTRA_RANGES / 2);
        }
    }

    private void add(final WriterState writer, final long first, final long last, final long timeUs, final int limit)
    {
        if (extraRanges < limit || writer.rangeCount() == 0 || writer.adjoins(first, last))
        {
            final long before = writer.digest();
            extraRanges -= extraRanges(writer);
            writer.add(first, last);
            extraRanges += extraRanges(writer);
            digest += writer.digest() - before;
            writer.onActive(writer.digest() == before ? NEVER : timeUs);
        }
    }

    /**
     * Adds the dots of a summary.
     *
     * @param createdUs the table time at which the summary was created.
     */
    void merge(final TableSummary summary, final long createdUs)
    {
        horizonUs = Math.max(horizonUs, summary.horizonUs(createdUs));
        for (int i = 0; i < summary.rangeCount(); i++)
        {
            final long activeUs = createdUs - summary.ageUs(i);
            final boolean isDropped = activeUs <= horizonUs || summary.ageUs(i) >= RETENTION_US;
            final WriterState known = find(summary.writer(i));
            final WriterState writer = known != null || isDropped ? known : add(summary.writer(i), activeUs);
            if (writer != null)
            {
                add(writer, summary.first(i), summary.last(i), activeUs, MAX_EXTRA_RANGES);
                writer.evictUpTo(summary.evictedCounter(i));
            }
        }
    }

    /** Omits all dots, so that the next sync session receives every value that differs. */
    void clearRanges()
    {
        writers.forEach(WriterState::clearRanges);
        extraRanges = 0;
        digest = 0;
    }

    /** Takes the evicted counters of the known writers from a summary, and returns true if any has increased. */
    boolean mergeEvictions(final TableSummary summary)
    {
        boolean isRaised = false;
        for (int i = 0; i < summary.rangeCount(); i++)
        {
            final WriterState writer = summary.evictedCounter(i) == 0 ? null : find(summary.writer(i));
            isRaised |= writer != null && writer.evictUpTo(summary.evictedCounter(i));
        }
        return isRaised;
    }

    /** Drops the writers that have no values and have not been active after the given time. */
    void dropInactive(final long timeUs)
    {
        int kept = 0;
        for (int i = 0; i < writers.size(); i++)
        {
            final WriterState writer = writers.get(i);
            final long activeUs = writer.activeUs(clock.nowUs());
            if (writer.hasValues() || activeUs > timeUs)
            {
                writers.set(kept++, writer);
            }
            else
            {
                horizonUs = Math.max(horizonUs, activeUs);
                extraRanges -= extraRanges(writer);
                digest -= writer.digest();
            }
        }
        while (writers.size() > kept)
        {
            writers.remove(writers.size() - 1);
        }
        recent = null;
    }

    private static int extraRanges(final WriterState writer)
    {
        return Math.max(0, writer.rangeCount() - 1);
    }

    /** Returns the index of a writer, or <code>-(insertion point) - 1</code>. */
    private int indexOf(final long id)
    {
        int low = 0;
        int high = writers.size() - 1;
        while (low <= high)
        {
            final int middle = low + high >>> 1;
            final int order = Long.compareUnsigned(writers.get(middle).id(), id);
            if (order == 0)
            {
                return middle;
            }
            if (order < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle - 1;
            }
        }
        return -low - 1;
    }
}
