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
 * Rebuilds the receive window of each message stream from the journal at startup. Sequence numbers that are absent
 * between journaled messages are marked as missing, so that this node requests those messages from peers. The messages
 * just before the first journaled message are also marked as missing, because they may have been in flight at shutdown.
 * <p>
 * A node gets a new ID at every start. Its messages from before the restart are therefore restored like those of any
 * other node.
 * <p>
 * Restored streams may use at most half of the table that tracks streams. If there are too many, the least recently
 * written streams keep only their highest sequence number.
 * <p>
 * Restored ranges of missing messages may use at most half of the pool that tracks missing ranges. If there are too
 * many, the oldest ranges are not requested, which the <code>history-skipped</code> counter reports.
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
    private int excessCount;
    private int restoredCount;
    private boolean isStarted;
    /**
     * True if the publisher being restored from the journal has more ranges of missing messages than this node can
     * track. The node then drops the oldest ranges and never requests their messages from peers.
     */
    private boolean isTruncated;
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

    /**
     * Marks the messages recorded in the journal as already received. Returns false if the journal contains no valid
     * range of sequence numbers.
     */
    public boolean restore()
    {
        // Collect all sequence ranges before processing them. Processing a range queries the journal, and the journal
        // allows queries only after journal.restore() has returned.
        final LongArrayList ranges = new LongArrayList();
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
        return isStarted;
    }

    /**
     * Computes how many of the journal's publishers exceed the limit of <code>maxRestored</code>. For that many
     * publishers, only the highest sequence number is restored, starting with the publisher that has been inactive the
     * longest.
     */
    private void count(final LongArrayList ranges)
    {
        int storedCount = 0;
        for (int i = 0; i < ranges.size(); i += 3)
        {
            final long originId = ranges.getLong(i);
            final boolean isNext = i == 0 || originId != ranges.getLong(i - 3);
            storedCount += isNext && isStored(originId) ? 1 : 0;
        }

        excessCount = Math.max(0, storedCount - maxRestored);
    }

    private boolean isStored(final long originId)
    {
        return journal.storedFrom(originId) != Long.MAX_VALUE;
    }

    private void onRange(final long originId, final long first, final long last)
    {
        final boolean isNew = !isStarted || originId != id;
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
                // Count this publisher's missing messages as skipped. This node restores only the publisher's highest
                // sequence number, so it will never request them.
                isNew ? first - 1 : first - 1 - highest);
        highest = last;
    }

    private long restore(final long first, final long last)
    {
        final long base = origin.window.base();
        final long skipped = origin.restore(first, last, spareHoles, CycleClock.START_NS);
        final boolean isFirstTruncation = skipped > 0 && !isTruncated;
        isTruncated |= isFirstTruncation;
        return isFirstTruncation ? base + skipped : skipped;
    }

    private boolean isKnown(final long originId)
    {
        return origins.find(originId) != null || origins.tombstone(originId) > 0;
    }

    private void begin(final long originId, final long first)
    {
        isStarted = true;
        id = originId;
        origin = null;
        if (!isStored(originId))
        {
            return;
        }

        if (excessCount == 0 && restoredCount < maxRestored)
        {
            origin = origins.add(originId, first - 1, CycleClock.START_NS);
            isTruncated = false;
            restoredCount++;
        }
        else
        {
            counters.increment(CounterDescriptor.ORIGINS_EVICTED);
        }
        excessCount = Math.max(0, excessCount - 1);
    }

    private void end()
    {
        if (origin != null)
        {
            addHistory();
            origin.onRestored();
        }
        else if (isStarted)
        {
            counters.add(CounterDescriptor.TOMBSTONES_EVICTED, origins.addTombstone(id, highest));
        }
    }

    /**
     * Makes this node request a publisher's messages that are older than the first message restored from the journal.
     * Those older messages may have been in flight when this node shut down.
     * <p>
     * The request is limited to the publisher's latest <code>joinHistory</code> messages. Without this limit, each
     * restart would fetch even older messages.
     */
    private void addHistory()
    {
        final long base = Math.max(0, highest - settings.get(EngineOption.JOIN_HISTORY));
        if (!isTruncated && base < origin.window.base() && origins.holes().freeCount() > spareHoles)
        {
            origin.window.addHistory(base, CycleClock.START_NS);
        }
        counters.add(CounterDescriptor.HISTORY_SKIPPED, isTruncated ? 0 : origin.window.base());
    }
}
