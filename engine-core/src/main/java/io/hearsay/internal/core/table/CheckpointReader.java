package io.hearsay.internal.core.table;

import io.hearsay.internal.core.rings.BatchReader;
import io.hearsay.internal.core.spi.TableArchive;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;

/**
 * Restores an empty replica from the frames of a {@link CheckpointWriter} and the writes that were journaled later. The
 * frames are not trusted. The version vector is restored only if every entry was.
 */
public final class CheckpointReader implements TableArchive.Handler
{
    private final TableReplica replica;
    private final TableClock clock;
    private final TableSummary summary = new TableSummary();
    private final BatchReader reader;
    private long timeUs;
    private long syncedUs;
    private int summaryLength;
    private int summaryOffset;
    private boolean isIntact = true;
    private long publisherId;
    private long clockOffsetUs;

    public CheckpointReader(final TableReplica replica)
    {
        this.replica = replica;
        clock = replica.clock();
        reader = new BatchReader(EntryFlyweight.MAX_LENGTH, () -> 0, this::onWrite, (stream, first, last) -> {});
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalStateException if the replica has no space for the checkpoint.
     */
    @Override
    public void onFrame(final byte type, final DirectBuffer buffer, final int offset, final int length)
    {
        switch (type)
        {
            case CheckpointWriter.HEADER -> isIntact &= summaryLength == 0 && onHeader(buffer, offset, length);
            case CheckpointWriter.SUMMARY ->
            {
                isIntact &= summary.addPart(summaryLength, summaryOffset, buffer, offset, length);
                summaryOffset += length;
            }
            case CheckpointWriter.ENTRY -> isIntact &= onEntry(buffer, offset, length);
            case CheckpointWriter.END -> onEnd();
            default -> isIntact = false;
        }
    }

    private boolean onHeader(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length != CheckpointWriter.HEADER_LENGTH)
        {
            return false;
        }

        final long wallOffsetUs = buffer.getLong(offset + CheckpointWriter.WALL_OFFSET);
        timeUs = buffer.getLong(offset + CheckpointWriter.TIME_OFFSET);
        syncedUs = buffer.getLong(offset + CheckpointWriter.SYNCED_OFFSET);
        summaryLength = buffer.getInt(offset + CheckpointWriter.SUMMARY_LENGTH_OFFSET);
        final boolean isValid = EntryFlyweight.isDuration(timeUs) && EntryFlyweight.isDuration(Math.abs(wallOffsetUs));
        if (isValid)
        {
            clock.resume(timeUs, wallOffsetUs);
        }
        return isValid;
    }

    private boolean onEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isValid = EntryFlyweight.isValid(buffer, offset, length);
        if (isValid && replica.restoreEntry(buffer, offset, length).isRejected())
        {
            throw new IllegalStateException("The tables in the journal directory do not fit into memory. Increase " +
                "hearsay.tableLength or the free space of the engine directory. If another node has the tables, " +
                "you can delete table.checkpoint instead.");
        }
        return isValid;
    }

    private void onEnd()
    {
        if (isIntact && summary.isReceived() && summary.isValid(EntryFlyweight.MAX_DURATION_US))
        {
            replica.restoreVector(summary, timeUs, syncedUs);
        }
    }

    @Override
    public void onBatch(final long timeMs, final DirectBuffer buffer, final int offset)
    {
        publisherId = BatchFlyweight.origin(buffer, offset);
        // The writer's clock is assumed to have agreed with this node's, unless the batch shows that it was ahead.
        clockOffsetUs = Math.min(clock.nowUs(), timeMs * 1_000 + clock.wallOffsetUs()) -
            Math.max(timeMs, BatchFlyweight.publishedMs(buffer, offset)) * 1_000;
        reader.read(publisherId, buffer, offset);
    }

    /** A write that cannot be stored stays uncovered, so that anti-entropy fetches it. */
    private void onWrite(final DirectBuffer buffer, final int entry, final int length)
    {
        if (EntryFlyweight.isValid(buffer, entry, length) && EntryFlyweight.writer(buffer, entry) == publisherId)
        {
            replica.restoreWrite(buffer, entry, length, clockOffsetUs);
        }
    }
}
