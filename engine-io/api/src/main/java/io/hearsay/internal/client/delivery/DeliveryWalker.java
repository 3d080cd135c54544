package io.hearsay.internal.client.delivery;

import java.util.Arrays;

import io.hearsay.GapCause;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.engine.GapHandler;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.MessageAssembler;
import io.hearsay.internal.core.rings.RingReader;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.ringbuffer.RecordDescriptor;
import org.agrona.concurrent.ringbuffer.RingBuffer;

import static io.hearsay.internal.core.rings.DeliveryDescriptor.GAP_CAUSE_CALL_UNDELIVERABLE;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.GAP_CAUSE_OFFSET;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.GAP_CAUSE_UNDELIVERABLE;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.GAP_FIRST_OFFSET;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.GAP_LAST_OFFSET;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.GAP_LENGTH;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.GAP_ORIGIN_OFFSET;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.GAP_TYPE_ID;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.isBatch;

/**
 * Reads message batches from a delivery ring, reassembles fragments and passes each complete message to a handler. If a
 * poll stops within a batch, the next poll resumes at the first unconsumed message. Only the polling thread may use
 * this class. Polling allocates only to add reassembly buffers and to decode membership events.
 */
final class DeliveryWalker implements org.agrona.concurrent.ControlledMessageHandler
{
    private final RingReader ring;
    private final GapHandler gapHandler;
    /** The handler for requests and responses, or null if the ring never contains them. */
    private final PointToPointHandler pointToPoint;
    private final MessageAssembler assembler;
    /** Is null if this reader replays the journal, which contains no membership records. */
    private final MemberRecordHandler members;
    final DeliveredHeader header = new DeliveredHeader();
    JournalMark mark = new JournalMark();
    /** Is null unless the ring can repeat the messages of an earlier engine. */
    ReadSequences readSequences;
    private ControlledMessageHandler handler;
    private int[] topics;
    private Throwable thrown;
    private boolean isPolling;
    private boolean isStopped;
    private boolean isAborted;
    private volatile boolean isCorrupt;
    private int remaining;
    private int resumeOffset;
    private int resumeCount;

    interface MemberRecordHandler
    {
        void onRecord(DirectBuffer buffer, int offset, int length);
    }

    /** Creates a delivery ring reader for tests, without a reassembly memory limit or a clock. */
    DeliveryWalker(final RingBuffer ring, final GapHandler gapHandler)
    {
        this(ring, gapHandler, null, newAssembler(gapHandler, MessageAssembler.Memory.HEAP, () -> 0), null);
    }

    DeliveryWalker(
        final RingBuffer ring,
        final GapHandler gapHandler,
        final PointToPointHandler pointToPoint,
        final MessageAssembler assembler,
        final MemberRecordHandler members)
    {
        this.members = members;
        this.ring = new RingReader(ring);
        this.gapHandler = gapHandler;
        this.pointToPoint = pointToPoint;
        this.assembler = assembler;
    }

    static MessageAssembler newAssembler(
        final GapHandler gapHandler, final MessageAssembler.Memory memory, final NanoClock clock)
    {
        return new MessageAssembler(ReassemblyBudget.POOL_CAPACITY, memory, clock, (origin, first, last) ->
            gapHandler.onGap(origin, first, last, GapCause.INCOMPLETE));
    }

    /** Returns true if all unread records of a ring are membership events or marks. Consumes nothing. */
    static boolean hasOnlyMemberEvents(final RingBuffer ring)
    {
        final long head = ring.consumerPosition() & -RecordDescriptor.ALIGNMENT;
        final int size = ring.size();
        for (long read = 0; read < size;)
        {
            final int index = (int)(head + read) & ring.capacity() - 1;
            final int length = ring.buffer().getIntVolatile(RecordDescriptor.lengthOffset(index));
            final int typeId = ring.buffer().getInt(RecordDescriptor.typeOffset(index));
            final boolean isVisible = typeId != DeliveryDescriptor.MEMBER_TYPE_ID &&
                typeId != DeliveryDescriptor.MARK_TYPE_ID && typeId != RingBuffer.PADDING_MSG_TYPE_ID;
            if (length <= 0 || isVisible)
            {
                return false;
            }
            read += (long)length + RecordDescriptor.ALIGNMENT - 1 & -RecordDescriptor.ALIGNMENT;
        }
        return true;
    }

    /** Skips the messages of all but the given sorted topics, for a ring that the engine does not filter. */
    void filterTopics(final int[] sortedTopics)
    {
        topics = sortedTopics;
    }

    /** Frees the reassembly buffers. No poll may be in progress or follow. */
    void close()
    {
        assembler.close();
    }

    /** Returns true if the message handler aborted the last poll. */
    boolean isAborted()
    {
        return isAborted;
    }

    /** Returns true if the message handler ended the last poll, with or without consuming its message. */
    boolean isStopped()
    {
        return isStopped;
    }

