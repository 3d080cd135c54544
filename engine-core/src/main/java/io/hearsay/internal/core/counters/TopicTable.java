package io.hearsay.internal.core.counters;

import java.lang.invoke.VarHandle;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.wire.TopicPrefix;
import org.agrona.concurrent.AtomicBuffer;

/**
 * The shared memory in which an engine lists its busiest topics. The slot headers come first, followed by
 * {@link TopicPrefix#MAX_NAME_LENGTH} bytes for each name. Fields use native byte order.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |        sequence lock (8), odd while the slot is written       |
 *  +---------------------------------------------------------------+
 *  |           message count (8), or 0 if the slot is free         |
 *  +---------------------------------------------------------------+
 *  |           last seen, milliseconds since the epoch (8)         |
 *  +---------------------------------------------------------------+
 *  |                          topic number                         |
 *  +---------------------------------------------------------------+
 *  |             length of the name, or 0 if it is unknown         |
 *  +---------------------------------------------------------------+
 * </pre>
 * Only the engine writes. Any thread or process may read.
 */
public final class TopicTable
{
    public static final int MAX_TOPICS = 128;

    private static final int LOCK_OFFSET = 0;
    private static final int COUNT_OFFSET = LOCK_OFFSET + Long.BYTES;
    private static final int LAST_SEEN_OFFSET = COUNT_OFFSET + Long.BYTES;
    private static final int NUMBER_OFFSET = LAST_SEEN_OFFSET + Long.BYTES;
    private static final int NAME_LENGTH_OFFSET = NUMBER_OFFSET + Integer.BYTES;
    private static final int HEADER_LENGTH = NAME_LENGTH_OFFSET + Integer.BYTES;
    private static final int MAX_READ_ATTEMPTS = 1_000;
    private static final double ROUNDING_TOLERANCE = 1e-9;

    private final AtomicBuffer buffer;
    private final int offset;
    private final int slotCount;

    /** The fraction of a message by which each slot's count has been rounded up. Only the writer uses it. */
    private final double[] excess = new double[MAX_TOPICS];

    /**
     * A copy of one slot.
     *
     * @param name the untrusted name, or an empty string if the topic has no known name.
     * @param messageCount the estimated number of messages since the topic was added to the table.
     */
    public record Row(int number, String name, long messageCount, long lastSeenMs)
    {
        /** Returns the name, or the number if the topic has no known name. */
        public String label()
        {
            return name.isEmpty() ? Integer.toString(number) : name;
        }
    }

    /**
     * Wraps the slots that start at an offset. If the buffer is too short for them, there are no slots.
     *
     * @param rowCount the engine's <code>statusRows</code>.
     */
    public TopicTable(final AtomicBuffer buffer, final long offset, final int rowCount)
    {
        this.buffer = buffer;
        this.offset = (int)offset;
        final boolean isComplete = rowCount >= 0 && offset >= 0 && offset + length(rowCount) <= buffer.capacity();
        slotCount = isComplete ? Math.min(rowCount, MAX_TOPICS) : 0;
    }

    /** Returns the label of a topic, or an empty string if it is not one of the application's busiest topics. */
    public static String labelOf(final long number, final List<Row> rows)
    {
        return rows.stream().filter(row -> row.number == number).map(Row::label).findFirst().orElse("");
    }

    public static int length(final int rowCount)
    {
        return Math.min(rowCount, MAX_TOPICS) * (HEADER_LENGTH + TopicPrefix.MAX_NAME_LENGTH);
    }

    public int slotCount()
    {
        return slotCount;
    }

    /** Adds a positive, possibly fractional number of messages to a slot, which starts again if its topic changes. */
    public void add(final int slot, final int topic, final double messageCount, final long nowMs)
    {
        final int header = headerOffset(slot);
        final long lock = beginWrite(header);
        if (buffer.getInt(header + NUMBER_OFFSET) != topic)
        {
            buffer.putInt(header + NUMBER_OFFSET, topic);
            buffer.putInt(header + NAME_LENGTH_OFFSET, 0);
            buffer.putLong(header + COUNT_OFFSET, 0);
            excess[slot] = 0;
        }
        final long rounded = (long)Math.ceil(messageCount - excess[slot] - ROUNDING_TOLERANCE);
        excess[slot] += rounded - messageCount;
        buffer.putLong(header + COUNT_OFFSET, buffer.getLong(header + COUNT_OFFSET) + rounded);
        buffer.putLong(header + LAST_SEEN_OFFSET, nowMs);
        buffer.putLongRelease(header + LOCK_OFFSET, lock + 1);
    }

    public boolean hasName(final int slot)
    {
        return buffer.getInt(headerOffset(slot) + NAME_LENGTH_OFFSET) != 0;
    }

    /** Sets the name of a slot's topic. The length must not exceed {@link TopicPrefix#MAX_NAME_LENGTH}. */
    public void putName(final int slot, final byte[] name, final int length)
    {
        final int header = headerOffset(slot);
        final long lock = beginWrite(header);
        buffer.putBytes(nameOffset(slot), name, 0, length);
        buffer.putInt(header + NAME_LENGTH_OFFSET, length);
        buffer.putLongRelease(header + LOCK_OFFSET, lock + 1);
    }

    /** Copies the slots that are in use. Omits a slot that is corrupt, or that a paused or dead engine is writing. */
    public List<Row> read()
    {
        final List<Row> rows = new ArrayList<>();
        for (int slot = 0; slot < slotCount; slot++)
        {
            final Row row = read(slot);
            if (row != null)
            {
                rows.add(row);
            }
        }
        return rows;
    }

    private Row read(final int slot)
    {
        final int header = headerOffset(slot);
        for (int i = 0; i < MAX_READ_ATTEMPTS; i++)
        {
            final long lock = buffer.getLongVolatile(header + LOCK_OFFSET);
            final Row row = (lock & 1) == 0 ? copy(slot) : null;
            VarHandle.acquireFence();
            if ((lock & 1) == 0 && lock == buffer.getLongVolatile(header + LOCK_OFFSET))
            {
                return row;
            }
        }
        return null;
    }

    private Row copy(final int slot)
    {
        final int header = headerOffset(slot);
        final long count = buffer.getLong(header + COUNT_OFFSET);
        final int nameLength = buffer.getInt(header + NAME_LENGTH_OFFSET);
        if (count <= 0 || nameLength < 0 || nameLength > TopicPrefix.MAX_NAME_LENGTH)
        {
            return null;
        }

        final byte[] name = new byte[nameLength];
        buffer.getBytes(nameOffset(slot), name);
        return new Row(
            buffer.getInt(header + NUMBER_OFFSET), new String(name, StandardCharsets.UTF_8), count,
            buffer.getLong(header + LAST_SEEN_OFFSET));
    }

    private long beginWrite(final int header)
    {
        final long lock = buffer.getLong(header + LOCK_OFFSET) | 1;
        buffer.putLong(header + LOCK_OFFSET, lock);
        VarHandle.storeStoreFence();
        return lock;
    }

    private int headerOffset(final int slot)
    {
        return offset + slot * HEADER_LENGTH;
    }

    private int nameOffset(final int slot)
    {
        return offset + slotCount * HEADER_LENGTH + slot * TopicPrefix.MAX_NAME_LENGTH;
    }
}
