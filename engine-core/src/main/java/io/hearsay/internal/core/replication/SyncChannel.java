package io.hearsay.internal.core.replication;

import io.hearsay.internal.core.push.Outbox;
import io.hearsay.internal.core.push.Publisher;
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
    /** The longest payload that fits into a batch with a signature. */
    private static final int MAX_LENGTH = FragmentFlyweight.BYTES_LENGTH;

    private final Outbox outbox;
    private final MutableDirectBuffer queue;

    private int session;
    private int itemCount;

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

    void addSummary(final byte type, final TableSummary summary)
    {
        final int maxPartLength = MAX_LENGTH - TableSyncFlyweight.PART_OFFSET;
        for (int offset = 0; offset < summary.length(); offset += maxPartLength)
        {
            final int length = Math.min(maxPartLength, summary.length() - offset);
            final int message = add(type, TableSyncFlyweight.PART_OFFSET + length);
            TableSyncFlyweight.putPartHeader(queue, message, summary.length(), offset);
            queue.putBytes(message + TableSyncFlyweight.PART_OFFSET, summary.buffer(), offset, length);
        }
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

    void addEnd()
    {
        TableSyncFlyweight.count(queue, add(TableSyncFlyweight.END, TableSyncFlyweight.END_LENGTH), itemCount);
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