    boolean isPolling()
    {
        return isPolling;
    }

    /** Returns the number of entries that completed polls have consumed from the batch at the head of the ring. */
    int consumedCount()
    {
        return resumeCount;
    }

    /** Returns true if a poll has found corrupt data. Any thread may call this method. */
    boolean isCorrupt()
    {
        return isCorrupt;
    }

    /**
     * Delivers messages until the message limit is reached or the handler asks to stop. Returns the number of messages
     * consumed.
     */
    int poll(final ControlledMessageHandler messageHandler, final int limit)
    {
        if (isPolling)
        {
            throw new IllegalStateException(
                "A poll is already in progress. Do not call poll from a handler or from two threads concurrently.");
        }

        isPolling = true;
        isStopped = false;
        isAborted = false;
        handler = messageHandler;
        remaining = limit;
        try
        {
            final long position = ring.position();
            int read = ring.read(this, Integer.MAX_VALUE);
            if (remaining == limit && thrown == null && ring.position() != position)
            {
                // A read stops at the end of the ring buffer. The first read delivered no message, so read again in
                // case messages follow at the start of the buffer.
                read = ring.read(this, Integer.MAX_VALUE);
            }
            if (read == RingReader.CORRUPT && remaining == limit && thrown == null)
            {
                isCorrupt = true;
                thrown = new IllegalStateException("The delivery ring is corrupt. Reconnect the client.");
            }
        }
        finally
        {
            isPolling = false;
            handler = null;
        }

        if (thrown != null)
        {
            final Throwable cause = thrown;
            thrown = null;
            LangUtil.rethrowUnchecked(cause);
        }

        return limit - remaining;
    }

    @Override
    public Action onMessage(final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        if (typeId == DeliveryDescriptor.MEMBER_TYPE_ID && members != null)
        {
            return onMember(buffer, index, length);
        }
        if (typeId == DeliveryDescriptor.MARK_TYPE_ID && length >= Long.BYTES)
        {
            // An engine that writes no version delivers every topic.
            mark.onMark(buffer.getLong(index), length < DeliveryDescriptor.MARK_LENGTH ?
                Long.MAX_VALUE : buffer.getLong(index + DeliveryDescriptor.MARK_VERSION_OFFSET));
            return Action.CONTINUE;
        }
        if (remaining <= 0)
        {
            return Action.ABORT;
        }

        if (isBatch(typeId))
        {
            header.isLocal = (typeId & DeliveryDescriptor.LOCAL) != 0;
            header.isHistory = (typeId & DeliveryDescriptor.HISTORY) != 0;
            return onBatch(buffer, index, length);
        }

        return typeId == GAP_TYPE_ID ? onGap(buffer, index, length) : Action.CONTINUE;
    }

    private Action onBatch(final MutableDirectBuffer buffer, final int index, final int length)
    {
        if (length < BatchFlyweight.HEADER_LENGTH)
        {
            return corrupt();
        }

        final long firstSequence = BatchFlyweight.firstSequence(buffer, index);
        if (!BatchFlyweight.isPointToPoint(firstSequence))
        {
            mark.onBroadcast();
        }
        header.origin = BatchFlyweight.origin(buffer, index);
        if (resumeCount == 0)
        {
            header.member = null;
        }
        final int batchTopic = BatchFlyweight.topic(buffer, index);
        header.publishedMs = BatchFlyweight.publishedMs(buffer, index);
        header.hops = BatchFlyweight.hops(buffer, index);
        final int count = BatchFlyweight.count(buffer, index);
        final int end = index + length;
        final boolean mayRepeat = readSequences != null && !BatchFlyweight.isPointToPoint(firstSequence);
        final long readSequence = mayRepeat ? readSequences.get(header.origin) : ReadSequences.NONE;
        int entryOffset = index + (resumeOffset == 0 ? BatchFlyweight.HEADER_LENGTH : resumeOffset);
        int i = resumeCount;
        try
        {
            while (i < count && remaining > 0 && !isStopped)
            {
                final int start = entryOffset;
                final int payloadOffset = entryOffset + BatchFlyweight.ENTRY_HEADER_LENGTH;
                // Read the length only once, because another process could change it after the bounds check.
                final int payloadLength = payloadOffset > end ? -1 : BatchFlyweight.entryLength(buffer, entryOffset);
                final int topicLength = payloadLength >= 0 && BatchFlyweight.hasTopic(buffer, entryOffset) ?
                    BatchFlyweight.TOPIC_LENGTH : 0;
                if (payloadLength < topicLength || payloadLength > end - payloadOffset)
                {
                    return corrupt();
                }

                final boolean isFragment = BatchFlyweight.isFragment(buffer, entryOffset);
                header.topic = topicLength == 0 ? batchTopic : BatchFlyweight.ownTopic(buffer, entryOffset);
                final boolean isWanted = !BatchFlyweight.isDenied(buffer, entryOffset) &&
                    (topics == null || Arrays.binarySearch(topics, header.topic) >= 0);
                final boolean isComplete = isWanted && (!isFragment ||
                    assembler.add(header.origin, firstSequence + i, buffer, payloadOffset, payloadLength));
                entryOffset = payloadOffset + payloadLength;
                i++;
                if (!isComplete)
                {
                    continue;
                }
                if (mayRepeat && firstSequence + i - 1 <= readSequence)
                {
                    if (isFragment)
                    {
                        assembler.release();
                    }
                    continue;
                }

                remaining--;
                header.lastSequence = firstSequence + i - 1;
                header.sequence = isFragment ? assembler.sequence() : header.lastSequence;
                if (isFragment ?
                    !deliverAssembled() : !deliver(buffer, payloadOffset + topicLength, payloadLength - topicLength))
                {
                    entryOffset = start;
                    i--;
                    remaining++;
                }
            }
        }
        catch (final Throwable ex)
        {
            thrown = ex;
        }

        if (mayRepeat && i > 0 && firstSequence + i - 1 > readSequence)
        {
            readSequences.put(header.origin, firstSequence + i - 1);
        }
        if (i < count)
        {
            resumeCount = i;
            resumeOffset = entryOffset - index;
            return Action.ABORT;
        }

        resumeCount = 0;
        resumeOffset = 0;
        return thrown == null && !isStopped ? Action.CONTINUE : Action.BREAK;
    }

