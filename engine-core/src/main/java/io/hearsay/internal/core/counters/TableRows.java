package io.hearsay.internal.core.counters;

import java.lang.invoke.VarHandle;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.AtomicBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The shared memory in which an engine publishes the size and the write count of each replicated table. The slot
 * {@link #OTHERS} has no name, and contains the sums for all tables that have no slot. Fields use native byte order.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |      sequence lock (8), odd while the slot changes its table  |
 *  +---------------------------------------------------------------+
 *  |                         key count (8)                         |
 *  +---------------------------------------------------------------+
 *  |          number of those keys that have an expiry (8)         |
 *  +---------------------------------------------------------------+
 *  |                    length of the values (8)                   |
 *  +---------------------------------------------------------------+
 *  |                        write count (8)                        |
 *  +---------------+-----------------------------------------------+
 *  |  name length  |   name in UTF-8 (255)                        ...
 *  +---------------+-----------------------------------------------+
 * </pre>
 * Only the engine writes. Any thread or process may read.
 */
@NullMarked
public final class TableRows
{
    public static final int MAX_TABLES = 256;
    public static final int OTHERS = 0;

    /** Result of {@link #exactKeyCount}: the slot does not determine the size of the table. */
    public static final int UNKNOWN = -1;

    private static final int LOCK_OFFSET = 0;
    private static final int KEY_COUNT_OFFSET = LOCK_OFFSET + Long.BYTES;
    private static final int EXPIRING_COUNT_OFFSET = KEY_COUNT_OFFSET + Long.BYTES;
    private static final int VALUE_LENGTH_OFFSET = EXPIRING_COUNT_OFFSET + Long.BYTES;
    private static final int WRITE_COUNT_OFFSET = VALUE_LENGTH_OFFSET + Long.BYTES;
    private static final int NAME_LENGTH_OFFSET = WRITE_COUNT_OFFSET + Long.BYTES;
    private static final int NAME_OFFSET = NAME_LENGTH_OFFSET + Byte.BYTES;
    private static final int SLOT_LENGTH = NAME_OFFSET + 255;

    private final AtomicBuffer buffer;
    private final int offset;
    private final int slotCount;

    /**
     * A copy of one slot.
     *
     * @param name the untrusted name, or an empty string for the tables that have no slot.
     * @param keyCount the number of keys that have a visible value.
     * @param length the bytes of the tables' capacity that the values occupy, including hidden values.
     * @param writeCount the number of writes and removals that this node has stored since the table got its slot.
     */
    public record Row(String name, long keyCount, long length, long writeCount)
    {
    }

    /**
     * Wraps the slots that start at an offset. If the buffer is too short for them, there are no slots.
     *
     * @param rowCount the engine's <code>statusRows</code>.
     */
    public TableRows(final AtomicBuffer buffer, final long offset, final int rowCount)
    {
        this.buffer = buffer;
        this.offset = (int)offset;
        slotCount = offset >= 0 && offset + length(rowCount) <= buffer.capacity() ? slotCount(rowCount) : 0;
    }

    static int length(final int rowCount)
    {
        return slotCount(rowCount) * SLOT_LENGTH;
    }

    private static int slotCount(final int rowCount)
    {
        return rowCount <= 0 ? 0 : 1 + Math.min(rowCount, MAX_TABLES);
    }

    /** Returns the number of slots, including {@link #OTHERS}. */
    public int slotCount()
    {
        return slotCount;
    }

    /** Returns true if a slot's table has no values. */
    public boolean isEmpty(final int slot)
    {
        return buffer.getLong(slotOffset(slot) + VALUE_LENGTH_OFFSET) == 0;
    }

    /** Gives an empty slot to a table whose name has at most 255 bytes. */
    public void assign(final int slot, final DirectBuffer name, final int nameOffset, final int nameLength)
    {
        final int start = slotOffset(slot);
        final long lock = buffer.getLong(start + LOCK_OFFSET) | 1;
        buffer.putLong(start + LOCK_OFFSET, lock);
        VarHandle.storeStoreFence();
        buffer.putLong(start + WRITE_COUNT_OFFSET, 0);
        buffer.putByte(start + NAME_LENGTH_OFFSET, (byte)nameLength);
        buffer.putBytes(start + NAME_OFFSET, name, nameOffset, nameLength);
        buffer.putLongRelease(start + LOCK_OFFSET, lock + 1);
    }

    /** Adds to the fields of a slot. A reader that sees the key of an expiring value also sees its expiry. */
    public void add(final int slot, final int keyCount, final int expiringCount, final int length, final int writeCount)
    {
        final int start = slotOffset(slot);
        addTo(start + EXPIRING_COUNT_OFFSET, Math.max(0, expiringCount));
        addTo(start + KEY_COUNT_OFFSET, keyCount);
        addTo(start + EXPIRING_COUNT_OFFSET, Math.min(0, expiringCount));
        addTo(start + VALUE_LENGTH_OFFSET, length);
        addTo(start + WRITE_COUNT_OFFSET, writeCount);
    }

    /** Returns the slot of a table, or {@link #OTHERS}. The slot can pass to another table at any time. */
    public int find(final byte[] name)
    {
        for (int slot = OTHERS + 1; slot < slotCount; slot++)
        {
            if (hasName(slotOffset(slot), name))
            {
                return slot;
            }
        }
        return OTHERS;
    }

    /**
     * Returns the number of keys in a table. The result is {@link #UNKNOWN} unless the slot belongs to that table, and
     * if a value may have expired without the engine having noticed.
     */
    public int exactKeyCount(final int slot, final byte[] name)
    {
        if (slot == OTHERS || slot >= slotCount)
        {
            return UNKNOWN;
        }

        final int start = slotOffset(slot);
        final long lock = buffer.getLongVolatile(start + LOCK_OFFSET);
        final boolean wasExpiring = buffer.getLongVolatile(start + EXPIRING_COUNT_OFFSET) != 0;
        final long count = buffer.getLongVolatile(start + KEY_COUNT_OFFSET);
        final boolean isExact = !wasExpiring && buffer.getLongVolatile(start + EXPIRING_COUNT_OFFSET) == 0 &&
            hasName(start, name);
        VarHandle.acquireFence();
        final boolean isConsistent = (lock & 1) == 0 && lock == buffer.getLongVolatile(start + LOCK_OFFSET);
        return isExact && isConsistent && count >= 0 && count <= Integer.MAX_VALUE ? (int)count : UNKNOWN;
    }

    private boolean hasName(final int start, final byte[] name)
    {
        boolean isEqual = Byte.toUnsignedInt(buffer.getByte(start + NAME_LENGTH_OFFSET)) == name.length;
        for (int i = 0; isEqual && i < name.length; i++)
        {
            isEqual = buffer.getByte(start + NAME_OFFSET + i) == name[i];
        }
        return isEqual;
    }

    /** Copies the slots that have values or writes. Omits a slot that is being given to another table. */
    public List<Row> read()
    {
        final List<Row> rows = new ArrayList<>();
        for (int slot = 0; slot < slotCount; slot++)
        {
            final int start = slotOffset(slot);
            final long lock = buffer.getLongVolatile(start + LOCK_OFFSET);
            final Row row = copy(start);
            VarHandle.acquireFence();
            final boolean isConsistent = (lock & 1) == 0 && lock == buffer.getLongVolatile(start + LOCK_OFFSET);
            if (isConsistent && (row.length > 0 || row.writeCount > 0))
            {
                rows.add(row);
            }
        }
        return rows;
    }

    private Row copy(final int start)
    {
        final byte[] name = new byte[Byte.toUnsignedInt(buffer.getByte(start + NAME_LENGTH_OFFSET))];
        buffer.getBytes(start + NAME_OFFSET, name);
        return new Row(
            new String(name, StandardCharsets.UTF_8),
            buffer.getLongVolatile(start + KEY_COUNT_OFFSET),
            buffer.getLongVolatile(start + VALUE_LENGTH_OFFSET),
            buffer.getLongVolatile(start + WRITE_COUNT_OFFSET));
    }

    private void addTo(final int field, final int amount)
    {
        if (amount != 0)
        {
            buffer.putLongRelease(field, buffer.getLong(field) + amount);
        }
    }

    private int slotOffset(final int slot)
    {
        return offset + slot * SLOT_LENGTH;
    }
}
