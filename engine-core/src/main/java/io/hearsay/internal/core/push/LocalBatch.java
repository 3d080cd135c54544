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
 * Builds a batch of locally published messages in place at the head of the message log. Opening a batch evicts old
 * records to free space for one datagram. Messages are then added, and {@link #publish()} commits them together. No
 * other record may be appended to the log between opening and publishing.
 * <p>
 * A batch can keep growing after it is published, until a log reader consumes it. However, if origin authentication is
 * enabled, publishing appends MACs to the batch, and no message can be added after them.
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
    /** The message stream for which a batch is currently being built, or null if no batch is being built. */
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
    private int capacity;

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

    /**
     * Returns the offset of this batch's record in the log, or -1 if none of the batch's messages has been committed to
     * the log yet.
     */
    int publishedOffset()
    {
        return publishedCount > 0 ? offset : -1;
    }

    /** Returns the number of bytes that this batch's unpublished messages will occupy in an outgoing packet. */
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
     * Returns true if a message can be added to this batch. The message must fit, and must have the same stream, topic
     * and flags as the batch.
     *
     * @param entryLength the length of the message in bytes, including its per-message header.
     */
    boolean canAdd(final Origin messageStream, final int messageTopic, final int recordFlags, final int entryLength)
    {
        final int newLength = length + entryLength + authenticatorLength();
        return position != NONE && stream == messageStream && topic == messageTopic && flags == recordFlags &&
            count < BatchFlyweight.MAX_COUNT && !hasAuthenticator() &&
            (newLength <= capacity || newLength <= updateCapacity());
    }

    /**
     * Returns true if the MACs that authenticate the publisher have been appended to the batch. No message can be added
     * after the MACs.
     */
    private boolean hasAuthenticator()
    {
        return authenticator != null && publishedCount > 0;
    }

    /**
     * Starts a new batch of messages in the log, and reserves space for the batch's first message. Returns false if the
     * log is full. The previous batch must have been published.
     */
    boolean open(final Origin messageStream, final int messageTopic, final int recordFlags, final int entryLength)
    {
        close();
        final int firstLength = ENTRIES_OFFSET + entryLength + authenticatorLength();
        final int wantedLength = Math.max(firstLength, longest());
        // Call hasCapacity() only for its side effect: it frees log space for a full batch. This must happen before the
        // batch is opened, because freeing space may move records, and records cannot move while a batch is open.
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
        capacity = firstLength;
        return true;
    }

    /** Appends a message to the open batch. The caller must have checked that the message fits. */
    void add(final DirectBuffer buffer, final int index, final int messageLength)
    {
        final UnsafeBuffer logBuffer = log.buffer();
        final int entry = offset + length;
        // Reading the client's shared memory can throw. Copy the message first, so that a failure leaves the batch's
        // length and count unchanged.
        logBuffer.putBytes(entry + BatchFlyweight.ENTRY_HEADER_LENGTH, buffer, index, messageLength);
        BatchFlyweight.entryLength(logBuffer, entry, messageLength);
        length += BatchFlyweight.ENTRY_HEADER_LENGTH + messageLength;
        count++;
    }

    /** Removes the last message from the batch. That message must not have been published. */
    void removeLast(final int messageLength)
    {
        length -= BatchFlyweight.ENTRY_HEADER_LENGTH + messageLength;
        count--;
    }

    /** Returns the log offset of the most recently added message. */
    int lastMessage(final int messageLength)
    {
        return offset + length - messageLength;
    }

    /**
     * Marks the most recently added message as a fragment, and overwrites its fragment header with validated values.
     * The header copied from shared memory is not trusted, because the client could have changed it after validation.
     */
    void markFragment(final int messageLength, final int distance, final int offsetInMessage, final int wholeLength)
    {
        final int payload = lastMessage(messageLength);
        FragmentFlyweight.putHeader(log.buffer(), payload, distance, offsetInMessage, wholeLength);
        BatchFlyweight.markFragment(log.buffer(), payload - BatchFlyweight.ENTRY_HEADER_LENGTH);
    }

    /**
     * Commits this batch's newly added messages to the log and indexes them. Also advances the highest sequence number
     * of their stream.
     */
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
                appendAuthenticator(log.buffer(), body);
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
                throw new IllegalStateException(
                    "Cannot extend the batch at log position " + position +
                    " because its reserved space is in use. Report this as a bug.");
            }
        }

        retainedIndex.put(stream.index(), first, added, offset);
        stream.accept(first, first + added - 1, clock.nowNs());
        stream.retained(first, added);
        stream.sync.markChanged();
        publishedCount = count;
        publishedLength = length;
    }

    private void appendAuthenticator(final UnsafeBuffer logBuffer, final int batch)
    {
        BatchFlyweight.hasAuthenticator(logBuffer, batch, true);
        BatchFlyweight.authenticatorLength(logBuffer, offset + length, authenticator.length());
        length += BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH;
        authenticator.authenticate(stream.publisher(), logBuffer, batch, length - RecordDescriptor.BODY_OFFSET);
        length += authenticator.length();
    }

    /** Returns the maximum length of the batch's log record, such that the batch fits into one datagram. */
    private int longest()
    {
        final int capacity = sender.batchCapacity();
        return RecordDescriptor.BODY_OFFSET +
            (authenticator == null ? capacity : Math.min(capacity, BatchFlyweight.MAX_AUTHENTICATED_LENGTH));
    }

    /**
     * Closes the current message batch if no more messages may be added to it. Any of these conditions closes the
     * batch:
     * <ul>
     * <li>The batch has been read from the log.</li>
     * <li>The batch has been removed from the retransmit buffer.</li>
     * <li>Another record follows the batch in the log.</li>
     * <li>The clock has advanced past the millisecond timestamp that all messages in the batch share.</li>
     * </ul>
     */
    void closeIfPassed()
    {
        if (publishedCount == 0 || timeMs != clock.nowMs() || position < log.tail() || log.isPassed(position) ||
            log.next(position) != log.head() ||
            ((RecordDescriptor.flags(log.buffer(), offset) ^ flags) & RecordDescriptor.UNACKED) != 0)
        {
            close();
        }
        // Force the batch's maximum length to be recomputed. That length depends on how much log space is reserved for
        // messages that have yet to arrive, and the reservation may have changed.
        capacity = 0;
    }

    void close()
    {
        stream = null;
        position = NONE;
        count = 0;
        publishedCount = 0;
        publishedLength = 0;
    }

    /** Recomputes and returns the length to which the batch's log record may grow. */
    private int updateCapacity()
    {
        int longest = longest();
        if ((flags & RecordDescriptor.UNACKED) != 0)
        {
            final long unackedLength = log.unackedLength() - publishedLength;
            longest = (int)Math.min(longest, log.capacity() / 2 - unackedLength - RecordDescriptor.ALIGNMENT);
        }
        final int spare = reserve.length();
        if (spare > 0)
        {
            // Keep the batch from growing into the log space that is reserved for receiving missing messages.
            final int free = log.freeLength() + (publishedCount > 0 ? publishedLength : 0) - spare;
            longest = Math.min(longest, free);
        }
        capacity = longest <= length ? 0 : log.reserveGrowth(position, longest);
        return capacity;
    }

    /**
     * Returns the number of bytes added to a message batch to authenticate its publisher: a list of MACs and the list's
     * header. Returns 0 if publisher authentication is disabled.
     */
    int authenticatorLength()
    {
        return authenticator == null ? 0 : BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH + authenticator.length();
    }
}
