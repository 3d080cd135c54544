package io.hearsay;

import java.time.Instant;
import java.util.Map;

/**
 * A received message or request. Immutable, except possibly for its value.
 *
 * @param <T> the type of the value.
 */
public interface Message<T>
{
    /**
     * Returns the name under which the message was sent.
     *
     * @return the name of the topic or endpoint.
     */
    String topic();

    /**
     * Returns the content of the message.
     *
     * @return the decoded value, which no other listener shares.
     */
    T value();

    /**
     * Returns the headers that the sender has added. They have at most 4,096 bytes in UTF-8, including 4 for each
     * header.
     *
     * @return an immutable map, which may be empty.
     */
    Map<String, String> headers();

    /**
     * Returns the member that sent the message.
     *
     * @return the sender, as this node knew it when the message arrived.
     */
    Member sender();

    /**
     * Returns whether the message was sent through this node's engine.
     *
     * @return true if the sender is this member.
     */
    boolean isLocal();

    /**
     * Returns whether a listener may already have been called with this message. This is possible only for a durable
     * subscription, after a failed call, a crash, or a shutdown that could not wait for the listener.
     *
     * @return false if this is certainly the first delivery of the message to a durable subscription.
     */
    boolean isRedelivered();

    /**
     * Returns the time at which the message was sent.
     *
     * @return the time according to the sender's clock, with millisecond resolution.
     */
    Instant publishedAt();
}