    private boolean deliverAssembled()
    {
        isAborted = false;
        try
        {
            return deliver(assembler.message(), 0, assembler.length());
        }
        finally
        {
            if (!isAborted)
            {
                assembler.release();
            }
        }
    }

    private boolean deliver(final MutableDirectBuffer payload, final int offset, final int length)
    {
        if (header.topic <= BatchFlyweight.RESPONSE_TOPIC && header.isPointToPoint() && pointToPoint != null)
        {
            pointToPoint.onReservedMessage(payload, offset, length, header, gapHandler);
            return true;
        }

        final ControlledMessageHandler.Action action = handler.onMessage(payload, offset, length, header);
        isStopped = action != ControlledMessageHandler.Action.CONTINUE;
        isAborted = action == ControlledMessageHandler.Action.ABORT;
        return !isAborted;
    }

    private Action onGap(final MutableDirectBuffer buffer, final int index, final int length)
    {
        if (length < GAP_LENGTH)
        {
            return corrupt();
        }

        final long origin = buffer.getLong(index + GAP_ORIGIN_OFFSET);
        final long first = buffer.getLong(index + GAP_FIRST_OFFSET);
        final int cause = buffer.getInt(index + GAP_CAUSE_OFFSET);
        try
        {
            if (causeOf(cause) == GapCause.MEMBER_UNREACHABLE && pointToPoint != null)
            {
                if (!pointToPoint.hasSent())
                {
                    return Action.CONTINUE;
                }
                pointToPoint.onUndeliverable(origin);
            }
            if (cause != GAP_CAUSE_CALL_UNDELIVERABLE || !(gapHandler instanceof MessageGapHandler))
            {
                gapHandler.onGap(origin, first, buffer.getLong(index + GAP_LAST_OFFSET), causeOf(cause));
            }
            return Action.CONTINUE;
        }
        catch (final Throwable ex)
        {
            thrown = ex;
            return Action.BREAK;
        }
    }

    private Action onMember(final MutableDirectBuffer buffer, final int index, final int length)
    {
        if (length < DeliveryDescriptor.MEMBER_ENTRY_OFFSET)
        {
            return corrupt();
        }

        try
        {
            members.onRecord(buffer, index, length);
            return Action.CONTINUE;
        }
        catch (final Throwable ex)
        {
            thrown = ex;
            // One record can produce several membership events, and the handler may have thrown before receiving all of
            // them. Leave the record in the ring buffer, so that the next poll delivers the remaining events.
            return Action.ABORT;
        }
    }

    private Action corrupt()
    {
        isCorrupt = true;
        thrown =
            new IllegalStateException("Skipped a record because the delivery ring is corrupt. Reconnect the client.");
        resumeCount = 0;
        resumeOffset = 0;
        return Action.BREAK;
    }

    static GapCause causeOf(final int code)
    {
        return switch (code)
        {
            case DeliveryDescriptor.GAP_CAUSE_NOT_IN_JOURNAL -> GapCause.NOT_IN_JOURNAL;
            case DeliveryDescriptor.GAP_CAUSE_SLOW_CONSUMER -> GapCause.SLOW_CONSUMER;
            case GAP_CAUSE_UNDELIVERABLE, GAP_CAUSE_CALL_UNDELIVERABLE -> GapCause.MEMBER_UNREACHABLE;
            case DeliveryDescriptor.GAP_CAUSE_INCOMPLETE -> GapCause.INCOMPLETE;
            default -> GapCause.LOST;
        };
    }
}
