package io.hearsay.internal.node.topic;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.hearsay.internal.node.send.TopicRates;
import io.hearsay.internal.pacing.RateKey;
import org.agrona.collections.Int2IntCounterMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lists the topics of a {@link SlowGroup} in the table of rates. The list is divided among many entries, each of which
 * is written only when it changes. Only the {@code Conductor} thread uses it.
 */
@NullMarked
final class GroupTopics
{
    /** A node that does not know groups reads such an entry as the rate of a topic that does not exist. */
    private static final long UNLIMITED = Long.MAX_VALUE;

    private final TopicRates rates;
    private final String groupKey;
    private final Int2IntCounterMap listenerCounts = new Int2IntCounterMap(0);
    private final Map<Integer, Entry> entryByTopic = new LinkedHashMap<>();
    private final Set<Entry> withSpace = new LinkedHashSet<>();
    private final Set<Entry> changed = new LinkedHashSet<>();
    private final Set<String> obsoleteKeys = new LinkedHashSet<>();

    /** The connection and the node ID under which the entries were written. */
    private List<Object> writer = List.of();

    private static final class Entry
    {
        final List<Integer> topics = new ArrayList<>();
        @Nullable String writtenKey;
    }

    GroupTopics(final TopicRates rates, final String groupKey)
    {
        this.rates = rates;
        this.groupKey = groupKey;
    }

    /** Adds a topic for one of its listeners. */
    void add(final int topic)
    {
        if (listenerCounts.incrementAndGet(topic) == 1)
        {
            if (withSpace.isEmpty())
            {
                withSpace.add(new Entry());
            }
            final Entry entry = withSpace.iterator().next();
            entry.topics.add(topic);
            entryByTopic.put(topic, entry);
            changed.add(entry);
            if (entry.topics.size() == RateKey.MAX_TOPICS)
            {
                withSpace.remove(entry);
            }
        }
    }

    void remove(final int topic)
    {
        if (listenerCounts.decrementAndGet(topic) == 0)
        {
            final Entry entry = Objects.requireNonNull(entryByTopic.remove(topic));
            entry.topics.remove(Integer.valueOf(topic));
            withSpace.add(entry);
            changed.add(entry);
        }
    }

    /** Writes as many changes as the table accepts, and returns true if none remains. */
    boolean flush()
    {
        final String key = rates.withNodeId(groupKey);
        final List<Object> current = List.of(rates.connection(), key);
        if (!current.equals(writer))
        {
            writer = current;
            changed.addAll(entryByTopic.values());
        }

        // A new key precedes the removal of the old one, so that its topics stay in the group.
        for (final Iterator<Entry> entries = changed.iterator(); entries.hasNext() && write(key, entries.next());)
        {
            entries.remove();
        }
        for (final Iterator<String> keys = obsoleteKeys.iterator(); keys.hasNext() && rates.withdraw(keys.next());)
        {
            keys.remove();
        }
        return changed.isEmpty() && obsoleteKeys.isEmpty();
    }

    private boolean write(final String keyStart, final Entry entry)
    {
        final String key = entry.topics.isEmpty() ? null : RateKey.withTopics(keyStart, entry.topics);
        if (key != null && !rates.advertise(key, UNLIMITED))
        {
            return false;
        }

        if (entry.writtenKey != null)
        {
            obsoleteKeys.add(entry.writtenKey);
        }
        obsoleteKeys.remove(key);
        entry.writtenKey = key;
        return true;
    }
}
