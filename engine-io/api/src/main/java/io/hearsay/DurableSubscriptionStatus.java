package io.hearsay;

import java.time.Duration;

/**
 * An immutable snapshot of a {@linkplain SubscriptionOptions#durable(String) durable subscription}.
 *
 * @see Hearsay#durableSubscriptions()
 */
public interface DurableSubscriptionStatus
{
    /**
     * Returns the subscription's topic.
     *
     * @return the name of the topic.
     */
    String topic();

    /**
     * Returns the subscription's name.
     *
     * @return the name, which is unique for the topic on this node.
     */
    String name();

    /**
     * Returns whether the subscription has a listener.
     *
     * @return false if the node only keeps the position.
     */
    boolean isSubscribed();

    /**
     * Returns the age of the message that the listener is processing. It includes any offset of the publisher's clock.
     *
     * @return the age, zero if there is no backlog, or the time for which this process has had no listener.
     */
    Duration lag();

    /**
     * Returns the number of calls that have repeated a failed call.
     *
     * @return the count since the listener subscribed.
     */
    long retryCount();
}
