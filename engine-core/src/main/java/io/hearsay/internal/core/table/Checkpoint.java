package io.hearsay.internal.core.table;

import java.util.zip.CRC32C;

import io.hearsay.internal.core.spi.TableMemory;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Persists the version vector. Two slots are written alternately, so that a crash leaves one of them intact. A
 * checkpoint is used only if the log is intact up to the checkpoint's position, because a vector that covers a lost
 * record would delete that record on the other nodes.
 * <pre>
 *  | CRC-32C of the rest (4) | summary length (4) | number (8) | log position (8) | table time (8) |
 *  | wall-clock offset (8)   | time of the last sync (8)       | {@link TableSummary}              |
 * </pre>
 */
final class Checkpoint
{
    private static final int CHECKSUM_OFFSET = 0;
    private static final int LENGTH_OFFSET = CHECKSUM_OFFSET + Integer.BYTES;
    private static final int NUMBER_OFFSET = LENGTH_OFFSET + Integer.BYTES;
    private static final int POSITION_OFFSET = NUMBER_OFFSET + Long.BYTES;
    private static final int TIME_OFFSET = POSITION_OFFSET + Long.BYTES;
    private static final int WALL_OFFSET = TIME_OFFSET + Long.BYTES;
    private static final int SYNCED_OFFSET = WALL_OFFSET + Long.BYTES;
    private static final int SUMMARY_OFFSET = SYNCED_OFFSET + Long.BYTES;

    private final TableMemory tableMemory;
    private final UnsafeBuffer memory;
    private final TableLayout layout;
    private final int[] reservedLengths = new int[2];
    private final CRC32C crc = new CRC32C();
    private final TableSummary summary = new TableSummary();

    /** A copy of the checkpoint that was last read or written, or zeros. */
    private final ExpandableArrayBuffer copy = new ExpandableArrayBuffer();

    Checkpoint(final TableMemory tableMemory, final TableLayout layout)
    {
        this.tableMemory = tableMemory;
        this.layout = layout;
        memory = tableMemory.buffer();
    }

    /** Loads the newest intact checkpoint, and returns false if there is none. */
    boolean read()
    {
        final int newer = number(memory, layout.checkpoint(1)) > number(memory, layout.checkpoint(0)) ? 1 : 0;
        final boolean isRead = read(layout.checkpoint(newer)) || read(layout.checkpoint(1 - newer));
        if (!isRead)
        {
            copy.setMemory(0, SUMMARY_OFFSET, (byte)0);
        }
        return isRead;
    }

    private boolean read(final int offset)
    {
        final int length = memory.getInt(offset + LENGTH_OFFSET);
        if (length <= 0 || length > TableSummary.MAX_LENGTH)
        {
            return false;
        }

        copy.putBytes(0, memory, offset, SUMMARY_OFFSET + length);
        summary.clear();
        return copy.getInt(CHECKSUM_OFFSET) == checksum(length) &&
            summary.addPart(length, 0, copy, SUMMARY_OFFSET, length) && summary.isValid(EntryFlyweight.MAX_DURATION_US);
    }

    /** Saves a vector that reflects the log up to a position. Does nothing if the file system is full. */
    void write(
        final VersionVector vector,
        final BucketDigests digests,
        final TableClock clock,
        final long position,
        final long syncedUs)
    {
        summary.encode(vector, digests, 0, clock.certainUs());
        final long number = number(copy, 0) + 1;
        final int index = (int)number & 1;
        final int slot = layout.checkpoint(index);
        if (summary.length() <= reservedLengths[index] || tableMemory.reserve(slot, SUMMARY_OFFSET + summary.length()))
        {
            reservedLengths[index] = Math.max(reservedLengths[index], summary.length());
            copy.putInt(LENGTH_OFFSET, summary.length());
            copy.putLong(NUMBER_OFFSET, number);
            copy.putLong(POSITION_OFFSET, position);
            copy.putLong(TIME_OFFSET, clock.certainUs());
            copy.putLong(WALL_OFFSET, clock.wallOffsetUs());
            copy.putLong(SYNCED_OFFSET, syncedUs);
            copy.putBytes(SUMMARY_OFFSET, summary.buffer(), 0, summary.length());
            copy.putInt(CHECKSUM_OFFSET, checksum(summary.length()));
            memory.putBytes(slot, copy, 0, SUMMARY_OFFSET + summary.length());
        }
    }

    /** Invalidates both slots. */
    void discard()
    {
        for (int i = 0; i < 2 && tableMemory.isPersistent(); i++)
        {
            if (memory.getInt(layout.checkpoint(i) + LENGTH_OFFSET) != 0)
            {
                memory.setMemory(layout.checkpoint(i), SUMMARY_OFFSET, (byte)0);
            }
        }
        copy.setMemory(0, SUMMARY_OFFSET, (byte)0);
    }

    TableSummary summary()
    {
        return summary;
    }

    /** Returns the log position of the checkpoint, or 0 if there is no checkpoint. */
    long position()
    {
        return copy.getLong(POSITION_OFFSET);
    }

    long timeUs()
    {
        return copy.getLong(TIME_OFFSET);
    }

    long wallOffsetUs()
    {
        return copy.getLong(WALL_OFFSET);
    }

    long syncedUs()
    {
        return copy.getLong(SYNCED_OFFSET);
    }

    private static long number(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + NUMBER_OFFSET);
    }

    private int checksum(final int summaryLength)
    {
        crc.reset();
        crc.update(copy.byteArray(), LENGTH_OFFSET, SUMMARY_OFFSET - LENGTH_OFFSET + summaryLength);
        return (int)crc.getValue();
    }
}
