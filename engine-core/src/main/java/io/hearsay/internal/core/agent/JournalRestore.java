package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.origin.ReceiveWindow;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.collections.LongArrayList;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Rebuilds the receive window of each stream from the journal at startup. Messages between a stream's start position
 * and its last journaled message that are not in the journal count as missing, and are requested from peers,
 * unless they have already been declared lost.
 * <p>
 * A node gets a new ID at every start. Its messages from before the restart are therefore restored like those of any
 * other node.
 * <p>
 * Restored streams may use at most half of the origin table. The least recently written streams beyond that limit, and
 * streams without stored messages, keep only their highest sequence number as a tombstone.
 */
public final class JournalRestore
{
    private final LocalNode localNode;
    private final EngineCounters counters;
    private final OriginTable origins;
    private final MessageJournal journal;

    public JournalRestore(final LocalNode localNode, final MessageStore store, final EngineCounters counters)
    {
        this.localNode = localNode;
        this.counters = counters;
        origins = store.origins();
        journal = store.journal();
    }

    /** Restores the positions, given the time in epoch milliseconds. Returns false if the journal contains none. */
    public boolean restore(final long nowMs)
    {
        // The journal allows queries only after it has reported its contents, so they are collected first.
        final Map<Long, LongArrayList> rangesById = new LinkedHashMap<>();
        final Map<Long, Long> startById = new LinkedHashMap<>();
        journal.restore((id, first, last) -> collect(rangesById, id, first, last));
        journal.restoreStarts((id, start) -> startById.put(id, start));
        startById.entrySet().removeIf((entry) -> !isValid(entry.getKey(), entry.getValue(), entry.getValue()));
        startById.forEach((id, start) -> restoreUnused(rangesById.containsKey(id), id, start));

        long excess = rangesById.keySet().stream().filter(this::isStored).count() - origins.capacity() / 2;
        for (final Map.Entry<Long, LongArrayList> entry : rangesById.entrySet())
        {
            final long id = entry.getKey();
            final LongArrayList ranges = entry.getValue();
            if (isStored(id) && excess-- <= 0)
            {
                final Origin origin = origins.add(id, CycleClock.START_NS);
                restore(origin, startById.getOrDefault(id, 0L), ranges);
                restoreAge(origin, nowMs);
            }
            else
            {
                counters.add(CounterDescriptor.ORIGINS_EVICTED, isStored(id) ? 1 : 0);
                addTombstone(id, Math.max(ranges.getLong(ranges.size() - 1), lostUpTo(id)));
            }
        }
        return !rangesById.isEmpty() || !startById.isEmpty();
    }

    private void collect(final Map<Long, LongArrayList> rangesById, final long id, final long first, final long last)
    {
        final LongArrayList earlier = rangesById.get(id);
        if (!isValid(id, first, last) || earlier != null && first <= earlier.getLong(earlier.size() - 1))
        {
            counters.increment(CounterDescriptor.JOURNAL_RANGES_IGNORED);
            return;
        }
        final LongArrayList ranges = rangesById.computeIfAbsent(id, (ignore) -> new LongArrayList());
        ranges.addLong(first);
        ranges.addLong(last);
        counters.add(CounterDescriptor.JOURNAL_RESTORED, last - first + 1);
    }

    private boolean isValid(final long id, final long first, final long last)
    {
        return first >= 1 && first <= last && last <= Origin.MAX_SEQUENCE && id != localNode.id();
    }

    private boolean isStored(final long id)
    {
        return journal.storedFrom(id) != Long.MAX_VALUE;
    }

    private void restoreUnused(final boolean hasMessages, final long id, final long start)
    {
        if (!hasMessages)
        {
            addTombstone(id, start);
        }
    }

    private void addTombstone(final long id, final long highest)
    {
        counters.add(CounterDescriptor.TOMBSTONES_EVICTED, origins.addTombstone(id, highest, CycleClock.START_NS));
    }

    /** Without its age, an old stream would look new to recent members, which would report its messages as a gap. */
    private void restoreAge(final Origin origin, final long nowMs)
    {
        final long appendedMs = Math.max(0, Math.min(nowMs, journal.restoreLastAppendMs(origin.id())));
        final long ageNs = Math.min(StatusFlyweight.MAX_AGE_NS, TimeUnit.MILLISECONDS.toNanos(nowMs - appendedMs));
        origin.onStatus(origin.window.highest(), Origin.UNKNOWN_TIME, CycleClock.START_NS - ageNs);
    }

    /** Restores the newest ranges of a stream. Holes before them are too many to track, and are not requested again. */
    private void restore(final Origin origin, final long start, final LongArrayList ranges)
    {
        final int from = Math.max(0, ranges.size() - 2 * ReceiveWindow.MAX_RESTORED_RANGES);
        origin.window.start(from > 0 ? ranges.getLong(from - 1) : Math.min(start, ranges.getLong(0) - 1));
        counters.add(CounterDescriptor.JOURNAL_RANGES_IGNORED, from / 2);
        final long lostUpTo = lostUpTo(origin.id());
        for (int i = from; i < ranges.size(); i += 2)
        {
            origin.restoreLoss(Math.min(lostUpTo, ranges.getLong(i) - 1));
            origin.restore(ranges.getLong(i), ranges.getLong(i + 1));
        }
        origin.restoreLoss(lostUpTo);
    }

    private long lostUpTo(final long id)
    {
        final long sequence = journal.restoreLostUpTo(id);
        return isValid(id, sequence, sequence) ? sequence : 0;
    }
}
