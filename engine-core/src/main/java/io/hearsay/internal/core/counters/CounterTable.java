package io.hearsay.internal.core.counters;

import java.lang.invoke.VarHandle;
import java.util.List;

import org.agrona.concurrent.AtomicBuffer;

import static io.hearsay.internal.core.counters.CounterTableDescriptor.COLUMN_COUNT_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.COLUMN_IDS_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.FREE;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.KEY_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.LABEL_LENGTH_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.LABEL_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.MAX_LABEL_LENGTH;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.ROWS_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.ROW_COUNT_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.VALUES_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.VERSION_OFFSET;

/**
 * Writes a table of counters to shared memory without allocating. Each row describes one entity, such as a peer or a
 * client. If the table is full, the counters of additional entities are not published.
 * <p>
 * Each row is protected by a seqlock, so other processes read consistent rows. Values must be set between
 * {@link #begin} and {@link #end}. {@link CounterTableDescriptor} defines the layout.
 */
public final class CounterTable
{
    public static final int NO_ROW = -1;

    /** Offset of each counter within a row, indexed by the descriptor's ordinal. */
    private static final int[] VALUE_OFFSETS = valueOffsets();

    private final AtomicBuffer buffer;
    private final int rowCount;
    private final int rowLength;
    private final boolean[] isAllocated;

    CounterTable(final AtomicBuffer buffer, final CounterScope scope, final int rowCount)
    {
        final List<CounterDescriptor> columns = CounterDescriptor.of(scope);
        this.buffer = buffer;
        this.rowCount = rowCount;
        rowLength = CounterTableDescriptor.rowLength(columns.size());
        isAllocated = new boolean[rowCount];
        for (int i = 0; i < columns.size(); i++)
        {
            buffer.putInt(COLUMN_IDS_OFFSET + i * Integer.BYTES, columns.get(i).id());
        }
        for (int row = 0; row < rowCount; row++)
        {
            buffer.putInt(offset(row) + LABEL_LENGTH_OFFSET, FREE);
        }
        buffer.putInt(COLUMN_COUNT_OFFSET, columns.size());
        buffer.putIntRelease(ROW_COUNT_OFFSET, rowCount);
    }

    public int rowCount()
    {
        return rowCount;
    }

    public boolean isAllocated(final int row)
    {
        return isAllocated[row];
    }

    /** Returns the first free row, or {@link #NO_ROW} if the table is full. */
    public int firstFree()
    {
        for (int row = 0; row < rowCount; row++)
        {
            if (!isAllocated[row])
            {
                return row;
            }
        }

        return NO_ROW;
    }

    /** Allocates a row and sets its ASCII label, which is truncated if it is too long. */
    public void allocate(final int row, final String label)
    {
        final int offset = offset(row);
        final int length = Math.min(label.length(), MAX_LABEL_LENGTH);
        isAllocated[row] = true;
        begin(row, 0);
        buffer.putStringWithoutLengthAscii(offset + LABEL_OFFSET, label, 0, length);
        buffer.putInt(offset + LABEL_LENGTH_OFFSET, length);
        end(row);
    }

    /** Frees a row. Does nothing if the row is already free or out of range. */
    public void free(final int row)
    {
        if (row >= 0 && row < rowCount && isAllocated[row])
        {
            isAllocated[row] = false;
            begin(row, 0);
            buffer.putInt(offset(row) + LABEL_LENGTH_OFFSET, FREE);
            end(row);
        }
    }

    /**
     * Starts updating a row of this counter table, and resets the row's counters to 0. <code>key</code> is the ID of
     * the node or client that the row describes.
     */
    public void begin(final int row, final long key)
    {
        final int offset = offset(row);
        buffer.putLong(offset + VERSION_OFFSET, buffer.getLong(offset + VERSION_OFFSET) + 1);
        VarHandle.storeStoreFence();
        buffer.putLong(offset + KEY_OFFSET, key);
        // Avoid setMemory, which crashes JDK 17 if the mapped file has been truncated.
        for (int at = offset + VALUES_OFFSET; at < offset + rowLength; at += Long.BYTES)
        {
            buffer.putLong(at, 0);
        }
    }

    public void set(final int row, final CounterDescriptor descriptor, final long value)
    {
        buffer.putLong(offset(row) + VALUE_OFFSETS[descriptor.ordinal()], value);
    }

    public void set(final int row, final CounterDescriptor descriptor, final boolean value)
    {
        set(row, descriptor, value ? 1 : 0);
    }

    /** Returns a value. Only the writing thread may call this, because it ignores the seqlock. */
    public long get(final int row, final CounterDescriptor descriptor)
    {
        return buffer.getLong(offset(row) + VALUE_OFFSETS[descriptor.ordinal()]);
    }

    /** Completes a row update and makes it visible to readers. */
    public void end(final int row)
    {
        final int offset = offset(row);
        buffer.putLongRelease(offset + VERSION_OFFSET, buffer.getLong(offset + VERSION_OFFSET) + 1);
    }

    private static int[] valueOffsets()
    {
        final int[] offsets = new int[CounterDescriptor.values().length];
        for (final CounterScope scope : CounterScope.values())
        {
            final List<CounterDescriptor> columns = CounterDescriptor.of(scope);
            for (int i = 0; i < columns.size(); i++)
            {
                offsets[columns.get(i).ordinal()] = VALUES_OFFSET + i * Long.BYTES;
            }
        }

        return offsets;
    }

    private int offset(final int row)
    {
        return ROWS_OFFSET + row * rowLength;
    }
}
