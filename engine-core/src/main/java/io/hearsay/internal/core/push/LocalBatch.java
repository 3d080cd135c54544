package io.hearsay.internal.core.push;

import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.pull.OrderReserve;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The run that own messages are appended to until a cursor passes it. Room for a full datagram is made once, when the
 * run is opened. Each message is written behind the last one, and {@link #publish()} adds all of them to the log at
 * once. Until then nothing else may be appended to the log. With proofs of origin it no longer grows once published:
 * its proof follows the last message.
 */
final class LocalBatch
{
    private static final long NONE = -1;
    private static final int ENTRIES_OFFSET = RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH;

    private final NodeState node;
    private final OrderReserve reserve;
    /** Null without proofs of origin. */
    private final OriginAuthenticator proof;
    /** That the messages belong to; null if no run is open. */
    private Origin stream;
    private long position = NONE;
    private int flags;
    private int topic;
    private long timeMs;
    private int count;
    private int publishedCount;
    private int offset;
    private int length;
    private int publishedLength;
    private int room;

    LocalBatch(final NodeState node, final OrderReserve reserve)
    {
        this.node = node;
        this.reserve = reserve;
        proof = node.authenticator;
    }

    /** Offset of the record in the log, or -1 if nothing of it is published. */
    int publishedOffset()
    {
        return publishedCount > 0 ? offset : -1;
    }

    /** Bytes that will be pushed for messages not yet published. */
    int unpublishedLength()
    {
        return count == publishedCount ? 0 :
            length - Math.max(publishedLength, ENTRIES_OFFSET) + node.authenticatorLength();
    }

    int unpublishedCount()
    {
        return count - publishedCount;
    }

    Origin stream()
    {
        return stream;
    }

    /**
     * Whether a message fits into this run and has its stream, topic and flags. The length includes the entry's header.
     */
    boolean canAdd(final Origin messageStream, final int messageTopic, final int recordFlags, final int entryLength)
    {
        final int newLength = length + entryLength + node.authenticatorLength();
        return position != NONE && stream == messageStream && topic == messageTopic && flags == recordFlags &&
            count < BatchFlyweight.MAX_COUNT && !isProven() && (newLength <= room || newLength <= updateRoom());
    }

    /** Whether the run has its proof, so that nothing can be added. */
    private boolean isProven()
    {
        return proof != null && publishedCount > 0;
    }

    /** Open a run with room for a first entry. Returns false if there is none. The previous run must be published. */
    boolean open(final Origin messageStream, final int messageTopic, final int recordFlags, final int entryLength)
    {
        close();
        final int firstLength = ENTRIES_OFFSET + entryLength + node.authenticatorLength();
        final int wantedLength = Math.max(firstLength, longest());
        // moves held records out of the way now: the run could not grow past them
        node.log.hasCapacity(wantedLength, 0);
        final int claimed = node.claim(
            firstLength, wantedLength / BatchFlyweight.ENTRY_HEADER_LENGTH, reserve.length());
        if (claimed == MessageLog.FULL)
        {
            return false;
        }

        stream = messageStream;
        topic = messageTopic;
        timeMs = node.nowMs;
        flags = recordFlags;
        offset = claimed;
        position = node.log.head();
        length = ENTRIES_OFFSET;
        room = firstLength;
        return true;
    }

    /** Write a message behind the others. There must be room. */
    void add(final DirectBuffer buffer, final int index, final int messageLength)
    {
        final UnsafeBuffer log = node.log.buffer();
        final int entry = offset + length;
        // copied before anything changes, as the client's memory may be gone
        log.putBytes(entry + BatchFlyweight.ENTRY_HEADER_LENGTH, buffer, index, messageLength);
        BatchFlyweight.entryLength(log, entry, messageLength);
        length += BatchFlyweight.ENTRY_HEADER_LENGTH + messageLength;
        count++;
    }

    /** Removes the last message, which must not be published yet. */
    void removeLast(final int messageLength)
    {
        length -= BatchFlyweight.ENTRY_HEADER_LENGTH + messageLength;
        count--;
    }

    /** Offset in the log of the message that was written last. */
    int lastMessage(final int messageLength)
    {
        return offset + length - messageLength;
    }

    /** Make the message that was written last a part. Its header is written here, since the client could change it. */
    void markPart(final int messageLength, final int distance, final int offsetInMessage, final int wholeLength)
    {
        final int payload = lastMessage(messageLength);
        FragmentFlyweight.putHeader(node.log.buffer(), payload, distance, offsetInMessage, wholeLength);
        BatchFlyweight.markFragment(node.log.buffer(), payload - BatchFlyweight.ENTRY_HEADER_LENGTH);
    }

    /** Add the written messages to log, window and index. */
    void publish()
    {
        final long first = stream.window.highest() + 1;
        final int added = count - publishedCount;
        final int body = offset + RecordDescriptor.BODY_OFFSET;
        if (publishedCount == 0)
        {
            BatchFlyweight.putHeader(node.log.buffer(), body, stream.wireId(), first, topic, 0, count);
            BatchFlyweight.publishedMs(node.log.buffer(), body, timeMs);
            if (proof != null)
            {
                prove(node.log.buffer(), body);
            }
            node.log.append(
                offset,
                length,
                RecordDescriptor.BATCH,
                flags,
                stream.index(),
                (int)(node.nowNs / NodeState.MS_NS));
        }
        else
        {
            BatchFlyweight.count(node.log.buffer(), body, count);
            if (!node.log.grow(position, length - publishedLength))
            {
                throw new IllegalStateException("the room of the own run is gone");
            }
        }

        node.index.put(stream.index(), first, added, offset);
        stream.accept(first, first + added - 1, node.nowNs);
        stream.retained(first, added);
        stream.isChanged = true;
        publishedCount = count;
        publishedLength = length;
    }

    private void prove(final UnsafeBuffer log, final int run)
    {
        BatchFlyweight.hasAuthenticator(log, run, true);
        BatchFlyweight.authenticatorLength(log, offset + length, proof.length());
        length += BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH;
        proof.prove(stream.publisher(), log, run, length - RecordDescriptor.BODY_OFFSET);
        length += proof.length();
    }

    /** Longest record for which room is wanted. */
    private int longest()
    {
        final int capacity = node.sender.batchCapacity();
        return RecordDescriptor.BODY_OFFSET +
            (proof == null ? capacity : Math.min(capacity, BatchFlyweight.MAX_PROVEN_LENGTH));
    }

    /**
     * Close the run if it can no longer grow: a cursor has passed it, something was appended behind it, it was given
     * up, or its millisecond is over.
     */
    void closeIfPassed()
    {
        if (publishedCount == 0 || timeMs != node.nowMs || position < node.log.tail() || node.log.isPassed(position) ||
            node.log.next(position) != node.log.head() ||
            ((RecordDescriptor.flags(node.log.buffer(), offset) ^ flags) & RecordDescriptor.UNACKED) != 0)
        {
            close();
        }
        room = 0; // the room that others need may have changed
    }

    void close()
    {
        stream = null;
        position = NONE;
        count = 0;
        publishedCount = 0;
        publishedLength = 0;
    }

    /** Update the length that the record may grow to. */
    private int updateRoom()
    {
        int longest = longest();
        if ((flags & RecordDescriptor.UNACKED) != 0)
        {
            final long heldLength = node.log.unackedLength() - publishedLength;
            longest = (int)Math.min(longest, node.log.capacity() / 2 - heldLength - RecordDescriptor.ALIGNMENT);
        }
        final int spare = reserve.length();
        if (spare > 0)
        {
            // while room is reserved for others, nothing is evicted to let a run grow
            final int free = node.log.freeLength() + (publishedCount > 0 ? publishedLength : 0) - spare;
            longest = Math.min(longest, free);
        }
        room = longest <= length ? 0 : node.log.room(position, longest);
        return room;
    }
}
