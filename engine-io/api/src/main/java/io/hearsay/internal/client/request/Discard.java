package io.hearsay.internal.client.request;

import io.hearsay.engine.TopicName;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One-way messages of one sender and topic, for which one client of the destination engine has had no subscriber.
 *
 * @param name          the topic's name, or null if it has only a number.
 * @param first         the sequence number of the first message. Messages of other topics can lie within the range.
 * @param last          the sequence number of the last message.
 * @param count         the number of messages.
 * @param clientKey     a random number that identifies the client.
 * @param receiverCount the number of clients that must discard a message before it is lost, or 0 if the client is a
 *     polling client, which only confirms the discards of nodes.
 */
@NullMarked
public record Discard(
    long senderId, int topic, @Nullable TopicName name, long first, long last, int count, long clientKey,
    int receiverCount)
{
    /** Returns true if no other client can have received the messages. */
    public boolean isLoss()
    {
        return receiverCount == 1;
    }

    public boolean contains(final long sequence)
    {
        return first <= sequence && sequence <= last;
    }

    /** Returns these messages as a {@linkplain #isLoss() loss}. */
    public Discard asLoss()
    {
        return new Discard(senderId, topic, name, first, last, count, clientKey, 1);
    }

    /** Returns a discard that also covers further messages of the same sender, topic and client. */
    public Discard merge(final Discard other)
    {
        final int total = (int)Math.min(Integer.MAX_VALUE, (long)count + other.count);
        return new Discard(
            senderId, topic, name, Math.min(first, other.first), Math.max(last, other.last), total, clientKey,
            receiverCount);
    }
}
