package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.spi.MessageJournal;
import org.agrona.collections.LongArrayList;

/**
 * Restores what an earlier life of this node accepted, before the first duty cycle: a window for each origin with
 * stored messages, and holes between the stored ranges. What precedes them may have been under way, so the base stays
 * open for a while. Node ids are new at every start, so the node's own earlier messages are those of any other origin.
 * <p>
 * Restored origins take at most half of the origin table and of the pool of holes, which leaves room for live ones. The
 * rest, those appended to longest ago first, leave tombstones; older holes are given up (<code>history-skipped</code>).
 */
public final class JournalRestore
{
    private final LocalNode localNode;
    private final OriginTable origins;
    private final MessageJournal journal;
    private final Settings settings;
    private final EngineCounters counters;
    private final int maxRestored;
    private final int spareHoles;
    private int forgettableCount;
    private int restoredCount;
    private boolean isBegun;
    /** Whether the oldest holes of the current origin were given up. */
    private boolean isCut;
    private long id;
    private long highest;
    private Origin origin;

    public JournalRestore(
        final LocalNode localNode,
        final MessageStore store,
        final Settings settings,
        final EngineCounters counters)
    {
        this.localNode = localNode;
        this.origins = store.origins();
        this.journal = store.journal();
        this.settings = settings;
        this.counters = counters;
        maxRestored = origins.capacity() / 2;
        spareHoles = origins.holes().freeCount() / 2;
    }

    /** Restore what the journal knows. Returns false if that is nothing. */
    public boolean restore()
    {
        final LongArrayList ranges = new LongArrayList(); // complete before the journal is asked about origins
        journal.restore((id, first, last) ->
        {
            ranges.addLong(id);
            ranges.addLong(first);
            ranges.addLong(last);
        });

        count(ranges);
        for (int i = 0; i < ranges.size(); i += 3)
        {
            onRange(ranges.getLong(i), ranges.getLong(i + 1), ranges.getLong(i + 2));
        }
        end();
        return isBegun;
    }

    /** The journal names the latest origins last, so the first ones have to leave room for them. */
    private void count(final LongArrayList ranges)
    {
        int storedCount = 0;
        for (int i = 0; i < ranges.size(); i += 3)
        {
            final long originId = ranges.getLong(i);
            final boolean isNext = i == 0 || originId != ranges.getLong(i - 3);
            storedCount += isNext && isStored(originId) ? 1 : 0;
        }

        forgettableCount = Math.max(0, storedCount - maxRestored);
    }

    private boolean isStored(final long originId)
    {
        return journal.storedFrom(originId) != Long.MAX_VALUE;
    }

    private void onRange(final long originId, final long first, final long last)
    {
        final boolean isNew = !isBegun || originId != id;
        if (first < 1 || first > last || last > Origin.MAX_SEQUENCE || originId == localNode.id() ||
            (isNew ? isKnown(originId) : first <= highest))
        {
            counters.increment(CounterDescriptor.JOURNAL_RANGES_IGNORED);
            return;
        }

        if (isNew)
        {
            end();
            begin(originId, first);
        }
        counters.add(CounterDescriptor.JOURNAL_RESTORED, last - first + 1);
        counters.add(
            CounterDescriptor.HISTORY_SKIPPED,
            origin != null ? restore(first, last) :
                isNew ? first - 1 : first - 1 - highest); // a tombstone has no holes
        highest = last;
    }

    private long restore(final long first, final long last)
    {
        final long base = origin.window.base();
        final long givenUp = origin.restore(first, last, spareHoles, CycleClock.START_NS);
        final boolean isFirstCut = givenUp > 0 && !isCut;
        isCut |= isFirstCut;
        return isFirstCut ? base + givenUp : givenUp;
    }

    private boolean isKnown(final long originId)
    {
        return origins.find(originId) != null || origins.tombstone(originId) > 0;
    }

    private void begin(final long originId, final long first)
    {
        isBegun = true;
        id = originId;
        origin = null;
        if (!isStored(originId))
        {
            return;
        }

        if (forgettableCount == 0 && restoredCount < maxRestored)
        {
            origin = origins.add(originId, first - 1, CycleClock.START_NS);
            isCut = false;
            restoredCount++;
        }
        else
        {
            counters.increment(CounterDescriptor.ORIGINS_EVICTED);
        }
        forgettableCount = Math.max(0, forgettableCount - 1);
    }

    private void end()
    {
        if (origin != null)
        {
            addHistory();
            origin.onRestored();
        }
        else if (isBegun)
        {
            counters.add(CounterDescriptor.TOMBSTONES_EVICTED, origins.addTombstone(id, highest));
        }
    }

    /**
     * What precedes the first accepted message may have been under way when the node died. How far back that goes is
     * counted from the last message; otherwise each restart would go further back than the one before.
     */
    private void addHistory()
    {
        final long base = Math.max(0, highest - settings.get(EngineOption.JOIN_HISTORY));
        if (!isCut && base < origin.window.base() && origins.holes().freeCount() > spareHoles)
        {
            origin.window.addHistory(base, CycleClock.START_NS);
        }
        counters.add(CounterDescriptor.HISTORY_SKIPPED, isCut ? 0 : origin.window.base());
    }
}
