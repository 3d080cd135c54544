package io.hearsay.internal.core.counters;

import java.lang.invoke.VarHandle;

import io.hearsay.internal.core.wire.MemberRecordFlyweight;
import org.agrona.concurrent.AtomicBuffer;

/**
 * The shared memory in which an engine publishes the description of each member that has a row in the member table.
 * Slot n belongs to row n. The slot headers come first, followed by {@link #MAX_LENGTH} bytes for each description.
 * Fields use native byte order.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |        sequence lock (8), odd while the slot is written       |
 *  +---------------------------------------------------------------+
 *  |             node ID (8), or 0 if the slot is free             |
 *  +---------------------------------------------------------------+
 *  |                  length of the description (8)                |
 *  +---------------------------------------------------------------+
 * </pre>
 * Only the engine writes. Any thread or process may read.
 */
public final class MemberDescriptions
{
    public static final int MAX_LENGTH = MemberRecordFlyweight.MAX_DESCRIPTION_LENGTH;

    private static final int LOCK_OFFSET = 0;
    private static final int NODE_ID_OFFSET = LOCK_OFFSET + Long.BYTES;
    private static final int LENGTH_OFFSET = NODE_ID_OFFSET + Long.BYTES;
    private static final int HEADER_LENGTH = LENGTH_OFFSET + Long.BYTES;
    private static final int MAX_READ_ATTEMPTS = 1_000;

    private final AtomicBuffer buffer;
    private final int offset;
    private final int slotCount;

    /** Wraps the slots that start at an offset. If the buffer is too short for them, there are no slots. */
    public MemberDescriptions(final AtomicBuffer buffer, final int offset, final int slotCount)
    {
        this.buffer = buffer;
        this.offset = offset;
        final boolean isComplete =
            slotCount >= 0 && offset + (long)slotCount * (HEADER_LENGTH + MAX_LENGTH) <= buffer.capacity();
        this.slotCount = isComplete ? slotCount : 0;
    }

    public static int length(final int slotCount)
    {
        return slotCount * (HEADER_LENGTH + MAX_LENGTH);
    }

    public int slotCount()
    {
        return slotCount;
    }

    public void put(final int slot, final long nodeId, final byte[] description)
    {
        final int header = offset + slot * HEADER_LENGTH;
        final int length = Math.min(description.length, MAX_LENGTH);
        final long lock = buffer.getLong(header + LOCK_OFFSET);
        buffer.putLong(header + LOCK_OFFSET, lock + 1);
        VarHandle.storeStoreFence();
        buffer.putLong(header + NODE_ID_OFFSET, nodeId);
        buffer.putLong(header + LENGTH_OFFSET, length);
        buffer.putBytes(descriptionOffset(slot), description, 0, length);
        buffer.putLongRelease(header + LOCK_OFFSET, lock + 2);
    }

    public void free(final int slot)
    {
        put(slot, 0, new byte[0]);
    }

    /** Returns the ID of the member in a slot, or 0 if the slot is free. */
    public long nodeId(final int slot)
    {
        return buffer.getLongVolatile(offset + slot * HEADER_LENGTH + NODE_ID_OFFSET);
    }

    /**
     * Returns a copy of a member's description. Returns null if the slot belongs to another member, is corrupt, or is
     * being written by an engine that is paused or dead.
     */
    public byte[] get(final int slot, final long nodeId)
    {
        final int header = offset + slot * HEADER_LENGTH;
        for (int i = 0; i < MAX_READ_ATTEMPTS; i++)
        {
            final long lock = buffer.getLongVolatile(header + LOCK_OFFSET);
            final long length = buffer.getLong(header + LENGTH_OFFSET);
            final boolean isValid = nodeId(slot) == nodeId && length >= 0 && length <= MAX_LENGTH;
            final byte[] description = isValid && (lock & 1) == 0 ? new byte[(int)length] : null;
            if (description != null)
            {
                buffer.getBytes(descriptionOffset(slot), description);
            }
            VarHandle.acquireFence();
            if ((lock & 1) == 0 && lock == buffer.getLongVolatile(header + LOCK_OFFSET))
            {
                return description;
            }
        }
        return null;
    }

    private int descriptionOffset(final int slot)
    {
        return offset + slotCount * HEADER_LENGTH + slot * MAX_LENGTH;
    }
}
