package io.hearsay.internal.core.journal;

import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.StatusFlyweight;

/**
 * Resumes each stream at the position that the journal has recorded. The messages that the node has missed then appear
 * as ordinary holes.
 * <p>
 * A node gets a new ID at every start. Its messages from before the restart are therefore restored like those of any
 * other node.
 * <p>
 * Restored streams may use at most half of the origin table. The least recently written streams beyond that limit, and
 * streams without stored messages, keep only their position as a tombstone.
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

    /**
     * Restores the positions, given the time in epoch milliseconds. Returns the earliest time at which a stream was
     * last written, or nothing if the journal has no positions.
     */
    public OptionalLong restore(final long nowMs)
    {
        final Set<Long> ids = new HashSet<>(Set.of(localNode.id()));
        final List<MessageJournal.StreamPosition> all = journal.restore();
        final List<MessageJournal.StreamPosition> valid =
            all.stream().filter(position -> isValid(position) && ids.add(position.origin())).toList();
        counters.add(CounterDescriptor.RECORDS_REJECTED, all.size() - valid.size());

        long excess = valid.stream().filter(this::needsOrigin).count() - origins.capacity() / 2;
        for (final MessageJournal.StreamPosition position : valid)
        {
            if (needsOrigin(position) && excess-- <= 0)
            {
                resume(position, nowMs);
            }
            else
            {
                counters.add(CounterDescriptor.ORIGINS_EVICTED, needsOrigin(position) ? 1 : 0);
                origins.addTombstone(position.origin(), position.delivered(), CycleClock.START_NS);
                origins.keepRereadPosition(position.origin(), position.incompleteFrom());
            }
        }
        return valid.stream().mapToLong(position -> Math.max(0, position.lastAppendMs())).min();
    }

    private static boolean isValid(final MessageJournal.StreamPosition position)
    {
        final long delivered = position.delivered();
        return delivered >= 1 && delivered <= Origin.MAX_SEQUENCE &&
            position.incompleteFrom() >= 0 && position.incompleteFrom() <= delivered &&
            position.skipped() >= 0 && position.skipped() <= delivered;
    }

    private boolean needsOrigin(final MessageJournal.StreamPosition position)
    {
        return journal.storedFrom(position.origin()) != Long.MAX_VALUE || position.reported() > position.delivered();
    }

    private void resume(final MessageJournal.StreamPosition position, final long nowMs)
    {
        final Origin origin = origins.add(position.origin(), CycleClock.START_NS);
        origin.restore(position, Math.max(1, journal.storedFrom(position.origin())));

        // Without its age, an old stream would look new to recent members, which would report its messages as a gap.
        final long latestNs = toCycleTime(Math.min(nowMs, position.lastAppendMs()), nowMs);
        // A beginning in the future means that the clock was set back, so the stream may be of any age.
        final long createdNs =
            position.beganMs() > nowMs ? Origin.UNKNOWN_TIME : toCycleTime(position.beganMs(), nowMs);
        origin.onStatus(origin.window.highest(), createdNs, latestNs);
    }

    private static long toCycleTime(final long pastMs, final long nowMs)
    {
        final long ageNs = TimeUnit.MILLISECONDS.toNanos(nowMs - Math.max(0, pastMs));
        return CycleClock.START_NS - Math.min(StatusFlyweight.MAX_AGE_NS, ageNs);
    }
}
