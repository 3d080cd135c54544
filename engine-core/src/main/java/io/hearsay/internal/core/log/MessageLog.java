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
 * Circular, off-heap log of the messages that this node holds. The oldest records ({@link RecordDescriptor}) leave when
 * room is needed and all cursors have passed them. A {@link RecordDescriptor#UNACKED} record does not leave: when the
 * tail reaches it, it is moved to the head. So held records, at most half of the log, never keep new ones out.
 * <p>
 * A position counts the bytes ever appended; an offset is its place in the buffer.
 * <p>
 * The positions of head and tail follow the records, for tools that read the memory from outside: a record is complete
 * before the head passes it, and the tail passes a record before it is overwritten.
 */
public final class MessageLog
{
    /** Result of {@link #claim}: there is no room, and the tail cannot move. */
    public static final int FULL = -1;

    /** Largest record: the longest run of a datagram. */
    public static final int MAX_RECORD_LENGTH =
        aligned(RecordDescriptor.BODY_OFFSET + PacketFlyweight.MAX_PACKET_LENGTH - PacketFlyweight.BODY_OFFSET);

    public static final int MIN_CAPACITY = 64 * 1024;

    /** Offset of the head's position, from the end of the records. */
    public static final int HEAD_OFFSET = 0;

    /** Offset of the tail's position, from the end of the records. */
    public static final int TAIL_OFFSET = HEAD_OFFSET + BitUtil.CACHE_LINE_LENGTH;

    public static final int TRAILER_LENGTH = TAIL_OFFSET + BitUtil.CACHE_LINE_LENGTH;

    private final UnsafeBuffer buffer;
    private final int capacity;
    private final int mask;

    /** Kept free to move held records: room for one, and for the padding before it. */
    private final int moveLength;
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
     * Goes on with the memory of another log, or begins with zeroed memory: a power of two of at least 64 KiB, and
     * {@link #TRAILER_LENGTH}.
     */
    public MessageLog(final UnsafeBuffer memory, final EvictionHandler evictionHandler)
    {
        this(memory, MAX_RECORD_LENGTH, evictionHandler);
    }

    /** As the other one, for records of another length. */
    public MessageLog(final UnsafeBuffer memory, final int maxRecordLength, final EvictionHandler evictionHandler)
    {
        capacity = memory.capacity() - TRAILER_LENGTH;
        if (!BitUtil.isPowerOfTwo(capacity) || capacity < MIN_CAPACITY)
        {
            throw new IllegalArgumentException("capacity is not a power of two of at least 64 KiB: " + capacity);
        }

        this.mask = capacity - 1;
        this.moveLength = 2 * maxRecordLength;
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

    /** Sum of the aligned lengths of the records that are held now. */
    public long unackedLength()
    {
        return unackedLength;
    }

    public int offset(final long position)
    {
        return (int)position & mask;
    }

    /** Position of a record that the log holds: the reverse of {@link #offset}. */
    public long position(final int offset)
    {
        return tail + ((offset - offset(tail)) & mask);
    }

    /** Position behind a record. */
    public long next(final long position)
    {
        return position + aligned(RecordDescriptor.length(buffer, offset(position)));
    }

    /** Lets a cursor follow the log from a position in [tail, head]. */
    public void add(final LogCursor cursor, final long position)
    {
        cursor.position(position);
        cursors = ArrayUtil.add(cursors, cursor);
    }

    public void remove(final LogCursor cursor)
    {
        cursors = ArrayUtil.remove(cursors, cursor);
    }

    /** Whether this cursor keeps the tail from moving. */
    public boolean isBlockedBy(final LogCursor cursor)
    {
        return cursor.keepsLog() && cursor.position() == tail;
    }

    /** Whether any cursor has passed a position. */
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
     * Makes room at the head for a record, and for {@code spare} bytes behind it: the oldest records leave, as far as
     * the cursors allow. Returns the offset to write the record to, or {@link #FULL}. Nothing is appended until
     * {@link #append}.
     */
    public int claim(final int length, final int spare)
    {
        return hasCapacity(length, spare) ? pad(aligned(length)) : FULL;
    }

    /** Makes room as {@link #claim} does, and returns whether there is enough. */
    public boolean hasCapacity(final int length, final int spare)
    {
        final int alignedLength = aligned(length);
        final long lapEnd = head; // a full lap without enough room means that nearly all of the log is held
        while (capacity - (head - tail) - spare < required(alignedLength) + moveLength) // held ones move the head
        {
            if (tail >= lapEnd || !evictOldest())
            {
                return false;
            }
        }

        return true;
    }

    /**
     * Number of bytes that may be kept free for some records: a quarter of the log, without the room for moving held
     * ones.
     */
    public int reserveLength()
    {
        return (capacity - moveLength) / 4;
    }

    /** Number of bytes before the next eviction, padding included. */
    public int freeLength()
    {
        return (int)Math.max(0, capacity - moveLength - (head - tail));
    }

    /**
     * Appends the record that was written to the claimed offset, and returns its position.
     *
     * @param sourceOrTime address handle of the source; of an own record, its time in ms.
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

    /** Appends the record that was written to the claimed offset, with other holders than none. */
    public long append(
        final int offset,
        final int length,
        final byte kind,
        final int flags,
        final int originIndex,
        final int sourceOrTime,
        final long holders)
    {
        buffer.putInt(offset + RecordDescriptor.LENGTH_OFFSET, length);
        buffer.putByte(offset + RecordDescriptor.KIND_OFFSET, kind);
        buffer.putByte(offset + RecordDescriptor.FLAGS_OFFSET, (byte)flags);
        buffer.putShort(offset + RecordDescriptor.EXPECTED_ACKS_OFFSET, (short)0);
        buffer.putInt(offset + RecordDescriptor.ORIGIN_INDEX_OFFSET, originIndex);
        buffer.putInt(offset + RecordDescriptor.SOURCE_OFFSET, sourceOrTime);
        buffer.putLong(offset + RecordDescriptor.HOLDERS_OFFSET, holders);
        final long position = head;
        moveHead(aligned(length));
        if ((flags & UNACKED) != 0)
        {
            unackedLength += aligned(length);
        }

        return position;
    }

    /**
     * Returns the length that the last record, or the one being written to the claimed offset, can have: at most the
     * one wanted. The oldest records leave for it, but none is moved: it would end up behind the one that grows.
     */
    public int room(final long position, final int length)
    {
        final int wanted = Math.min(aligned(length), capacity - offset(position));
        while (position + wanted - tail > capacity - moveLength)
        {
            if (tail == position || !canOldestLeave() || isOldestKept())
            {
                return (int)Math.min(length, capacity - moveLength - (position - tail));
            }
            dropOldest();
        }

        return Math.min(length, wanted);
    }

    /** Extends the last record in place. Returns false if there is no room behind it. */
    public boolean grow(final long position, final int extra)
    {
        final int offset = offset(position);
        final int oldLength = RecordDescriptor.length(buffer, offset);
        if (room(position, oldLength + extra) < oldLength + extra)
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

    /** Lets a held record leave from now on. No effect if it is not held. */
    public void unhold(final int offset)
    {
        final int flags = RecordDescriptor.flags(buffer, offset);
        if ((flags & UNACKED) != 0)
        {
            RecordDescriptor.flags(buffer, offset, flags & ~UNACKED);
            unackedLength -= aligned(RecordDescriptor.length(buffer, offset));
        }
    }

    /**
     * Evicts the oldest record, or moves it if it is held. Returns false if there is none, or a cursor has not passed
     * it.
     */
    public boolean evictOldest()
    {
        return canOldestLeave() && (isOldestKept() ? moveOldest() : dropOldest());
    }

    private boolean canOldestLeave()
    {
        if (tail == head)
        {
            return false;
        }
        for (final LogCursor cursor : cursors)
        {
            if (cursor.position() <= tail && cursor.keepsLog())
            {
                return false;
            }
        }

        return true;
    }

    private boolean isOldestKept()
    {
        final int offset = offset(tail);
        return RecordDescriptor.kind(buffer, offset) != PADDING &&
            (RecordDescriptor.is(buffer, offset, UNACKED) || evictionHandler.isKept(offset));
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

    /** Only observing cursors can still be at the oldest record. */
    private void moveTail(final int length)
    {
        for (final LogCursor cursor : cursors)
        {
            if (cursor.position() == tail)
            {
                final int offset = offset(tail);
                if (RecordDescriptor.kind(buffer, offset) != PADDING)
                {
                    cursor.onOvertaken(offset);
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
            return false; // the reserve is used up: a lap of held records only
        }

        final int to = pad(length);
        buffer.putBytes(to, buffer, from, length);
        RecordDescriptor.flags(buffer, to, RecordDescriptor.flags(buffer, to) | RecordDescriptor.MOVED);
        moveHead(length); // first: whoever reads the memory, perhaps after a crash, finds one of the two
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
