package io.hearsay.internal.core.push;

import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.RetainedIndex;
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

    private final CycleClock clock;
    private final MessageStore store;
    private final MessageLog log;
    private final RetainedIndex retainedIndex;
    private final PacketSender sender;
    private final OriginAuthenticator authenticator;
    private final OrderReserve reserve;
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

    LocalBatch(
        final CycleClock clock,
        final MessageStore store,
        final PacketSender sender,
        final OriginAuthenticator authenticator,
        final OrderReserve reserve)
    {
        this.clock = clock;
        this.store = store;
        this.log = store.log();
        this.retainedIndex = store.index();
        this.sender = sender;
        this.authenticator = authenticator;
        this.reserve = reserve;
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
            length - Math.max(publishedLength, ENTRIES_OFFSET) + authenticatorLength();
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
        final int newLength = length + entryLength + authenticatorLength();
        return position != NONE && stream == messageStream && topic == messageTopic && flags == recordFlags &&
            count < BatchFlyweight.MAX_COUNT && !isProven() && (newLength <= room || newLength <= updateRoom());
    }

    /** Whether the run has its proof, so that nothing can be added. */
    private boolean isProven()
    {
        return authenticator != null && publishedCount > 0;
    }

    /** Open a run with room for a first entry. Returns false if there is none. The previous run must be published. */
    boolean open(final Origin messageStream, final int messageTopic, final int recordFlags, final int entryLength)
    {
        close();
        final int firstLength = ENTRIES_OFFSET + entryLength + authenticatorLength();
        final int wantedLength = Math.max(firstLength, longest());
        // moves held records out of the way now: the run could not grow past them
        log.hasCapacity(wantedLength, 0);
        final int claimed = store.claim(
            firstLength, wantedLength / BatchFlyweight.ENTRY_HEADER_LENGTH, reserve.length());
        if (claimed == MessageLog.FULL)
        {
            return false;
        }

        stream = messageStream;
        topic = messageTopic;
        timeMs = clock.nowMs();
        flags = recordFlags;
        offset = claimed;
        position = log.head();
        length = ENTRIES_OFFSET;
        room = firstLength;
        return true;
    }

    /** Write a message behind the others. There must be room. */
    void add(final DirectBuffer buffer, final int index, final int messageLength)
    {
        final UnsafeBuffer logBuffer = log.buffer();
        final int entry = offset + length;
        // copied before anything changes, as the client's memory may be gone
        logBuffer.putBytes(entry + BatchFlyweight.ENTRY_HEADER_LENGTH, buffer, index, messageLength);
        BatchFlyweight.entryLength(logBuffer, entry, messageLength);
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
        FragmentFlyweight.putHeader(log.buffer(), payload, distance, offsetInMessage, wholeLength);
        BatchFlyweight.markFragment(log.buffer(), payload - BatchFlyweight.ENTRY_HEADER_LENGTH);
    }

    /** Add the written messages to log, window and index. */
    void publish()
    {
        final long first = stream.window.highest() + 1;
        final int added = count - publishedCount;
        final int body = offset + RecordDescriptor.BODY_OFFSET;
        if (publishedCount == 0)
        {
            BatchFlyweight.putHeader(log.buffer(), body, stream.wireId(), first, topic, 0, count);
            BatchFlyweight.publishedMs(log.buffer(), body, timeMs);
            if (authenticator != null)
            {
                prove(log.buffer(), body);
            }
            log.append(
                offset,
                length,
                RecordDescriptor.BATCH,
                flags,
                stream.index(),
                (int)(clock.nowNs() / CycleClock.MS_NS));
        }
        else
        {
            BatchFlyweight.count(log.buffer(), body, count);
            if (!log.grow(position, length - publishedLength))
            {
                throw new IllegalStateException("the room of the own run is gone");
            }
        }

        retainedIndex.put(stream.index(), first, added, offset);
        stream.accept(first, first + added - 1, clock.nowNs());
        stream.retained(first, added);
        stream.sync.markChanged();
        publishedCount = count;
        publishedLength = length;
    }

    private void prove(final UnsafeBuffer logBuffer, final int run)
    {
        BatchFlyweight.hasAuthenticator(logBuffer, run, true);
        BatchFlyweight.authenticatorLength(logBuffer, offset + length, authenticator.length());
        length += BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH;
        authenticator.authenticate(stream.publisher(), logBuffer, run, length - RecordDescriptor.BODY_OFFSET);
        length += authenticator.length();
    }

    /** Longest record for which room is wanted. */
    private int longest()
    {
        final int capacity = sender.batchCapacity();
        return RecordDescriptor.BODY_OFFSET +
            (authenticator == null ? capacity : Math.min(capacity, BatchFlyweight.MAX_AUTHENTICATED_LENGTH));
    }

    /**
     * Close the run if it can no longer grow: a cursor has passed it, something was appended behind it, it was given
     * up, or its millisecond is over.
     */
    void closeIfPassed()
    {
        if (publishedCount == 0 || timeMs != clock.nowMs() || position < log.tail() || log.isPassed(position) ||
            log.next(position) != log.head() ||
            ((RecordDescriptor.flags(log.buffer(), offset) ^ flags) & RecordDescriptor.UNACKED) != 0)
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
            final long heldLength = log.unackedLength() - publishedLength;
            longest = (int)Math.min(longest, log.capacity() / 2 - heldLength - RecordDescriptor.ALIGNMENT);
        }
        final int spare = reserve.length();
        if (spare > 0)
        {
            // while room is reserved for others, nothing is evicted to let a run grow
            final int free = log.freeLength() + (publishedCount > 0 ? publishedLength : 0) - spare;
            longest = Math.min(longest, free);
        }
        room = longest <= length ? 0 : log.reserveGrowth(position, longest);
        return room;
    }

    /** Bytes that the proof of an own run takes, with its header. */
    int authenticatorLength()
    {
        return authenticator == null ? 0 : BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH + authenticator.length();
    }
}
