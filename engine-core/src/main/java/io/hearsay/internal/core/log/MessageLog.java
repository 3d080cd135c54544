package io.hearsay.internal.core.log;

import static io.hearsay.internal.core.log.RecordDescriptor.UNACKED;
import static io.hearsay.internal.core.log.RecordDescriptor.PADDING;
import static io.hearsay.internal.core.log.RecordDescriptor.aligned;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;

import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.BitUtil;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A circular off-heap log of the messages that this node retains (see {@link RecordDescriptor}). When space is needed,
 * the oldest records are evicted, provided that all reader cursors have passed them. An
 * {@link RecordDescriptor#UNACKED} record is relocated to the head instead. Callers limit such records to half of the
 * log, which leaves the other half for new records.
 * <p>
 * A <em>position</em> counts all bytes ever appended, and an <em>offset</em> is the corresponding index in the buffer.
 * <p>
 * The replicated table also stores its entries in such a log, which other threads read concurrently. These readers find
 * the head and tail positions in a trailer at the end of the buffer. The head only advances over complete records, and
 * the tail advances before a record is overwritten.
 */
public final class MessageLog
{
    /** Result of {@link #claim}: the log is full and no record can be evicted. */
    public static final int FULL = -1;

    /** Maximum record length, which fits the largest batch that a datagram can carry. */
    public static final int MAX_RECORD_LENGTH =
        aligned(RecordDescriptor.BODY_OFFSET + PacketFlyweight.MAX_PACKET_LENGTH - PacketFlyweight.BODY_OFFSET);

    public static final int MIN_CAPACITY = 64 * 1024;

    /**
     * The offset of the field that stores the log's head (append position). The offset is relative to the trailer at
     * the end of the log buffer.
     */
    public static final int HEAD_OFFSET = 0;

    /** Offset of the log's tail position within the trailer at the end of the log buffer. */
    public static final int TAIL_OFFSET = HEAD_OFFSET + BitUtil.CACHE_LINE_LENGTH;

    public static final int TRAILER_LENGTH = TAIL_OFFSET + BitUtil.CACHE_LINE_LENGTH;

    private final UnsafeBuffer buffer;
    private final int capacity;
    private final int mask;

    /**
     * The number of bytes that the log always keeps free, so that its oldest record can be saved from eviction by
     * appending a copy. The number includes the padding that is needed if the log must wrap around before the copy.
     */
    private final int relocationReserve;
    private final EvictionHandler evictionHandler;
    private LogCursor[] cursors = new LogCursor[0];
    private long head;
    private long tail;
    private long unackedLength;

    public MessageLog(final int capacity, final EvictionHandler evictionHandler)
    {
        this(new UnsafeBuffer(ByteBuffer.allocateDirect(capacity + TRAILER_LENGTH)), evictionHandler);
    }

    /**
     * Creates a log in the given memory, which must be zeroed or contain an existing log. The memory length is the log
     * capacity plus {@link #TRAILER_LENGTH}. The capacity must be a power of two of at least 64 KiB.
     */
    public MessageLog(final UnsafeBuffer memory, final EvictionHandler evictionHandler)
    {
        this(memory, MAX_RECORD_LENGTH, evictionHandler);
    }

    /**
     * Creates a log with a custom maximum record length. The given memory must either be zeroed or contain an existing
     * log.
     */
    public MessageLog(final UnsafeBuffer memory, final int maxRecordLength, final EvictionHandler evictionHandler)
    {
        capacity = memory.capacity() - TRAILER_LENGTH;
        if (!BitUtil.isPowerOfTwo(capacity) || capacity < MIN_CAPACITY)
        {
            throw new IllegalArgumentException(
                "The log capacity must be a power of two of at least 64 KiB, but is " + capacity + " bytes.");
        }

        this.mask = capacity - 1;
        this.relocationReserve = 2 * maxRecordLength;
        this.buffer = memory;
        this.evictionHandler = evictionHandler;
        head = memory.getLong(capacity + HEAD_OFFSET);
        tail = memory.getLong(capacity + TAIL_OFFSET);
    }

    public UnsafeBuffer buffer()
    {
        return buffer;
    }

    public int capacity()
    {
        return capacity;
    }

    public long head()
    {
        return head;
    }

    public long tail()
    {
        return tail;
    }

    /** Returns the total aligned length of all unacknowledged records. */
    public long unackedLength()
    {
        return unackedLength;
    }

    public int offset(final long position)
    {
        return (int)position & mask;
    }

    /**
     * Converts a record's offset in the circular buffer to its log position, which never wraps around. The record must
     * still be in the log. This is the inverse of {@link #offset}.
     */
    public long position(final int offset)
    {
        return tail + ((offset - offset(tail)) & mask);
    }

    /** Returns the position after the record at the given position. */
    public long next(final long position)
    {
        return position + aligned(RecordDescriptor.length(buffer, offset(position)));
    }

    /**
     * Registers a read cursor with the log. The cursor's position must be between the log's tail (oldest record) and
     * head (append position), inclusive.
     */
    public void add(final LogCursor cursor, final long position)
    {
        cursor.position(position);
        cursors = ArrayUtil.add(cursors, cursor);
    }

    public void remove(final LogCursor cursor)
    {
        cursors = ArrayUtil.remove(cursors, cursor);
    }

    /**
     * Returns true if the log cannot evict its oldest record because the given cursor still has to read that record.
     */
    public boolean isBlockedBy(final LogCursor cursor)
    {
        return cursor.preventsEviction() && cursor.position() == tail;
    }

    /** Returns true if any reader has advanced beyond the given log position. */
    public boolean isPassed(final long position)
    {
        for (final LogCursor cursor : cursors)
        {
            if (cursor.position() > position)
            {
                return true;
            }
        }

        return false;
    }

    /**
     * Reserves space for a record at the head of the log, and ensures that {@code spare} further bytes remain free. If
     * necessary, evicts old records that the readers have consumed. The record becomes part of the log only when
     * {@link #append} is called.
     *
     * @return the offset at which to write the record, or {@link #FULL}.
     */
    public int claim(final int length, final int spare)
    {
        return hasCapacity(length, spare) ? pad(aligned(length)) : FULL;
    }

    /**
     * Returns true if the log has space for a record and {@code spare} further bytes. Evicts old records to free that
     * space if necessary, as {@link #claim} does.
     */
    public boolean hasCapacity(final int length, final int spare)
    {
        final int alignedLength = aligned(length);
        // Remember the current head of the log, so that the loop visits each record only once. Records that must be
        // kept are moved to the head, where the loop would otherwise reach them again.
        final long lapEnd = head;
        // Recompute the required space in each iteration, because evictOldest() can move the log's write position. That
        // position determines how much padding is needed if the new record does not fit before the end of the buffer.
        while (capacity - (head - tail) - spare < required(alignedLength) + relocationReserve)
        {
            if (tail >= lapEnd || !evictOldest())
            {
                return false;
            }
        }

        return true;
    }

    /**
     * Returns how many bytes of the log may be kept free to store missing messages when they arrive. Clients that
     * require ordered delivery cannot continue without those messages. The amount is a quarter of the usable log
     * capacity.
     */
    public int reserveLength()
    {
        return (capacity - relocationReserve) / 4;
    }

    /** Returns the number of bytes, including padding, that can be appended without evicting a record. */
    public int freeLength()
    {
        return (int)Math.max(0, capacity - relocationReserve - (head - tail));
    }

    /**
     * Commits a record that the caller has written into the space reserved at {@code offset}, and returns the record's
     * log position.
     *
     * @param sourceOrTime for a record received from a peer, the handle of the peer's address. For a locally published
     *     record, the current time in milliseconds.
     */
    public long append(
        final int offset,
        final int length,
        final byte kind,
        final int flags,
        final int originIndex,
        final int sourceOrTime)
    {
        return append(offset, length, kind, flags, originIndex, sourceOrTime, 0);
    }

    /**
     * Commits a record that the caller has written into the space reserved at {@code offset}, and returns the record's
     * log position.
     *
     * @param ackMask the initial value of the header field at {@link RecordDescriptor#ACK_MASK_OFFSET}.
     */
    public long append(
        final int offset,
        final int length,
        final byte kind,
        final int flags,
        final int originIndex,
        final int sourceOrTime,
        final long ackMask)
    {
        buffer.putInt(offset + RecordDescriptor.LENGTH_OFFSET, length);
        buffer.putByte(offset + RecordDescriptor.KIND_OFFSET, kind);
        buffer.putByte(offset + RecordDescriptor.FLAGS_OFFSET, (byte)flags);
        buffer.putShort(offset + RecordDescriptor.EXPECTED_ACKS_OFFSET, (short)0);
        buffer.putInt(offset + RecordDescriptor.ORIGIN_INDEX_OFFSET, originIndex);
        buffer.putInt(offset + RecordDescriptor.SOURCE_OFFSET, sourceOrTime);
        buffer.putLong(offset + RecordDescriptor.ACK_MASK_OFFSET, ackMask);
        final long position = head;
        moveHead(aligned(length));
        if ((flags & UNACKED) != 0)
        {
            unackedLength += aligned(length);
        }

        return position;
    }

    /**
     * Evicts old log records so that the newest record can grow in place. Returns the length that the newest record can
     * reach, up to {@code length}.
     * <p>
     * Eviction stops at the first old record that is still needed. That record cannot be moved out of the way by
     * appending it again, because the copy would occupy the space directly after the newest record.
     */
    public int reserveGrowth(final long position, final int length)
    {
        final int wanted = Math.min(aligned(length), capacity - offset(position));
        while (position + wanted - tail > capacity - relocationReserve)
        {
            if (tail == position || !canEvictOldest() || isOldestRetained())
            {
                return (int)Math.min(length, capacity - relocationReserve - (position - tail));
            }
            dropOldest();
        }

        return Math.min(length, wanted);
    }

    /**
     * Extends the newest log record in place. Returns false if the log has too little space directly after that record.
     */
    public boolean grow(final long position, final int extra)
    {
        final int offset = offset(position);
        final int oldLength = RecordDescriptor.length(buffer, offset);
        if (reserveGrowth(position, oldLength + extra) < oldLength + extra)
        {
            return false;
        }

        final int growth = aligned(oldLength + extra) - aligned(oldLength);
        buffer.putInt(offset + RecordDescriptor.LENGTH_OFFSET, oldLength + extra);
        moveHead(growth);
        if (RecordDescriptor.is(buffer, offset, UNACKED))
        {
            unackedLength += growth;
        }

        return true;
    }

    /** Clears the unacknowledged flag of a record, if it is set, so that the record can be evicted. */
    public void clearUnacked(final int offset)
    {
        final int flags = RecordDescriptor.flags(buffer, offset);
        if ((flags & UNACKED) != 0)
        {
            RecordDescriptor.flags(buffer, offset, flags & ~UNACKED);
            unackedLength -= aligned(RecordDescriptor.length(buffer, offset));
        }
    }

    /**
     * Evicts the oldest record. If the record must be kept, moves it to the newest end of the log instead. Returns
     * false if the log is empty, a reader still needs to read the record, or there is no space for the move.
     */
    public boolean evictOldest()
    {
        return canEvictOldest() && (isOldestRetained() ? moveOldest() : dropOldest());
    }

    private boolean canEvictOldest()
    {
        if (tail == head)
        {
            return false;
        }
        for (final LogCursor cursor : cursors)
        {
            if (cursor.position() <= tail && cursor.preventsEviction())
            {
                return false;
            }
        }

        return true;
    }

    private boolean isOldestRetained()
    {
        final int offset = offset(tail);
        return RecordDescriptor.kind(buffer, offset) != PADDING &&
            (RecordDescriptor.is(buffer, offset, UNACKED) || evictionHandler.isRetained(offset));
    }

    private boolean dropOldest()
    {
        final int offset = offset(tail);
        final int length = aligned(RecordDescriptor.length(buffer, offset));
        if (RecordDescriptor.kind(buffer, offset) != PADDING)
        {
            evictionHandler.onEvict(offset);
        }
        moveTail(length);
        return true;
    }

    private void moveHead(final int length)
    {
        head += length;
        buffer.putLongRelease(capacity + HEAD_OFFSET, head);
    }

    /**
     * Advances the tail of the log past the oldest record. Any reader that has not read that record is notified, and
     * its cursor is advanced too.
     */
    private void moveTail(final int length)
    {
        for (final LogCursor cursor : cursors)
        {
            if (cursor.position() == tail)
            {
                final int offset = offset(tail);
                if (RecordDescriptor.kind(buffer, offset) != PADDING)
                {
                    cursor.onUnreadEvicted(offset);
                }
                cursor.position(tail + length);
            }
        }

        tail += length;
        buffer.putLong(capacity + TAIL_OFFSET, tail);
        VarHandle.storeStoreFence();
    }

    private boolean moveOldest()
    {
        final int from = offset(tail);
        final int length = aligned(RecordDescriptor.length(buffer, from));
        if (capacity - (head - tail) < required(length))
        {
            return false; // The log has too little free space to append a copy of its oldest record.
        }

        final int to = pad(length);
        buffer.putBytes(to, buffer, from, length);
        RecordDescriptor.flags(buffer, to, RecordDescriptor.flags(buffer, to) | RecordDescriptor.MOVED);
        // Publish the record's new copy (advance the head) before dropping the original (advance the tail). A
        // concurrent reader or crash recovery then always finds at least one copy.
        moveHead(length);
        moveTail(length);
        evictionHandler.onMove(to);
        return true;
    }

    private int required(final int alignedLength)
    {
        final int untilEnd = capacity - offset(head);
        return alignedLength <= untilEnd ? alignedLength : untilEnd + alignedLength;
    }

    private int pad(final int alignedLength)
    {
        final int offset = offset(head);
        final int untilEnd = capacity - offset;
        if (alignedLength <= untilEnd)
        {
            return offset;
        }

        buffer.putInt(offset + RecordDescriptor.LENGTH_OFFSET, untilEnd);
        buffer.putByte(offset + RecordDescriptor.KIND_OFFSET, PADDING);
        buffer.putByte(offset + RecordDescriptor.FLAGS_OFFSET, (byte)0);
        moveHead(untilEnd);
        return 0;
    }
}
