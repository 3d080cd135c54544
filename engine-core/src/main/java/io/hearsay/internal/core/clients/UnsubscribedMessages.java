package io.hearsay.internal.core.clients;

import java.util.List;

import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.publish.Admission;
import io.hearsay.internal.core.publish.Publisher;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.TopicPrefix;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Notifies the senders of one-way messages whose topic no client receives. A client that receives the topic decides
 * itself whether it has a subscriber. Consecutive messages of one topic share a notice, which is a response with these
 * field lengths in bytes:
 * <pre>
 *  0 (8)  status 5 (1)  topic (4)  count (4)  name prefix, if the topic has a name      big-endian
 * </pre>
 */
@NullMarked
final class UnsubscribedMessages
{
    private static final long CLIENT_ID = -1;
    private static final byte STATUS_UNDELIVERED = 5;
    private static final int STATUS_OFFSET = Long.BYTES;
    private static final int TOPIC_OFFSET = STATUS_OFFSET + Byte.BYTES;
    private static final int COUNT_OFFSET = TOPIC_OFFSET + Integer.BYTES;
    private static final int PREFIX_OFFSET = COUNT_OFFSET + Integer.BYTES;

    private final LocalNode localNode;
    private final Topology topology;
    private final MessageLog log;
    private final Publisher publisher;
    private final List<ClientSession> sessions;
    private final UnsafeBuffer notice = new UnsafeBuffer(new byte[PREFIX_OFFSET + TopicPrefix.MAX_LENGTH]);

    /** The log position of the next record to check, and the number of its entries that have been checked. */
    private long position;
    private int checkedCount;

    /** The length of the notice that has yet to be sent, or 0. */
    private int noticeLength;
    private long senderId;

    UnsubscribedMessages(
        final LocalNode localNode,
        final Topology topology,
        final MessageLog log,
        final Publisher publisher,
        final List<ClientSession> sessions)
    {
        this.localNode = localNode;
        this.topology = topology;
        this.log = log;
        this.publisher = publisher;
        this.sessions = sessions;
        notice.putByte(STATUS_OFFSET, STATUS_UNDELIVERED);
    }

    /** Returns true if back pressure has delayed a notice. */
    boolean hasUnsent()
    {
        return noticeLength > 0;
    }

    /** Checks the new records, and returns the number of notices. */
    int onCycle()
    {
        int work = 0;
        while ((hasUnsent() || prepareNext()) && trySend())
        {
            noticeLength = 0;
            work++;
        }
        return work;
    }

    /** The position does not hold up the log, because a sender that never reads its notices must not stop the node. */
    private boolean prepareNext()
    {
        if (position < log.tail())
        {
            moveTo(log.tail());
        }
        while (position < log.pointToPointEnd())
        {
            final int record = log.offset(position);
            if (isIncoming(record) && prepare(record + RecordDescriptor.BODY_OFFSET))
            {
                return true;
            }
            moveTo(log.next(position));
        }
        moveTo(log.head());
        return false;
    }

    private void moveTo(final long newPosition)
    {
        position = newPosition;
        checkedCount = 0;
    }

    private boolean isIncoming(final int record)
    {
        return RecordDescriptor.isReleasedBatch(log.buffer(), record) &&
            !RecordDescriptor.is(log.buffer(), record, RecordDescriptor.LOCAL) &&
            BatchFlyweight.isPointToPoint(log.buffer(), record + RecordDescriptor.BODY_OFFSET);
    }

    /** Prepares the notice for the next messages of a batch, and returns false if the rest needs none. */
    private boolean prepare(final int batch)
    {
        final UnsafeBuffer buffer = log.buffer();
        int entry = BatchFlyweight.skipEntries(buffer, batch + BatchFlyweight.HEADER_LENGTH, checkedCount);
        int count = 0;
        for (; checkedCount < BatchFlyweight.count(buffer, batch); checkedCount++)
        {
            final int topic = BatchFlyweight.entryTopic(buffer, batch, entry);
            if (count > 0 && topic != notice.getInt(TOPIC_OFFSET, BIG_ENDIAN))
            {
                break;
            }
            if (isUnsubscribed(topic) && beginsMessage(entry) && count++ == 0)
            {
                describe(topic, entry);
            }
            entry = BatchFlyweight.skipEntries(buffer, entry, 1);
        }
        senderId = BatchFlyweight.origin(buffer, batch);
        notice.putInt(COUNT_OFFSET, count, BIG_ENDIAN);
        return count > 0;
    }

    private boolean isUnsubscribed(final int topic)
    {
        if (topic <= BatchFlyweight.RESPONSE_TOPIC || BatchFlyweight.isInternalTopic(topic))
        {
            return false;
        }

        for (int i = 0; i < sessions.size(); i++)
        {
            if (sessions.get(i).receives(topic))
            {
                return false;
            }
        }
        return true;
    }

    private boolean beginsMessage(final int entry)
    {
        final UnsafeBuffer buffer = log.buffer();
        if (BatchFlyweight.isDenied(buffer, entry))
        {
            return false;
        }
        return !BatchFlyweight.isFragment(buffer, entry) ||
            BatchFlyweight.entryLength(buffer, entry) > FragmentFlyweight.HEADER_LENGTH &&
            FragmentFlyweight.offsetInMessage(buffer, entry + BatchFlyweight.ENTRY_HEADER_LENGTH) == 0;
    }

    private void describe(final int topic, final int entry)
    {
        final UnsafeBuffer buffer = log.buffer();
        int skipped = BatchFlyweight.hasTopic(buffer, entry) ? BatchFlyweight.TOPIC_LENGTH : 0;
        if (BatchFlyweight.isFragment(buffer, entry))
        {
            skipped += FragmentFlyweight.HEADER_LENGTH;
        }
        final int payload = entry + BatchFlyweight.ENTRY_HEADER_LENGTH + skipped;
        final int length = BatchFlyweight.entryLength(buffer, entry) - skipped;
        final int nameLength = TopicPrefix.nameLength(topic, buffer, payload, length);

        notice.putInt(TOPIC_OFFSET, topic, BIG_ENDIAN);
        noticeLength = PREFIX_OFFSET;
        if (nameLength > 0)
        {
            final int name = payload + TopicPrefix.nameOffset(buffer, payload, length);
            notice.putBytes(PREFIX_OFFSET, buffer, name - Byte.BYTES, Byte.BYTES + nameLength);
            noticeLength += Byte.BYTES + nameLength;
        }
    }

    /** Returns false if the notice must be retried. A sender that has gone needs no notice. */
    private boolean trySend()
    {
        if (topology.isAbsent(senderId))
        {
            return true;
        }

        final Origin stream = publisher.streamTo(localNode.id(), senderId);
        final boolean isDone = stream != null && (publisher.isBlockedByFailedPeer(stream) || publisher.append(
            stream, CLIENT_ID, BatchFlyweight.RESPONSE_TOPIC, Admission.RELIABLE, notice, 0, noticeLength));
        publisher.publish();
        return isDone;
    }
}
