package io.hearsay.internal.core.clients;

import java.lang.invoke.VarHandle;

import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.membership.MemberChange;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.BatchSlice;
import io.hearsay.internal.core.wire.Unchecked;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

import static org.agrona.concurrent.ringbuffer.RecordDescriptor.ALIGNMENT;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.HEADER_LENGTH;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.lengthOffset;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.typeOffset;
import static org.agrona.concurrent.ringbuffer.RingBufferDescriptor.HEAD_POSITION_OFFSET;
import static org.agrona.concurrent.ringbuffer.RingBufferDescriptor.TAIL_POSITION_OFFSET;

/**
 * Writes to a delivery ring, which the client reads as an Agrona many-to-one ring buffer. The engine is the only
 * producer and keeps a private copy of the tail. The head is the only client-written value that the engine reads; it is
 * validated and never used as an address. A misbehaving client can therefore only corrupt the data that it receives.
 * Each claimed record must be committed before the next record is claimed.
 */
final class DeliveryRing
{
    /** Result of {@link #tryClaim}: the ring is full or corrupt. */
    static final int FULL = -1;

    private final AtomicBuffer buffer;
    private final int capacity;
    private final int maxMsgLength;
    private final BatchSlice slice = new BatchSlice();
    private long head;
    private long tail;

    /** The head at the latest time at which the ring had too little space. */
    private long blockedHead = -1;
    private int claimIndex;
    private int claimLength;
    private boolean isCorrupt;

    DeliveryRing(final RingBuffer ring)
    {
        buffer = ring.buffer();
        capacity = ring.capacity();
        maxMsgLength = ring.maxMsgLength();
        tail = Unchecked.getLongVolatile(buffer, capacity + TAIL_POSITION_OFFSET);
        head = Unchecked.getLongVolatile(buffer, capacity + HEAD_POSITION_OFFSET);
        isCorrupt = head < 0 || tail < head || tail - head > capacity || ((head | tail) & ALIGNMENT - 1) != 0;
    }

    /**
     * Returns true if the ring buffer is permanently unusable: either the client wrote an invalid read position, or the
     * buffer is too small for a record.
     */
    boolean isCorrupt()
    {
        return isCorrupt;
    }

    /**
     * Returns the number of bytes that the client has not read. If the client has written an invalid read position,
     * uses its last valid read position.
     */
    int used()
    {
        if (!isCorrupt)
        {
            refreshHead();
        }

        return (int)(tail - head);
    }

    /** Returns the position after the last record. */
    long position()
    {
        return tail;
    }

    /** Returns true if half of the ring is free. Otherwise the caller's write counts as blocked. */
    boolean checkHalfFree()
    {
        return hasCapacity(capacity / 2);
    }

    /**
     * Returns true if a write has found too little space, and the client has read nothing since then. The client then
     * wakes the engine when it reads, as {@link DeliveryDescriptor#mayBlockEngine} describes.
     */
    boolean isBlocked()
    {
        return DeliveryDescriptor.mayBlockEngine(used(), capacity) && head == blockedHead;
    }

    MutableDirectBuffer buffer()
    {
        return buffer;
    }

    /**
     * Copies as many entries of a log record as fit into one ring record. Returns their number, which is 0 if the ring
     * is full.
     *
     * @param skipped the index of the first entry, whose offset is {@code entry}.
     */
    int writeEntries(
        final UnsafeBuffer log,
        final int record,
        final int skipped,
        final int entry,
        final int maxCount,
        final boolean isHistory)
    {
        final int typeId = DeliveryDescriptor.BATCH_TYPE_ID | (isHistory ? DeliveryDescriptor.HISTORY : 0) |
            (RecordDescriptor.is(log, record, RecordDescriptor.LOCAL) ? DeliveryDescriptor.LOCAL : 0);
        final int batchLength = RecordDescriptor.length(log, record) - RecordDescriptor.BODY_OFFSET;
        return writeBatch(typeId, log, record + RecordDescriptor.BODY_OFFSET, batchLength, skipped, entry, maxCount);
    }

    int writeBatch(
        final int typeId,
        final UnsafeBuffer log,
        final int batch,
        final int batchLength,
        final int skipped,
        final int entry,
        final int maxCount)
    {
        if (maxCount == BatchFlyweight.count(log, batch) && batchLength <= maxMsgLength)
        {
            return write(typeId, log, batch, batchLength) ? maxCount : 0;
        }

        slice.selectAt(log, batch, skipped, entry, maxCount, maxMsgLength);
        final int at = tryClaim(typeId, slice.length());
        if (at == FULL)
        {
            return 0;
        }
        slice.copyTo(buffer, at, BatchFlyweight.hops(log, batch));
        commit();
        return slice.count();
    }

