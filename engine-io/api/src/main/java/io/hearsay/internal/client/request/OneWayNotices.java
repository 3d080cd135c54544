package io.hearsay.internal.client.request;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;

import io.hearsay.GapCause;
import io.hearsay.engine.GapHandler;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.delivery.MessageGapHandler;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Encodes and handles one client's notices about one-way messages without a subscriber. A <em>loss</em> goes to the
 * sender. A {@link Discard} goes to the clients of the same engine, any of which may have a subscriber. Any thread may
 * call {@link #onSending}, and only the polling thread the other methods.
 * <p>
 * Both are bodies of responses, and end with the name prefix if the topic has a name. The lengths are in bytes:
 * <pre>
 *  loss:     topic (4)  count (4)  name prefix      big-endian
 *  discard:  topic (4)  count (4)  sender (8)  first (8)  last (8)  client key (8)  receivers (4)  name prefix
 * </pre>
 */
@NullMarked
final class OneWayNotices
{
    private static final int TOPIC_OFFSET = 0;
    private static final int COUNT_OFFSET = TOPIC_OFFSET + Integer.BYTES;
    static final int LOSS_LENGTH = COUNT_OFFSET + Integer.BYTES;
    private static final int SENDER_OFFSET = LOSS_LENGTH;
    private static final int FIRST_OFFSET = SENDER_OFFSET + Long.BYTES;
    private static final int LAST_OFFSET = FIRST_OFFSET + Long.BYTES;
    private static final int CLIENT_KEY_OFFSET = LAST_OFFSET + Long.BYTES;
    private static final int RECEIVERS_OFFSET = CLIENT_KEY_OFFSET + Long.BYTES;
    static final int DISCARD_LENGTH = RECEIVERS_OFFSET + Integer.BYTES;

    final long clientKey;

    /** The client's topic filter, or null if it receives all topics. */
    private final int @Nullable [] topics;
    private final UnsafeBuffer confirmation = new UnsafeBuffer(new byte[DISCARD_LENGTH]);
    private final Queue<Received> received = new ArrayDeque<>(0);

    /** Has a bit for the low bits of each topic on which this client has sent. A loss reaches all clients. */
    private final AtomicLong sentTopics = new AtomicLong();

    private record Received(long nodeId, Discard discard)
    {
    }

    OneWayNotices(final long clientKey, final int @Nullable [] topics)
    {
        this.clientKey = clientKey;
        this.topics = topics;
    }

    /** Encodes a discard, or a loss if the discard is one. */
    static DirectBuffer encode(final Discard discard)
    {
        final TopicName name = discard.name();
        final int fixedLength = discard.isLoss() ? LOSS_LENGTH : DISCARD_LENGTH;
        final UnsafeBuffer body = new UnsafeBuffer(new byte[fixedLength + (name == null ? 0 : name.prefixLength())]);
        body.putInt(TOPIC_OFFSET, discard.topic(), BIG_ENDIAN);
        body.putInt(COUNT_OFFSET, discard.count(), BIG_ENDIAN);
        if (!discard.isLoss())
        {
            body.putLong(SENDER_OFFSET, discard.senderId(), BIG_ENDIAN);
            body.putLong(FIRST_OFFSET, discard.first(), BIG_ENDIAN);
            body.putLong(LAST_OFFSET, discard.last(), BIG_ENDIAN);
            body.putLong(CLIENT_KEY_OFFSET, discard.clientKey(), BIG_ENDIAN);
            body.putInt(RECEIVERS_OFFSET, discard.receiverCount(), BIG_ENDIAN);
        }
        if (name != null)
        {
            name.putPrefix(body, fixedLength);
        }
        return body;
    }

    void onSending(final int topic)
    {
        if (!mayHaveSent(topic))
        {
            sentTopics.accumulateAndGet(bitOf(topic), (bits, bit) -> bits | bit);
        }
    }

    /** Passes a loss to the gap handler, unless the client has certainly not sent the messages. */
    void onLoss(
        final long nodeId, final DirectBuffer buffer, final int offset, final int length, final GapHandler handler)
    {
        final int topic = buffer.getInt(offset + TOPIC_OFFSET, BIG_ENDIAN);
        final int count = Math.max(1, buffer.getInt(offset + COUNT_OFFSET, BIG_ENDIAN));
        if (!mayHaveSent(topic))
        {
            return;
        }

        if (handler instanceof MessageGapHandler node)
        {
            final TopicName name = TopicName.read(topic, buffer, offset + LOSS_LENGTH, length - LOSS_LENGTH);
            if (name != null)
            {
                node.onNoSubscriber(nodeId, name, count);
            }
        }
        else
        {
            handler.onGap(nodeId, 1, count, GapCause.MEMBER_UNREACHABLE);
        }
    }

    /** Queues a discard for a node's {@link #poll}. */
    void add(final long nodeId, final DirectBuffer buffer, final int offset, final int length)
    {
        final int topic = buffer.getInt(offset + TOPIC_OFFSET, BIG_ENDIAN);
        received.add(new Received(nodeId, new Discard(
            buffer.getLong(offset + SENDER_OFFSET, BIG_ENDIAN),
            topic,
            TopicName.read(topic, buffer, offset + DISCARD_LENGTH, length - DISCARD_LENGTH),
            buffer.getLong(offset + FIRST_OFFSET, BIG_ENDIAN),
            buffer.getLong(offset + LAST_OFFSET, BIG_ENDIAN),
            buffer.getInt(offset + COUNT_OFFSET, BIG_ENDIAN),
            buffer.getLong(offset + CLIENT_KEY_OFFSET, BIG_ENDIAN),
            buffer.getInt(offset + RECEIVERS_OFFSET, BIG_ENDIAN))));
    }

    /** Returns the next discard of a client of the local engine, or null. Those of other members are dropped. */
    @Nullable Discard poll(final long localNodeId)
    {
        for (Received next = received.poll(); next != null; next = received.poll())
        {
            if (next.nodeId == localNodeId)
            {
                return next.discard;
            }
        }
        return null;
    }

    /**
     * Returns a polling client's copy of a node's discard, or null unless the client's filter has excluded the
     * messages. The buffer is valid until the next call.
     */
    @Nullable DirectBuffer confirm(final DirectBuffer buffer, final int offset)
    {
        if (isSubscribed(buffer.getInt(offset + TOPIC_OFFSET, BIG_ENDIAN)) ||
            buffer.getInt(offset + RECEIVERS_OFFSET, BIG_ENDIAN) == 0)
        {
            return null;
        }

        confirmation.putBytes(0, buffer, offset, CLIENT_KEY_OFFSET);
        confirmation.putLong(CLIENT_KEY_OFFSET, clientKey, BIG_ENDIAN);
        return confirmation;
    }

    private boolean isSubscribed(final int topic)
    {
        if (topics == null)
        {
            return true;
        }

        for (final int subscribed : topics)
        {
            if (subscribed == topic)
            {
                return true;
            }
        }
        return false;
    }

    private boolean mayHaveSent(final int topic)
    {
        return (sentTopics.get() & bitOf(topic)) != 0;
    }

    private static long bitOf(final int topic)
    {
        return 1L << (topic & Long.SIZE - 1);
    }
}
