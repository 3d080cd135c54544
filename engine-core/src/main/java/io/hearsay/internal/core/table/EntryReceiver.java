package io.hearsay.internal.core.table;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.rings.MessageAssembler;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

/** Reassembles the table entries that peers send, checks their versions, and stores them. */
public final class EntryReceiver
{
    /**
     * The memory limit in bytes for reassembling fragmented table entries. It is enough for about 120 entries of the
     * maximum length.
     */
    private static final int REASSEMBLY_CAPACITY = 8 * 1024 * 1024;
    private static final long REPORT_INTERVAL_US = 60_000_000L;

    private final TableStore store;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final MessageAssembler assembler;
    private long nowUs;
    private long reportedUs = -REPORT_INTERVAL_US;
    private long responseCount;

    public EntryReceiver(final TableStore store, final EngineCounters counters, final ErrorHandler errorHandler)
    {
        this.store = store;
        this.counters = counters;
        this.errorHandler = errorHandler;
        assembler = new MessageAssembler(REASSEMBLY_CAPACITY, length -> true, () -> nowUs * 1_000,
            (origin, first, last) -> counters.increment(CounterDescriptor.TABLE_ENTRIES_REJECTED));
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
        int next = at;
        int newCount = 0;
        for (int i = 0; i < count; i++)
        {
            final int length = BatchFlyweight.entryLength(buffer, next);
            final int payload = next + BatchFlyweight.ENTRY_HEADER_LENGTH;
            if (!BatchFlyweight.isFragment(buffer, next))
            {
                newCount += apply(buffer, payload, length) ? 1 : 0;
            }
            else if (FragmentFlyweight.messageLength(buffer, payload) > EntryFlyweight.MAX_LENGTH)
            {
                counters.increment(CounterDescriptor.TABLE_ENTRIES_REJECTED);
            }
            else if (assembler.add(originId, first + i, buffer, payload, length))
            {
                newCount += apply(assembler.message(), 0, assembler.length()) ? 1 : 0;
                assembler.release();
            }
            next = payload + length;
        }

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