    /** Reports a range of lost messages to the client. Returns false if the ring is full. */
    boolean writeGap(final long origin, final long first, final long last, final int cause)
    {
        final int at = tryClaim(DeliveryDescriptor.GAP_TYPE_ID, DeliveryDescriptor.GAP_LENGTH);
        if (at == FULL)
        {
            return false;
        }

        DeliveryDescriptor.putGap(buffer, at, origin, first, last, cause);
        commit();
        return true;
    }

    /** Copies a report of lost messages from the log to the client's ring. Returns false if the ring is full. */
    boolean writeGap(final UnsafeBuffer log, final int record)
    {
        return write(
            DeliveryDescriptor.GAP_TYPE_ID, log, record + RecordDescriptor.BODY_OFFSET, DeliveryDescriptor.GAP_LENGTH);
    }

    /** Writes a membership event. Returns false if the ring is full. */
    boolean writeMember(final MemberChange change)
    {
        final byte[] entry = change.entry().value();
        final int length = Math.min(DeliveryDescriptor.MEMBER_ENTRY_OFFSET + entry.length, maxMsgLength);
        final int at = tryClaim(DeliveryDescriptor.MEMBER_TYPE_ID, length);
        if (at == FULL)
        {
            return false;
        }
        DeliveryDescriptor.putMember(buffer, at, change.nodeId(), change.event(), change.lastSeenMs());
        buffer.putBytes(
            at + DeliveryDescriptor.MEMBER_ENTRY_OFFSET, entry, 0, length - DeliveryDescriptor.MEMBER_ENTRY_OFFSET);
        commit();
        return true;
    }

    /** Copies a membership event from the log. Returns false if the ring is full. */
    boolean writeMember(final DirectBuffer log, final int offset, final int length)
    {
        return write(DeliveryDescriptor.MEMBER_TYPE_ID, log, offset, Math.min(length, maxMsgLength));
    }

    /** Writes a record. Returns false if the ring is full. */
    boolean write(final int typeId, final DirectBuffer source, final int offset, final int length)
    {
        final int at = tryClaim(typeId, length);
        if (at == FULL)
        {
            return false;
        }

        buffer.putBytes(at, source, offset, length);
        commit();
        return true;
    }

    /**
     * Claims space for a record and returns its offset in {@link #buffer()}, or {@link #FULL}. A successful claim
     * must be followed by {@link #commit()}.
     */
    int tryClaim(final int typeId, final int length)
    {
        final int recordLength = HEADER_LENGTH + length;
        final int alignedLength = BitUtil.align(recordLength, ALIGNMENT);
        final int tailIndex = (int)tail & capacity - 1;
        final int untilEnd = capacity - tailIndex;
        final int padding = alignedLength > untilEnd ? untilEnd : 0;
        if (!hasCapacity(padding + alignedLength))
        {
            // Records cannot wrap around the end of the buffer. A record longer than half of the capacity might
            // therefore never fit, even if the ring is empty.
            isCorrupt |= alignedLength > capacity / 2;
            return FULL;
        }

        tail += padding + alignedLength;
        Unchecked.putLongRelease(buffer, capacity + TAIL_POSITION_OFFSET, tail);
        if (padding > 0)
        {
            begin(tailIndex, padding, RingBuffer.PADDING_MSG_TYPE_ID);
            commit();
        }
        begin(padding > 0 ? 0 : tailIndex, recordLength, typeId);
        return claimIndex + HEADER_LENGTH;
    }

    /** Makes the claimed record visible to the client. */
    void commit()
    {
        buffer.putIntRelease(lengthOffset(claimIndex), claimLength);
    }

    private void begin(final int index, final int recordLength, final int typeId)
    {
        claimIndex = index;
        claimLength = recordLength;
        buffer.putIntRelease(lengthOffset(index), -recordLength);
        VarHandle.releaseFence();
        buffer.putInt(typeOffset(index), typeId);
    }

    private boolean hasCapacity(final int length)
    {
        if (!isCorrupt && (isFree(length) || refreshHead() && isFree(length)))
        {
            return true;
        }

        blockedHead = head;
        return false;
    }

    private boolean isFree(final int length)
    {
        return length <= capacity - (tail - head);
    }

    private boolean refreshHead()
    {
        final long newHead = Unchecked.getLongVolatile(buffer, capacity + HEAD_POSITION_OFFSET);
        isCorrupt = newHead < head || newHead > tail || (newHead & ALIGNMENT - 1) != 0;
        if (!isCorrupt)
        {
            head = newHead;
        }
        return !isCorrupt;
    }
}
