package io.hearsay.internal.core.replication;

import io.hearsay.internal.core.publish.Outbox;
import io.hearsay.internal.core.publish.Publisher;
import io.hearsay.internal.core.table.DifferenceScan;
import io.hearsay.internal.core.table.TableSummary;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.TableSyncFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Encodes the messages of one side of a sync session into an {@link Outbox} for the peer. */
final class SyncChannel implements DifferenceScan.Output
{
    /** The length of the queue from which nothing more should be added. */
    static final int MAX_QUEUED_LENGTH = 64 * 1024;

    /** The longest payload that fits into a batch with a signature. */
    private static final int MAX_LENGTH = FragmentFlyweight.BYTES_LENGTH;

    private final Outbox outbox;
    private final MutableDirectBuffer queue;

    private int session;
    private int itemCount;

    /** The summary whose remaining parts have yet to be queued, or null. */
    private TableSummary summary;
    private byte summaryType;
    private int summaryOffset;

    SyncChannel(final Publisher publisher)
    {
        outbox = publisher.newPointToPointOutbox(BatchFlyweight.TABLE_SYNC_TOPIC, MAX_LENGTH);
        queue = outbox.buffer();
    }

    void open(final long peerId, final int newSession)
    {
        outbox.open(peerId);
        session = newSession;
        itemCount = 0;
        summary = null;
    }

    Outbox outbox()
    {
        return outbox;
    }

    long peerId()
    {
        return outbox.peerId();
    }

    int session()
    {
        return session;
    }

    /** Queues a summary, which must not change until it has been sent. Its parts are copied as they are needed. */
    void addSummary(final byte type, final TableSummary newSummary)
    {
        summaryType = type;
        summary = newSummary;
        summaryOffset = 0;
    }

    /** Appends queued messages to the peer's stream, and returns their number. */
    int flush()
    {
        while (summary != null && outbox.usedLength() < MAX_QUEUED_LENGTH)
        {
            final int length = Math.min(MAX_LENGTH - TableSyncFlyweight.PART_OFFSET, summary.length() - summaryOffset);
            final int message = add(summaryType, TableSyncFlyweight.PART_OFFSET + length);
            TableSyncFlyweight.putPartHeader(queue, message, summary.length(), summaryOffset);
            queue.putBytes(message + TableSyncFlyweight.PART_OFFSET, summary.buffer(), summaryOffset, length);
            summaryOffset += length;
            if (summaryOffset >= summary.length())
            {
                summary = null;
            }
        }
        return outbox.flush();
    }

    boolean isEmpty()
    {
        return summary == null && outbox.isEmpty();
    }

    @Override
    public void onEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        final int message = add(TableSyncFlyweight.ENTRY, TableSyncFlyweight.BODY_OFFSET + length);
        queue.putBytes(message + TableSyncFlyweight.BODY_OFFSET, buffer, offset, length);
        itemCount++;
    }

    @Override
    public void onKey(final long digest, final DirectBuffer buffer, final int offset, final int length)
    {
        final int message = add(TableSyncFlyweight.KEY, TableSyncFlyweight.KEY_OFFSET + length);
        TableSyncFlyweight.digest(queue, message, digest);
        queue.putBytes(message + TableSyncFlyweight.KEY_OFFSET, buffer, offset, length);
        itemCount++;
    }

    void addEnd(final boolean isPartial)
    {
        final int offset = add(TableSyncFlyweight.END, TableSyncFlyweight.END_LENGTH + (isPartial ? 1 : 0));
        TableSyncFlyweight.count(queue, offset, itemCount);
        if (isPartial)
        {
            queue.putByte(offset + TableSyncFlyweight.END_LENGTH, (byte)1);
        }
    }

    void addCompare(final int bits)
    {
        TableSyncFlyweight.bits(queue, add(TableSyncFlyweight.COMPARE, TableSyncFlyweight.COMPARE_LENGTH), bits);
    }

    void addRefusal()
    {
        add(TableSyncFlyweight.REFUSED, TableSyncFlyweight.BODY_OFFSET);
    }

    private int add(final byte type, final int length)
    {
        final int message = outbox.claim(length);
        TableSyncFlyweight.putHeader(queue, message, type, session);
        return message;
    }
}
