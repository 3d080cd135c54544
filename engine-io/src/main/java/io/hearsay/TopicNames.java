package io.hearsay;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.hearsay.internal.core.ids.TopicNumber;

/**
 * Hashes topic names to topic numbers. Uses a replicated table to detect when two names anywhere in the cluster have
 * the same number. Thread-safe.
 */
final class TopicNames
{
    static final String TABLE_NAME = "topics";

    private final SharedTable table;
    private final Map<String, Integer> numberByName = new ConcurrentHashMap<>();
    private final Map<Integer, String> nameByNumber = new ConcurrentHashMap<>();

    TopicNames(final GossipClient client)
    {
        table = client.table(TABLE_NAME);
    }

    int numberOf(final String name)
    {
        return numberByName.computeIfAbsent(name, this::register);
    }

    private synchronized int register(final String name)
    {
        final int number = TopicNumber.of(name);
        final String key = Integer.toString(number);
        final String stored = table.get(key);
        final String other = stored == null ? nameByNumber.get(number) : stored;
        if (other != null && !other.equals(name))
        {
            throw new IllegalArgumentException(
                "Topic " + name + " has the same hash as topic " + other + ". Choose a different name.");
        }
        if (stored == null)
        {
            table.put(key, name);
        }
        nameByNumber.put(number, name);
        return number;
    }
}
