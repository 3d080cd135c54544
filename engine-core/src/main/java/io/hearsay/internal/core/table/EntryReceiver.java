package io.hearsay.internal.core.table;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.rings.BatchReader;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

/** Reassembles the table entries that peers send, checks their versions, and stores them. */
public final class EntryReceiver
{
    private static final long REPORT_INTERVAL_US = 60_000_000L;

    private final TableStore store;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final BatchReader reader;
    private long nowUs;
    private long reportedUs = -REPORT_INTERVAL_US;
    private long responseCount;
    private int newCount;

    public EntryReceiver(final TableStore store, final EngineCounters counters, final ErrorHandler errorHandler)
    {
        this.store = store;
        this.counters = counters;
        this.errorHandler = errorHandler;
        reader = new BatchReader(
            EntryFlyweight.MAX_LENGTH,
            () -> nowUs * 1_000,
            (buffer, offset, length) -> newCount += apply(buffer, offset, length) ? 1 : 0,
            () -> counters.increment(CounterDescriptor.TABLE_ENTRIES_REJECTED));
    }

    /** Returns the number of messages received in response to this node's requests for table entries. */
    public long responseCount()
    {
        return responseCount;
    }

    /**
     * Updates the local copy of the replicated table with the entries carried by a batch of received messages.
     *
     * @param originId the ID of the stream that the messages belong to.
     * @param first the sequence number of the first message.
     * @param at the offset of the first message's length field.
     * @param isPointToPoint true if a peer sent the messages in response to this node's request for table entries.
     */
    public void onMessages(
        final long originId,
        final long first,
        final int count,
        final DirectBuffer buffer,
        final int at,
        final boolean isPointToPoint,
        final long timeUs)
    {
        nowUs = timeUs;
        newCount = 0;
        reader.read(originId, first, count, buffer, at);
        if (isPointToPoint)
        {
            responseCount += count;
            counters.add(CounterDescriptor.TABLE_REPAIRED, newCount);
        }
    }

    private boolean apply(final DirectBuffer buffer, final int entry, final int length)
    {
        if (length < EntryFlyweight.HEADER_LENGTH ||
            Versions.isAcceptable(EntryFlyweight.version(buffer, entry), nowUs))
        {
            return store.apply(buffer, entry, length, nowUs);
        }

        counters.increment(CounterDescriptor.TABLE_ENTRIES_REJECTED);
        if (Math.abs(nowUs - reportedUs) >= REPORT_INTERVAL_US)
        {
            // Keep the error text constant. Each distinct text uses space in the error log, so a peer could fill the
            // log if the text included received values.
            reportedUs = nowUs;
            errorHandler.onError(new IllegalStateException(
                "Rejected a table entry dated more than one hour in the future. Check the clocks of all nodes."));
        }
        return false;
    }
}
