package io.hearsay.internal.client.table;

import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.EntryHandler;
import io.hearsay.internal.core.table.TableReader;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps a copy of each table write that a client has submitted and the engine has not applied yet, so that the client
 * reads its own writes.
 * <p>
 * The copies are stored in a circular buffer and chained by key hash, newest first. Writers hold the write lock, so
 * that the copies have the same order as the writes in the publication ring. Readers take no lock and never retry. A
 * copy is overwritten only after the engine has applied its write, so a reader that loses a race reads the table.
 * <pre>
 *  +--------------------+----------------------+------------------+-------------+-------+
 *  | ring position      | position of previous | entry length (4) | padding (4) | entry |
 *  | after the write (8)| copy in the chain (8)|                  |             |       |
 *  +--------------------+----------------------+------------------+-------------+-------+
 * </pre>
 * The caller must keep the connection's shared memory mapped.
 */
final class PendingWrites
{
    /** Result of {@link #get}: no write to the key is pending. */
    static final int NOT_PENDING = -2;

    static final int CAPACITY = 256 * 1024;
    private static final int SLOT_COUNT = 1_024;
    private static final int RING_POSITION_OFFSET = 0;
    private static final int PREVIOUS_OFFSET = RING_POSITION_OFFSET + Long.BYTES;
    private static final int LENGTH_OFFSET = PREVIOUS_OFFSET + Long.BYTES;
    private static final int ENTRY_OFFSET = LENGTH_OFFSET + Long.BYTES;

    private final LongSupplier appliedPosition;
    private final NanoClock clock;
    private final AtomicLongArray newestBySlot = new AtomicLongArray(SLOT_COUNT);

    /** Allocated by the first write. A copy that starts near the end extends past the capacity instead of wrapping. */
    private UnsafeBuffer buffer;

    /** The positions start above 0, so that 0 marks the end of a chain. */
    private long head = CAPACITY;
    private volatile long tail = CAPACITY;
    private volatile long lastRingPosition;
    private long storedLength;

    /**
     * Creates an empty buffer.
     *
     * @param appliedPosition returns the position in the publication ring up to which the engine has applied writes.
     */
    PendingWrites(final LongSupplier appliedPosition, final NanoClock clock)
    {
        this.clock = clock;
        this.appliedPosition = appliedPosition;
    }

    /**
     * Discards the writes that the engine has applied, and returns the table space in bytes that the remaining writes
     * may need. The caller must hold the write lock.
     */
    long update()
    {
        final long applied = appliedPosition.getAsLong();
        long position = tail;
        while (position < head && buffer.getLong(offset(position) + RING_POSITION_OFFSET) <= applied)
        {
            final int length = buffer.getInt(offset(position) + LENGTH_OFFSET);
            storedLength -= TableReader.storedLength(length);
            position += footprint(length);
        }
        tail = position;
        return storedLength;
    }

    /** Returns true if a write to any key in the given {@linkplain #slot slot} is pending. */
    boolean isPending(final int slot)
    {
        final long position = newestBySlot.get(slot);
        if (position < tail)
        {
            return false;
        }
        final long ringPosition = buffer.getLong(offset(position) + RING_POSITION_OFFSET);
        return isIntact(position) && ringPosition > appliedPosition.getAsLong();
    }

    /** Returns true if an entry can be added. The caller must hold the write lock. */
    boolean hasCapacity(final int length)
    {
        return head - tail + footprint(length) <= CAPACITY;
    }

    /** Returns true if entries of all these lengths can be added. The caller must hold the write lock. */
    boolean hasCapacity(final int[] lengths)
    {
        return head - tail + Arrays.stream(lengths).mapToLong(PendingWrites::footprint).sum() <= CAPACITY;
    }

    /** Adds a write after {@link #hasCapacity} has returned true. The caller must hold the write lock. */
    void add(final DirectBuffer entry, final int length, final long ringPosition)
    {
        if (buffer == null)
        {
            buffer = new UnsafeBuffer(new byte[CAPACITY + footprint(EntryFlyweight.MAX_LENGTH)]);
        }

        // A reader must see the new tail before it can see overwritten bytes.
        VarHandle.storeStoreFence();
        final int offset = offset(head);
        final int slot = slot(entry);
        buffer.putLong(offset + RING_POSITION_OFFSET, ringPosition);
        buffer.putLong(offset + PREVIOUS_OFFSET, newestBySlot.get(slot));
        buffer.putInt(offset + LENGTH_OFFSET, length);
        buffer.putBytes(offset + ENTRY_OFFSET, entry, 0, length);
        newestBySlot.set(slot, head);
        head += footprint(length);
        storedLength += TableReader.storedLength(length);
        lastRingPosition = ringPosition;
    }

