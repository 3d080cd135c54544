package io.hearsay.internal.core.publish;

import java.util.List;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Queues messages that the engine itself sends on one topic and stream, and fragments them as necessary. The messages
 * need no receipt, because anti-entropy repairs any loss.
 * <p>
 * Each transfer has a separate outbox, so a slow peer delays no other transfer. The owner limits the length of the
 * queue. Point-to-point transfers can be large, so they leave half of their stream's queue to the clients.
 */
public final class Outbox
{
    /** The client ID in the log records of internal messages. */
    private static final long CLIENT_ID = -1;
    /** Each message follows its length, and a further field so that a fragment header can precede it. */
    private static final int PREFIX_LENGTH = Integer.BYTES + FragmentFlyweight.HEADER_LENGTH;
    /** If clients keep the stream busy, the outbox still appends a message at this interval. */
    private static final long MAX_YIELD_NS = CycleClock.MS_NS;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final Publisher publisher;
    private final int topic;
    private final boolean isPointToPoint;
    private final int maxPayloadLength;
    private final FragmentedPublication fragmented;
    private final ExpandableArrayBuffer queue = new ExpandableArrayBuffer();

    private long localId;
    private long peerId;
    private int head;
    private int tail;
    /** The number of bytes of the first queued message that have been sent as fragments. */
    private int fragmentOffset;
    private long appendedNs;

    Outbox(
        final CycleClock clock,
        final LocalNode localNode,
        final Publisher publisher,
        final int topic,
        final boolean isPointToPoint,
        final int maxPayloadLength)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.publisher = publisher;
        this.topic = topic;
        this.isPointToPoint = isPointToPoint;
        this.maxPayloadLength = maxPayloadLength;
        // A peer reassembles each internal topic separately. Only the broadcast stream needs more than that, because
        // start positions and the journal track one incomplete message for the whole stream.
        final BooleanSupplier isDrained = this::isEmpty;
        fragmented = isPointToPoint ?
            new FragmentedPublication(clock, localNode, publisher, isDrained, List.of()) :
            publisher.newFragmentedPublication(isDrained);
    }

    /**
     * Discards the queued messages, and selects the stream of this node's current ID.
     *
     * @param destination the peer that receives point-to-point messages, or 0 for broadcasts.
     */
    public void open(final long destination)
    {
        fragmented.end();
        localId = localNode.id();
        peerId = destination;
        head = 0;
        tail = 0;
        fragmentOffset = 0;
    }

    public long peerId()
    {
        return peerId;
    }

    /** Returns true if this node's ID has changed since {@link #open}, which ends its streams. */
    public boolean isBroken()
    {
        return localId != localNode.id();
    }

    public boolean isEmpty()
    {
        return head == tail;
    }

    /** Returns the number of bytes that have been queued since the outbox was last empty. */
    public int usedLength()
    {
        return head;
    }

    /** Returns the buffer in which claimed messages are written. */
    public MutableDirectBuffer buffer()
    {
        return queue;
    }

    /** Queues a message that the caller then writes to {@link #buffer()} at the returned offset. */
    public int claim(final int length)
    {
        final int message = head + PREFIX_LENGTH;
        queue.putInt(head, length);
        head = message + length;
        return message;
    }

    /** Queues a copy of the message at the start of a buffer. */
    public void add(final DirectBuffer message, final int length)
    {
        queue.putBytes(claim(length), message, 0, length);
    }

    /**
     * Appends queued messages until the stream applies back pressure, and returns the number of messages and fragments.
     * Must not be called while a packet is being read, or if the outbox {@linkplain #isBroken() is broken}.
     */
    public int flush()
    {
        return flush(Admission.BEST_EFFORT);
    }

    /** Works like {@link #flush()}, but can append messages that have a receipt. */
    public int flush(final Admission admission)
    {
        if (isEmpty())
        {
            return 0;
        }

        final Origin stream = isPointToPoint ? publisher.streamTo(localId, peerId) : localNode.origin();
        int count = 0;
        while (stream != null && !isEmpty() && !shouldYield(stream) && appendNext(stream, admission))
        {
            appendedNs = clock.nowNs();
            count++;
        }
        publisher.publish();

        if (isEmpty())
        {
            head = 0;
            tail = 0;
        }

        return count;
    }

    private boolean shouldYield(final Origin stream)
    {
        return isPointToPoint && (publisher.isSuspended(stream) || isYielding(stream));
    }

    private boolean isYielding(final Origin stream)
    {
        return clock.nowNs() - appendedNs < MAX_YIELD_NS && publisher.isQueueHalfFull(stream);
    }

    private boolean appendNext(final Origin stream, final Admission admission)
    {
        final int length = queue.getInt(tail);
        final int message = tail + PREFIX_LENGTH;
        final boolean isAppended = length > maxPayloadLength ?
            appendFragment(stream, admission, message, length) :
            publisher.append(stream, CLIENT_ID, topic, admission, queue, message, length);
        if (isAppended && fragmentOffset == 0)
        {
            tail = message + length;
        }

        return isAppended;
    }

    private boolean appendFragment(final Origin stream, final Admission admission, final int message, final int length)
    {
        if (fragmentOffset == 0 && !fragmented.begin(isPointToPoint, peerId))
        {
            return false;
        }

        // The bytes before a fragment only reserve space for its header, which is written in the log.
        final int fragment = message + fragmentOffset - FragmentFlyweight.HEADER_LENGTH;
        final int bytesLength = Math.min(FragmentFlyweight.BYTES_LENGTH, length - fragmentOffset);
        publisher.prepareFragment(topic);
        if (!publisher.append(
            stream, CLIENT_ID, topic, admission, queue, fragment, FragmentFlyweight.HEADER_LENGTH + bytesLength))
        {
            return false;
        }

        fragmented.onAppended(fragmentOffset, bytesLength, length);
        fragmentOffset = fragmentOffset + bytesLength < length ? fragmentOffset + bytesLength : 0;
        return true;
    }
}
