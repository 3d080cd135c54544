package io.hearsay.internal.core.rings;

import io.hearsay.internal.core.wire.Unchecked;
import org.agrona.BitUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.ringbuffer.RingBuffer;

import static org.agrona.concurrent.ringbuffer.RecordDescriptor.ALIGNMENT;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.HEADER_LENGTH;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.lengthOffset;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.typeOffset;
import static org.agrona.concurrent.ringbuffer.RingBufferDescriptor.HEAD_CACHE_POSITION_OFFSET;
import static org.agrona.concurrent.ringbuffer.RingBufferDescriptor.HEAD_POSITION_OFFSET;
import static org.agrona.concurrent.ringbuffer.RingBufferDescriptor.TAIL_POSITION_OFFSET;

/**
 * Reads a many-to-one ring buffer whose producers are untrusted. The reader keeps a private copy of its position, reads
 * and validates each record length once, and never accesses memory outside the ring, even if Agrona's bounds checks are
 * disabled. Not thread-safe.
 */
public final class RingReader
{
    /** Returned if the ring is corrupt. The ring remains unreadable until {@link #reset()} is called. */
    public static final int CORRUPT = -1;

    /** Maximum number of bytes that {@link #skipClaim} scans per call when searching for the next record. */
    private static final int MAX_HOLE_LENGTH = 64 * 1024;

    private static final byte[] ZEROS = new byte[4 * 1024];

    private final AtomicBuffer buffer;
    private final int capacity;
    private long head;
    private boolean isCorrupt;
    private boolean isAborted;

    /**
     * Creates a reader that starts at the ring buffer's first unconsumed record. The ring buffer must have no other
     * reader.
     */
    public RingReader(final RingBuffer ring)
    {
        buffer = ring.buffer();
        capacity = ring.capacity();
        head = Unchecked.getLongVolatile(buffer, capacity + HEAD_POSITION_OFFSET);
        isCorrupt = head < 0 || (head & ALIGNMENT - 1) != 0;
    }

    /**
     * Reads up to {@code limit} records, counting padding, without wrapping around the end of the buffer. The records
     * are zeroed and released to the producers at the end of the call, or when the handler returns COMMIT. A record is
     * consumed even if its handler throws.
     *
     * @return the number of records read, or {@link #CORRUPT}, in which case some records may have been handled.
     */
    public int read(final ControlledMessageHandler handler, final int limit)
    {
        if (isCorrupt)
        {
            return CORRUPT;
        }

        isAborted = false;
        int count = 0;
        int start = (int)head & capacity - 1;
        int index = start;
        try
        {
            while (index < capacity && count < limit)
            {
                final int length = Unchecked.getIntVolatile(buffer, lengthOffset(index));
                if (length < HEADER_LENGTH || length > capacity - index)
                {
                    isCorrupt = length > 0 || count == 0 && !isHeadIntact();
                    break;
                }

                final int record = index;
                final int typeId = Unchecked.getInt(buffer, typeOffset(record));
                index += BitUtil.align(length, ALIGNMENT);
                count++;
                if (typeId == RingBuffer.PADDING_MSG_TYPE_ID)
                {
                    continue;
                }

                final ControlledMessageHandler.Action action =
                    handler.onMessage(typeId, buffer, record + HEADER_LENGTH, length - HEADER_LENGTH);
                if (action == ControlledMessageHandler.Action.ABORT)
                {
                    isAborted = true;
                    index = record;
                    count--;
                    break;
                }
                if (action == ControlledMessageHandler.Action.BREAK)
                {
                    break;
                }
                if (action == ControlledMessageHandler.Action.COMMIT)
                {
                    release(start, index - start);
                    start = index;
                }
            }
        }
        finally
        {
            if (index > start)
            {
                release(start, index - start);
            }
        }

        return isCorrupt ? CORRUPT : count;
    }

    /** Returns the position of the next record, in bytes since the ring was created or reset. */
    public long position()
    {
        return head;
    }

    /**
     * Returns the number of unread bytes, including uncommitted records. The value is capped at the ring's capacity.
     */
    public int unread()
    {
        final long length = Unchecked.getLongVolatile(buffer, capacity + TAIL_POSITION_OFFSET) - head;
        return (int)Math.max(0, Math.min(length, capacity));
    }

