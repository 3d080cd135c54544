package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.RestoredRanges;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;

/**
 * Notifies clients of the fragmented messages that a restart has interrupted. Journaled fragments are not delivered
 * again, so a message is interrupted if a sequence number between its first and last fragment was restored from the
 * journal. Messages that lie completely within a hole of the journal are not affected.
 */
final class InterruptedMessages
{
    private final MessageStore store;
    private final EngineCounters counters;

    InterruptedMessages(final MessageStore store, final EngineCounters counters)
    {
        this.store = store;
        this.counters = counters;
    }

    /**
     * Examines consecutive messages before they are appended to the log. Returns false if the log is too full for a
     * report, in which case the caller must reject the messages.
     *
     * @param entries the offset of the first message's length field.
     */
    boolean report(
        final Origin origin,
        final long first,
        final int count,
        final DirectBuffer buffer,
        final int batch,
        final int entries)
    {
        if (origin.window.restoredEnd() == 0)
        {
            return true;
        }
        if (!BatchFlyweight.isInternalTopic(BatchFlyweight.topic(buffer, batch)))
        {
            int entry = entries;
            for (long sequence = first; sequence < first + count; sequence++)
            {
                if (BatchFlyweight.isFragment(buffer, entry) && !onFragment(origin, sequence, buffer, entry))
                {
                    return false;
                }
                entry = BatchFlyweight.skipEntries(buffer, entry, 1);
            }
        }

        // If unfragmented messages separate a fragment from a restored range, only they reveal the interruption.
        final RestoredRanges restored = origin.window.restored();
        final long open = restored == null ? 0 : restored.openMessageAtEnd(origin.window, first, first + count - 1);
        return open == 0 || append(origin, open, open);
    }

    private boolean onFragment(final Origin origin, final long sequence, final DirectBuffer buffer, final int entry)
    {
        final int fragment = entry + BatchFlyweight.ENTRY_HEADER_LENGTH;
        final long message = sequence - FragmentFlyweight.distance(buffer, fragment);
        final boolean isLast = FragmentFlyweight.isLast(buffer, fragment, BatchFlyweight.entryLength(buffer, entry));
        final boolean isInterrupted = origin.window.isAnyRestored(message, isLast ? sequence : sequence + 1);
        if (origin.window.restored() != null)
        {
            origin.window.restored().onFragment(sequence, isLast || isInterrupted ? 0 : message);
        }
        return !isInterrupted || append(origin, message, sequence);
    }

    private boolean append(final Origin origin, final long first, final long last)
    {
        if (first != origin.reportedMessage())
        {
            if (!store.appendReport(
                RecordDescriptor.ALL_CLIENTS, origin.publisher(), first, last, DeliveryDescriptor.GAP_CAUSE_INCOMPLETE))
            {
                return false;
            }
            origin.markReported(first);
            counters.increment(CounterDescriptor.GAPS_DECLARED);
        }
        return true;
    }
}
