package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.pull.PullResponder;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.BatchSlice;
import org.agrona.DirectBuffer;

/**
 * Completes the fragmented message inside which this node restarted. The journal has its earlier fragments, but the
 * readers that had received them are gone. When the stream continues, this class therefore appends those fragments to
 * the log once more, without the other messages between them. One stream is read at a time.
 */
final class FragmentRereader implements MessageJournal.ReadHandler
{
    private final MessageStore store;
    private final PullResponder responder;
    private final EngineCounters counters;
    private final Handler handler;
    private final BatchSlice slice = new BatchSlice();

    /** The stream that is being read, or null. */
    private Origin origin;
    private long originId;
    private boolean isLogFull;

    /** Receives each batch of fragments after it has been appended to the log. */
    @FunctionalInterface
    interface Handler
    {
        void onAppended(Origin origin, int record);
    }

    FragmentRereader(
        final MessageStore store, final PullResponder responder, final EngineCounters counters, final Handler handler)
    {
        this.store = store;
        this.responder = responder;
        this.counters = counters;
        this.handler = handler;
    }

    /** Starts or continues reading the fragments of a stream, unless a read is in progress. */
    void read(final Origin stream)
    {
        if (origin != null)
        {
            return;
        }
        if (responder.readJournal(this, stream.id(), stream.rereadFrom(), stream.rereadTo()))
        {
            origin = stream;
            originId = stream.id();
            isLogFull = false;
        }
        else if (responder.isJournalStalled())
        {
            reportIncomplete(stream); // A hung journal would otherwise block the stream indefinitely.
        }
    }

    /** Never postpones a batch, because the reads for peers would then wait for this node's slowest client. */
    @Override
    public boolean onBatch(final long token, final DirectBuffer buffer, final int batch, final int length)
    {
        final long first = BatchFlyweight.firstSequence(buffer, batch);
        final long count = Math.min(BatchFlyweight.count(buffer, batch), origin.rereadTo() - first + 1);
        int entry = batch + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count && isReadNeeded(); i++)
        {
            if (first + i == origin.rereadFrom())
            {
                isLogFull = BatchFlyweight.isFragment(buffer, entry) && !append(buffer, batch, i, entry);
                origin.rereadFrom(isLogFull ? first + i : first + i + 1);
            }
            entry = BatchFlyweight.skipEntries(buffer, entry, 1);
        }
        return true;
    }

    private boolean append(final DirectBuffer buffer, final int batch, final int index, final int entry)
    {
        slice.selectAt(buffer, batch, index, entry, 1, Integer.MAX_VALUE);
        final int length = RecordDescriptor.BODY_OFFSET + slice.length();
        final int record = store.claim(length, 0);
        if (record == MessageLog.FULL)
        {
            return false;
        }

        // The record belongs to no stream, so it is neither indexed nor served to peers.
        slice.copyTo(store.log().buffer(), record + RecordDescriptor.BODY_OFFSET, BatchFlyweight.hops(buffer, batch));
        store.log().append(
            record, length, RecordDescriptor.BATCH, RecordDescriptor.JOURNALED, Origin.NONE, Origin.NONE);
        handler.onAppended(origin, record);
        return true;
    }

    @Override
    public void onEnd(final long token)
    {
        if (isReadNeeded() && origin.rereadFrom() > origin.rereadTo())
        {
            origin.rereadFrom(0);
        }
        else if (isReadNeeded() && origin.rereadFrom() != 0)
        {
            reportIncomplete(origin);
        }
        origin = null;
    }

    /** Returns false if the log was full or the stream has been evicted. A later read then takes over. */
    private boolean isReadNeeded()
    {
        return !isLogFull && store.origins().find(originId) == origin;
    }

    /** Abandons a message whose fragments the journal has removed, skipped or failed to read. */
    private void reportIncomplete(final Origin stream)
    {
        final long last = stream.rereadTo();
        if (store.appendReport(
            RecordDescriptor.ALL_CLIENTS, stream.publisher(), stream.rereadFrom(), last,
            DeliveryDescriptor.GAP_CAUSE_INCOMPLETE))
        {
            stream.rereadFrom(0);
            stream.window.onNotStored(last + 1);
            counters.increment(CounterDescriptor.GAPS_DECLARED);
        }
    }
}
