package io.hearsay;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.hearsay.internal.core.ids.TopicNumber;

/** Maps topic names to numbers, and detects hash collisions across the cluster through a shared table. Thread-safe. */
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
