package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.origin.Origin;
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
    private final NodeState node;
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

    private JournalRestore(final NodeState node)
    {
        this.node = node;
        maxRestored = node.origins.capacity() / 2;
        spareHoles = node.origins.holes().freeCount() / 2;
    }

    /** Restore what the journal knows. Returns false if that is nothing. */
    public static boolean restore(final NodeState node)
    {
        final LongArrayList ranges = new LongArrayList(); // complete before the journal is asked about origins
        node.journal.restore((id, first, last) ->
        {
            ranges.addLong(id);
            ranges.addLong(first);
            ranges.addLong(last);
        });

        final JournalRestore restore = new JournalRestore(node);
        restore.count(ranges);
        for (int i = 0; i < ranges.size(); i += 3)
        {
            restore.onRange(ranges.getLong(i), ranges.getLong(i + 1), ranges.getLong(i + 2));
        }
        restore.end();
        return restore.isBegun;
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
        return node.journal.storedFrom(originId) != Long.MAX_VALUE;
    }

    private void onRange(final long originId, final long first, final long last)
    {
        final boolean isNew = !isBegun || originId != id;
        if (first < 1 || first > last || last > Origin.MAX_SEQUENCE || originId == node.nodeId ||
            (isNew ? isKnown(originId) : first <= highest))
        {
            node.counters.increment(CounterDescriptor.JOURNAL_RANGES_IGNORED);
            return;
        }

        if (isNew)
        {
            end();
            begin(originId, first);
        }
        node.counters.add(CounterDescriptor.JOURNAL_RESTORED, last - first + 1);
        node.counters.add(
            CounterDescriptor.HISTORY_SKIPPED,
            origin != null ? restore(first, last) :
                isNew ? first - 1 : first - 1 - highest); // a tombstone has no holes
        highest = last;
    }

    private long restore(final long first, final long last)
    {
        final long base = origin.window.base();
        final long givenUp = origin.restore(first, last, spareHoles, NodeState.START_NS);
        final boolean isFirstCut = givenUp > 0 && !isCut;
        isCut |= isFirstCut;
        return isFirstCut ? base + givenUp : givenUp;
    }

    private boolean isKnown(final long originId)
    {
        return node.origins.find(originId) != null || node.origins.tombstone(originId) > 0;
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
            origin = node.origins.add(originId, first - 1, NodeState.START_NS);
            isCut = false;
            restoredCount++;
        }
        else
        {
            node.counters.increment(CounterDescriptor.ORIGINS_EVICTED);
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
            node.counters.add(CounterDescriptor.TOMBSTONES_EVICTED, node.origins.addTombstone(id, highest));
        }
    }

    /**
     * What precedes the first accepted message may have been under way when the node died. How far back that goes is
     * counted from the last message; otherwise each restart would go further back than the one before.
     */
    private void addHistory()
    {
        final long base = Math.max(0, highest - node.settings.get(EngineOption.JOIN_HISTORY));
        if (!isCut && base < origin.window.base() && node.origins.holes().freeCount() > spareHoles)
        {
            origin.window.addHistory(base, NodeState.START_NS);
        }
        node.counters.add(CounterDescriptor.HISTORY_SKIPPED, isCut ? 0 : origin.window.base());
    }
}
