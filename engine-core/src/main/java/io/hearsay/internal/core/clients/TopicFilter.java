package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.collections.IntHashSet;

/**
 * The topics that one client wants.
 */
final class TopicFilter
{
    private final IntHashSet topics;

    /**
     * @param topics null for all.
     */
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

    /** Whether the client wants no topic at all. */
    boolean isEmpty()
    {
        return topics != null && topics.isEmpty();
    }

    /** Entries of the table are no messages for a client. */
    boolean isWanted(final int topic)
    {
        return topic != BatchFlyweight.TABLE_TOPIC && (topics == null || topics.contains(topic));
    }
}
