package io.hearsay.internal.core.clients;

import org.agrona.collections.IntHashSet;

/**
 * The set of topics to which one client subscribes.
 */
final class TopicFilter
{
    private final IntHashSet topics;

    /** Creates a filter for the given topics, or for all topics if the array is null. */
    TopicFilter(final int[] topics)
    {
        this.topics = topics == null ? null : new IntHashSet();
        if (topics != null)
        {
            for (final int topic : topics)
            {
                this.topics.add(topic);
            }
        }
    }

    /** Returns true if the client subscribes to no topics. */
    boolean isEmpty()
    {
        return topics != null && topics.isEmpty();
    }

    /** Returns true if the client subscribes to all topics of applications. */
    boolean isAll()
    {
        return topics == null;
    }

    /** Returns true if the client subscribes to a topic of applications. */
    boolean isSubscribed(final int topic)
    {
        return topics == null || topics.contains(topic);
    }
}
