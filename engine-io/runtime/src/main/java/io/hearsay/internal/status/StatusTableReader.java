package io.hearsay.internal.status;

import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTableDescriptor;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.counters.CounterTableDescriptor.COLUMN_COUNT_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.COLUMN_IDS_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.KEY_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.LABEL_LENGTH_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.LABEL_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.MAX_LABEL_LENGTH;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.ROWS_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.VALUES_OFFSET;
import static io.hearsay.internal.core.counters.CounterTableDescriptor.VERSION_OFFSET;

/**
 * Reads consistent rows from a counter table while the engine updates it. Columns are matched by counter ID, and all
 * lengths are bounds-checked because the file may be corrupt.
 */
final class StatusTableReader
{
    /**
     * The maximum number of attempts to read a row of counters consistently. Without a limit, the reader would keep
     * spinning if the engine was paused or died while updating the row.
     */
    private static final int MAX_ATTEMPTS = 1_000;

    private static final Pattern UNPRINTABLE = Pattern.compile("[^ -~]");
    private static final int MAX_COLUMNS = (ROWS_OFFSET - COLUMN_IDS_OFFSET) / Integer.BYTES;

    private final AtomicBuffer buffer;
    private final int rowCount;
    private final int rowLength;
    private final CounterDescriptor[] columns;
    private final UnsafeBuffer copy;
    /**
     * The last consistent copy of each row of counters, or null. The reader falls back to this copy if the engine is in
     * the middle of updating the row.
     */
    private final StatusRow[] lastRows;

    /** Creates a reader for the table at the start of the buffer. Columns with unknown IDs are ignored. */
    StatusTableReader(final AtomicBuffer buffer, final CounterScope scope, final int rowCount)
    {
        final List<CounterDescriptor> known = CounterDescriptor.of(scope);
        final int rowsLength = Math.max(0, buffer.capacity() - ROWS_OFFSET);
        final int columnCount = rowsLength == 0 ? 0 : buffer.getInt(COLUMN_COUNT_OFFSET);
        this.buffer = buffer;
        columns = new CounterDescriptor[Math.min(MAX_COLUMNS, Math.max(0, columnCount))];
        rowLength = CounterTableDescriptor.rowLength(columns.length);
        this.rowCount = Math.min(rowsLength / rowLength, Math.max(0, rowCount));
        lastRows = new StatusRow[this.rowCount];
        copy = new UnsafeBuffer(new byte[rowLength]);
        for (int i = 0; i < columns.length; i++)
        {
            final int id = buffer.getInt(COLUMN_IDS_OFFSET + i * Integer.BYTES);
            columns[i] = known.stream().filter(descriptor -> descriptor.id() == id).findFirst().orElse(null);
        }
    }

    /** Returns the length of the table in bytes, limited to the buffer's capacity. */
    int length()
    {
        return Math.min(buffer.capacity(), ROWS_OFFSET + rowCount * rowLength);
    }

    List<StatusRow> read()
    {
        final List<StatusRow> rows = new ArrayList<>();
        for (int row = 0; row < rowCount; row++)
        {
            final StatusRow current = refresh(row);
            if (current != null)
            {
                rows.add(current);
            }
        }
        return rows;
    }

    /** Returns the row with a key, if there is one, without copying the others. */
    List<StatusRow> find(final long key)
    {
        for (int row = 0; row < rowCount; row++)
        {
            final StatusRow current = buffer.getLong(ROWS_OFFSET + row * rowLength + KEY_OFFSET) == key ?
                refresh(row) : null;
            if (current != null && current.key() == key)
            {
                return List.of(current);
            }
        }
        return List.of();
    }

    private StatusRow refresh(final int row)
    {
        if (copyOf(ROWS_OFFSET + row * rowLength))
        {
            final int labelLength = copy.getInt(LABEL_LENGTH_OFFSET);
            lastRows[row] =
                labelLength < 0 ? null : new StatusRow(copy.getLong(KEY_OFFSET), label(labelLength), values());
        }
        return lastRows[row];
    }

    private boolean copyOf(final int offset)
    {
        for (int i = 0; i < MAX_ATTEMPTS; i++)
        {
            final long version = buffer.getLongVolatile(offset + VERSION_OFFSET);
            copy.putBytes(0, buffer, offset, rowLength);
            VarHandle.acquireFence();
            if ((version & 1) == 0 && version == buffer.getLongVolatile(offset + VERSION_OFFSET))
            {
                return true;
            }
            Thread.onSpinWait();
        }

        return false;
    }

    private String label(final int length)
    {
        final String label = copy.getStringWithoutLengthAscii(LABEL_OFFSET, Math.min(length, MAX_LABEL_LENGTH));
        return UNPRINTABLE.matcher(label).replaceAll("?");
    }

    private Map<CounterDescriptor, Long> values()
    {
        final Map<CounterDescriptor, Long> values = new EnumMap<>(CounterDescriptor.class);
        for (int i = 0; i < columns.length; i++)
        {
            if (columns[i] != null)
            {
                values.put(columns[i], copy.getLong(VALUES_OFFSET + i * Long.BYTES));
            }
        }

        return values;
    }
}