    /**
     * Looks up the newest pending write to a key.
     *
     * @param key an entry that contains the table name and the key.
     * @param copy receives the whole entry at offset 0. Its contents are undefined if the result is negative.
     * @return the length of the value, {@link TableReader#NO_VALUE} for a removal, or {@link #NOT_PENDING}.
     */
    int get(final DirectBuffer key, final ExpandableArrayBuffer copy)
    {
        final long applied = appliedPosition.getAsLong();
        long position = lastRingPosition <= applied ? 0 : newestBySlot.get(slot(key));
        while (position >= tail)
        {
            final int entry = offset(position) + ENTRY_OFFSET;
            final long ringPosition = buffer.getLong(offset(position) + RING_POSITION_OFFSET);
            final long previous = buffer.getLong(offset(position) + PREVIOUS_OFFSET);
            final int length = buffer.getInt(offset(position) + LENGTH_OFFSET);
            if (!isIntact(position) || ringPosition <= applied)
            {
                break;
            }
            if (EntryFlyweight.isSameKey(key, 0, buffer, entry))
            {
                final int valueOffset = EntryFlyweight.valueOffset(buffer, entry);
                final int valueLength = Math.max(0, length - valueOffset);
                final boolean isRemoved = isRemoval(buffer, entry);
                copy.putBytes(0, buffer, entry, length);
                if (!isIntact(position))
                {
                    return NOT_PENDING;
                }
                return isRemoved ? TableReader.NO_VALUE : valueLength;
            }
            position = previous;
        }
        return NOT_PENDING;
    }

    /**
     * Copies the newest pending write to a key, and returns false if there is none. The caller must hold the write
     * lock, and must have called {@link #update()}.
     */
    boolean copyNewest(final DirectBuffer key, final ExpandableArrayBuffer copy)
    {
        for (long position = newestBySlot.get(slot(key));
            position >= tail;
            position = buffer.getLong(offset(position) + PREVIOUS_OFFSET))
        {
            final int entry = offset(position) + ENTRY_OFFSET;
            if (EntryFlyweight.isSameKey(key, 0, buffer, entry))
            {
                copy.putBytes(0, buffer, entry, buffer.getInt(offset(position) + LENGTH_OFFSET));
                return true;
            }
        }

        return false;
    }

    /** Passes each pending write to the handler in the given buffer. For each key, newer writes come first. */
    void forEach(final ExpandableArrayBuffer copy, final EntryHandler handler)
    {
        final long applied = appliedPosition.getAsLong();
        for (int slot = lastRingPosition <= applied ? SLOT_COUNT : 0; slot < SLOT_COUNT; slot++)
        {
            long position = newestBySlot.get(slot);
            while (position >= tail)
            {
                final long ringPosition = buffer.getLong(offset(position) + RING_POSITION_OFFSET);
                final long previous = buffer.getLong(offset(position) + PREVIOUS_OFFSET);
                final int length = buffer.getInt(offset(position) + LENGTH_OFFSET);
                if (!isIntact(position) || ringPosition <= applied)
                {
                    break;
                }
                copy.putBytes(0, buffer, offset(position) + ENTRY_OFFSET, length);
                if (isIntact(position))
                {
                    handler.onEntry(copy, 0, length);
                }
                position = previous;
            }
        }
    }

    /** Returns true if a pending write removes its key, or has expired while it was waiting. */
    boolean isRemoval(final DirectBuffer write, final int entry)
    {
        return EntryFlyweight.isRemoved(write, entry) || EntryFlyweight.hasExpiry(write, entry) &&
            clock.nanoTime() - EntryFlyweight.pendingDeadlineNs(write, entry) >= 0;
    }

    private boolean isIntact(final long position)
    {
        VarHandle.loadLoadFence();
        return position >= tail;
    }

    static int slot(final DirectBuffer entry)
    {
        return EntryFlyweight.keyHash(entry, 0, 0) & SLOT_COUNT - 1;
    }

    private static int offset(final long position)
    {
        return (int)position & CAPACITY - 1;
    }

    private static int footprint(final int length)
    {
        return BitUtil.align(ENTRY_OFFSET + length, Long.BYTES);
    }
}
