package io.hearsay.internal.core.replication;

import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.push.Publisher;
import io.hearsay.internal.core.table.DifferenceScan;
import io.hearsay.internal.core.table.TableSummary;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.TableSyncFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Encodes the messages of one side of a sync session, and appends them to the point-to-point stream to the peer. Each
 * session has a separate queue, so a slow peer delays neither other sessions nor member records.
 */
final class SyncChannel implements DifferenceScan.Output
{
    /** The longest payload that fits into a batch with a signature. */
    private static final int MAX_LENGTH = FragmentFlyweight.BYTES_LENGTH;

    /** Each message follows its length, and a further field so that a fragment header can precede it. */
    private static final int PREFIX_LENGTH = Integer.BYTES + FragmentFlyweight.HEADER_LENGTH;

    /** If clients keep the stream busy, the channel still appends a message at this interval. */
    private static final long MAX_YIELD_NS = CycleClock.MS_NS;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final Publisher publisher;
    private final ExpandableArrayBuffer queue = new ExpandableArrayBuffer();
    private long localId;
    private long peerId;
    private int session;
    private int head;
    private int tail;

    /** The number of bytes of the first queued message that have been sent as fragments. */
    private int fragmentOffset;
    private long firstSequence;
    private int itemCount;
    private long appendedNs;

    SyncChannel(final CycleClock clock, final LocalNode localNode, final Publisher publisher)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.publisher = publisher;
    }

    void open(final long peer, final int newSession)
    {
        localId = localNode.id();
        peerId = peer;
        session = newSession;
        head = 0;
        tail = 0;
        fragmentOffset = 0;
        itemCount = 0;
    }

    long peerId()
    {
        return peerId;
    }

    int session()
    {
        return session;
    }

    /** Returns true if this node's ID has changed, which ends its point-to-point streams. */
    boolean isBroken()
    {
        return localId != localNode.id();
    }

    int queuedLength()
    {
        return head - tail;
    }

    void addSummary(final byte type, final TableSummary summary)
    {
        final int maxPartLength = MAX_LENGTH - TableSyncFlyweight.PART_OFFSET;
        for (int offset = 0; offset < summary.length(); offset += maxPartLength)
        {
            final int length = Math.min(maxPartLength, summary.length() - offset);
            final int message = add(type, TableSyncFlyweight.PART_OFFSET + length);
            TableSyncFlyweight.putPartHeader(queue, message, summary.length(), offset);
            queue.putBytes(message + TableSyncFlyweight.PART_OFFSET, summary.buffer(), offset, length);
        }
    }

    @Override
    public void onEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        final int message = add(TableSyncFlyweight.ENTRY, TableSyncFlyweight.BODY_OFFSET + length);
        queue.putBytes(message + TableSyncFlyweight.BODY_OFFSET, buffer, offset, length);
        itemCount++;
    }

    @Override
    public void onKey(final long digest, final DirectBuffer buffer, final int offset, final int length)
    {
        final int message = add(TableSyncFlyweight.KEY, TableSyncFlyweight.KEY_OFFSET + length);
        TableSyncFlyweight.digest(queue, message, digest);
        queue.putBytes(message + TableSyncFlyweight.KEY_OFFSET, buffer, offset, length);
        itemCount++;
    }

    void addEnd()
    {
        TableSyncFlyweight.count(queue, add(TableSyncFlyweight.END, TableSyncFlyweight.END_LENGTH), itemCount);
    }

    void addRefusal()
    {
        add(TableSyncFlyweight.REFUSED, TableSyncFlyweight.BODY_OFFSET);
    }

    private int add(final byte type, final int length)
    {
        final int message = head + PREFIX_LENGTH;
        queue.putInt(head, length);
        TableSyncFlyweight.putHeader(queue, message, type, session);
        head = message + length;
        return message;
    }

    /** Appends queued messages until the stream applies back pressure. Returns the number of messages and fragments. */
    int flush()
    {
        final Origin stream = tail == head ? null : publisher.streamTo(localId, peerId);
        int count = 0;
        while (stream != null && tail < head &&
            (clock.nowNs() - appendedNs >= MAX_YIELD_NS || !publisher.isQueueHalfFull(stream)) &&
            appendNext(stream))
        {
            appendedNs = clock.nowNs();
            count++;
        }
        publisher.publish();
        if (tail == head)
        {
            head = 0;
            tail = 0;
        }
        return count;
    }

    private boolean appendNext(final Origin stream)
    {
        final int length = queue.getInt(tail);
        final int start = tail + PREFIX_LENGTH + fragmentOffset;
        final int bytesLength = Math.min(MAX_LENGTH, length - fragmentOffset);
        // The bytes before a fragment only reserve space for its header, which is written in the log.
        final int headerLength = length > MAX_LENGTH ? FragmentFlyweight.HEADER_LENGTH : 0;
        if (!publisher.append(stream, InternalPublisher.ID, BatchFlyweight.TABLE_SYNC_TOPIC, true, queue,
            start - headerLength, headerLength + bytesLength))
        {
            return false;
        }

        if (headerLength > 0)
        {
            firstSequence = fragmentOffset == 0 ? publisher.lastSequence() : firstSequence;
            publisher.markFragment(
                headerLength + bytesLength, (int)(publisher.lastSequence() - firstSequence), fragmentOffset, length);
        }
        fragmentOffset += bytesLength;
        if (fragmentOffset == length)
        {
            fragmentOffset = 0;
            tail += PREFIX_LENGTH + length;
        }
        return true;
    }
}
