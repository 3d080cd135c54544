package io.hearsay.internal.core.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;

import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;

class TopicFilterTest
{
    @Test
    void shouldMatchOnlyListedTopics()
    {
        Seeded.run(200, (random) ->
        {
            final int[] topics = random.ints(random.nextInt(1, 40), -20, 20).toArray();
            final TopicFilter filter = new TopicFilter(topics.clone());
            assertFalse(filter.isEmpty());
            for (int topic = -25; topic < 25; topic++)
            {
                final int wanted = topic;
                assertEquals(Arrays.stream(topics).anyMatch((one) -> one == wanted), filter.isSubscribed(topic));
            }
        });
    }

    @Test
    void shouldMatchAllTopicsForNullList()
    {
        final TopicFilter filter = new TopicFilter(null);
        assertTrue(filter.isSubscribed(0) && filter.isSubscribed(Integer.MIN_VALUE) && filter.isSubscribed(-1));
        assertFalse(filter.isEmpty());
    }

    @Test
    void shouldMatchNoTopicsForEmptyList()
    {
        final TopicFilter filter = new TopicFilter(new int[0]);
        assertTrue(filter.isEmpty());
        assertFalse(filter.isSubscribed(0));
    }

    @Test
    void shouldCopyTheTopicArray()
    {
        final int[] topics = {3};
        final TopicFilter filter = new TopicFilter(topics);
        topics[0] = 4;

        assertTrue(filter.isSubscribed(3));
        assertFalse(filter.isSubscribed(4));
    }
}