    /**
     * Returns true if the ring buffer is empty, which means that the read position equals the producers' write
     * position. A ring buffer with a corrupt write position counts as non-empty.
     */
    public boolean isEmpty()
    {
        return Unchecked.getLongVolatile(buffer, capacity + TAIL_POSITION_OFFSET) == head;
    }

    /** Returns true if the handler has left a record in the ring during the latest read. */
    public boolean isAborted()
    {
        return isAborted;
    }

    /** Returns true if a read would find a record. */
    public boolean isRecordCommitted()
    {
        return Unchecked.getIntVolatile(buffer, lengthOffset((int)head & capacity - 1)) >= HEADER_LENGTH;
    }

    /** Returns true if a producer has claimed the next record but not committed it. Later records must then wait. */
    public boolean isClaimOpen()
    {
        return unread() > 0 && Unchecked.getIntVolatile(buffer, lengthOffset((int)head & capacity - 1)) <= 0;
    }

    /**
     * Skips the next ring buffer record if its producer died after claiming space but before committing the record. If
     * the producer never wrote the record's length, this method searches for the start of the following record. Each
     * call searches at most 64 KiB.
     *
     * @return the number of bytes skipped, or {@link #CORRUPT} if the ring buffer is corrupt. The number is 0 if the
     *     ring buffer is empty or the next record is committed.
     */
    public int skipClaim()
    {
        final long unread = Unchecked.getLongVolatile(buffer, capacity + TAIL_POSITION_OFFSET) - head;
        final int index = (int)head & capacity - 1;
        if (isCorrupt || unread > capacity || (unread & ALIGNMENT - 1) != 0)
        {
            isCorrupt = true;
            return CORRUPT;
        }

        final int length = buffer.getIntVolatile(lengthOffset(index));
        if (unread <= 0 || length > 0)
        {
            return 0;
        }

        final int limit = (int)Math.min(unread, capacity - index);
        if (length != 0 && (length > -HEADER_LENGTH || length < -limit))
        {
            isCorrupt = true;
            return CORRUPT;
        }

        final int skipped = length == 0 ? holeLength(index, limit) : BitUtil.align(-length, ALIGNMENT);
        release(index, skipped);
        return skipped;
    }

    /** Empties the ring to recover from corruption. A concurrent producer may corrupt the ring again. */
    public void reset()
    {
        head = 0;
        isCorrupt = false;
        zero(0, capacity);
        Unchecked.putLongRelease(buffer, capacity + HEAD_POSITION_OFFSET, 0);
        buffer.putLongRelease(capacity + HEAD_CACHE_POSITION_OFFSET, 0);
        Unchecked.putLongRelease(buffer, capacity + TAIL_POSITION_OFFSET, 0);
    }

    /**
     * Returns the length of a ring buffer region that a producer reserved but never wrote. The region contains only
     * zeros, so its end is found by scanning for the next record's nonzero length field.
     */
    private int holeLength(final int index, final int limit)
    {
        final int end = index + Math.min(limit, MAX_HOLE_LENGTH);
        int at = index + ALIGNMENT;
        while (at < end && buffer.getIntVolatile(lengthOffset(at)) == 0)
        {
            at += ALIGNMENT;
        }

        return at - index;
    }

    /**
     * Returns false if another process overwrote the read position in shared memory. Producers rely on that position to
     * compute the free space.
     */
    private boolean isHeadIntact()
    {
        return Unchecked.getLongVolatile(buffer, capacity + HEAD_POSITION_OFFSET) == head;
    }

    private void release(final int index, final int length)
    {
        zero(index, length);
        head += length;
        Unchecked.putLongRelease(buffer, capacity + HEAD_POSITION_OFFSET, head);
    }

    /** Zeroes a range by copying from an array, because setMemory crashes JDK 17 if the mapped file was truncated. */
    private void zero(final int index, final int length)
    {
        final int end = index + length;
        for (int at = index; at < end; at += ZEROS.length)
        {
            buffer.putBytes(at, ZEROS, 0, Math.min(ZEROS.length, end - at));
        }
    }
}
