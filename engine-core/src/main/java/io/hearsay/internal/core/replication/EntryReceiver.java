package io.hearsay.internal.core.replication;

import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.rings.BatchReader;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.MergeResult;
import io.hearsay.internal.core.table.TableHealth;
import io.hearsay.internal.core.table.TableReplica;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/** Reassembles and stores the table writes that peers broadcast. */
public final class EntryReceiver
{
    private final TableReplica replica;
    private final TableHealth health;
    private final OriginTable origins;
    private final BatchReader reader;
    private long publisherId;
    private boolean hasRejected;

    public EntryReceiver(
        final TableReplica replica, final TableHealth health, final OriginTable origins, final NanoClock clock)
    {
        this.origins = origins;
        this.replica = replica;
        this.health = health;
        reader = new BatchReader(EntryFlyweight.MAX_LENGTH, clock, this::onEntry, this::onIncomplete);
    }

    /**
     * Applies consecutive messages of a stream. If a write is not stored, the stream's ACKs fail its receipt.
     *
     * @param first the sequence number of the first message.
     * @param at the offset of the first message's length field.
     */
    public void onMessages(
        final Origin stream, final long first, final int count, final DirectBuffer buffer, final int at)
    {
        publisherId = stream.publisher();
        hasRejected = false;
        reader.read(stream.id(), first, count, buffer, at);
        if (hasRejected)
        {
            stream.window.onRefused(first + count - 1);
        }
    }

    private void onEntry(final DirectBuffer buffer, final int entry, final int length)
    {
        final boolean isByPublisher =
            length >= EntryFlyweight.HEADER_LENGTH && EntryFlyweight.writer(buffer, entry) == publisherId;
        final MergeResult result = isByPublisher ? replica.apply(buffer, entry, length) : MergeResult.INVALID;
        hasRejected |= result.isRejected();
        health.onMerged(result, publisherId, buffer, entry);
    }

    /** The dropped entry may belong to another stream. Its next fragment may be the first that is unacknowledged. */
    private void onIncomplete(final long streamId, final long first, final long last)
    {
        final Origin stream = origins.find(streamId);
        if (stream != null)
        {
            stream.window.onRefused(last + 1);
        }
        health.onMalformed();
    }
}
