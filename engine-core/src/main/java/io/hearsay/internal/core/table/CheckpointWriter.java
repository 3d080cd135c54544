package io.hearsay.internal.core.table;

import io.hearsay.internal.core.spi.TableArchive;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Copies a replica to its archive in bounded steps, while the replica keeps changing. The version vector is copied
 * before the entries, because a vector that covered an entry that the checkpoint is missing would delete that entry on
 * the other nodes. The journal has the writes that the scan misses. A checkpoint has these frames, in native byte
 * order:
 * <pre>
 *  header:   table time (8)  wall-clock offset (8)  time of the last sync (8)  summary length (4)
 *  summary:  the next part of the {@link TableSummary}
 *  entry:    an entry whose expiry field is a deadline in table time
 *  end:      empty
 * </pre>
 */
public final class CheckpointWriter
{
    static final byte HEADER = 1;
    static final byte SUMMARY = 2;
    static final byte ENTRY = 3;
    static final byte END = 4;

    static final int TIME_OFFSET = 0;
    static final int WALL_OFFSET = TIME_OFFSET + Long.BYTES;
    static final int SYNCED_OFFSET = WALL_OFFSET + Long.BYTES;
    static final int SUMMARY_LENGTH_OFFSET = SYNCED_OFFSET + Long.BYTES;
    static final int HEADER_LENGTH = SUMMARY_LENGTH_OFFSET + Integer.BYTES;

    private static final long MIN_PAUSE_US = 1_000_000;

    /** The pause after a checkpoint limits their average rate to 2 MB/s, unless the journal needs more. */
    private static final int BYTES_PER_US = 2;

    /** The time of the last sync is compared with a retention of 30 days, so it may be this much out of date. */
    private static final long MAX_INTERVAL_US = 3_600_000_000L;
    private static final long CLOCK_TOLERANCE_US = 1_000_000;

    private final TableReplica replica;
    private final StagedEntry staged;
    private final TableArchive archive;
    private final TableClock clock;
    private final TableIndex index;
    private final UnsafeBuffer memory;
    private final TableSummary summary = new TableSummary();
    private final UnsafeBuffer header = new UnsafeBuffer(new byte[HEADER_LENGTH]);
    private boolean isCopying;
    private boolean isHeaderCopied;
    private int summaryOffset;
    private long cursor;
    private long begunUs = Long.MIN_VALUE / 2;
    private long unjournaledCount = -1;
    private boolean wasComplete;

    public CheckpointWriter(final TableReplica replica, final TableArchive archive)
    {
        this.replica = replica;
        this.archive = archive;
        clock = replica.clock();
        index = replica.store().index();
        memory = replica.memory();
        staged = new StagedEntry(replica.budget());
    }

    /** Returns true while a checkpoint is in progress. */
    public boolean isBusy()
    {
        return isCopying || archive.isWriting();
    }

    /** Returns true once a checkpoint that began after the initial sync has been stored, or has failed. */
    public boolean hasStoredInitialSync()
    {
        return wasComplete && !isBusy();
    }

    /** Begins or continues a checkpoint if one is due, and returns the work count. */
    public int onCycle()
    {
        if (!isBusy() && isDue())
        {
            begin();
        }
        if (isCopying)
        {
            return Math.max(copy(), replica.budget().hasRemaining() ? 0 : 1);
        }
        return 0;
    }

    private boolean isDue()
    {
        // Table time can jump backward once after a restart.
        final long elapsedUs = Math.abs(clock.nowUs() - begunUs);
        final boolean isOutdated = unjournaledCount != replica.unjournaledCount() || elapsedUs >= MAX_INTERVAL_US ||
            Math.abs(clock.wallOffsetUs() - header.getLong(WALL_OFFSET)) > CLOCK_TOLERANCE_US;
        final boolean hasCompleted = replica.isComplete() && !wasComplete;
        final boolean needsRewrite = isOutdated && wasComplete || archive.hasFailed();
        final boolean isPauseOver = elapsedUs >= MIN_PAUSE_US + replica.usedLength() / BYTES_PER_US;
        return hasCompleted || needsRewrite && isPauseOver || isArchiveDue();
    }

    private boolean isArchiveDue()
    {
        return !archive.hasFailed() && archive.isDue(replica.usedLength());
    }

    private void begin()
    {
        archive.begin();
        replica.summarize(summary, 0, clock.certainUs());
        header.putLong(TIME_OFFSET, clock.certainUs());
        header.putLong(WALL_OFFSET, clock.wallOffsetUs());
        header.putLong(SYNCED_OFFSET, replica.syncedUs());
        header.putInt(SUMMARY_LENGTH_OFFSET, summary.length());
        isCopying = true;
        isHeaderCopied = false;
        summaryOffset = 0;
        cursor = 0;
        begunUs = clock.nowUs();
        unjournaledCount = replica.unjournaledCount();
        wasComplete = replica.isComplete();
    }

    private int copy()
    {
        isHeaderCopied = isHeaderCopied || archive.append(HEADER, header, 0, HEADER_LENGTH);
        if (!isHeaderCopied || !copySummary())
        {
            return 0;
        }

        int count = 0;
        for (; replica.budget().hasRemaining() && cursor < TableIndex.END && copySlot(); count++)
        {
            cursor = index.advance(cursor);
        }
        if (cursor == TableIndex.END && archive.append(END, header, 0, 0))
        {
            archive.commit();
            isCopying = false;
            count++;
        }
        return count;
    }

    private boolean copySummary()
    {
        while (summaryOffset < summary.length())
        {
            final int length = Math.min(TableArchive.MAX_FRAME_LENGTH, summary.length() - summaryOffset);
            if (!archive.append(SUMMARY, summary.buffer(), summaryOffset, length))
            {
                return false;
            }
            summaryOffset += length;
        }
        return true;
    }

    /** A slot that does not fit is copied again as a whole, because its chain may change. */
    private boolean copySlot()
    {
        int record = index.first(cursor);
        boolean isCopied = record == TableRecord.NONE || archive.isHalfEmpty();
        for (; isCopied && record != TableRecord.NONE; record = TableRecord.next(memory, record))
        {
            staged.copyReplicated(memory, record);
            isCopied = archive.append(ENTRY, staged.buffer(), StagedEntry.ENTRY, staged.length());
        }
        return isCopied;
    }
}
