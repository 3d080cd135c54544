package io.hearsay;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;

import io.hearsay.internal.core.ids.TopicNumber;
import org.agrona.ErrorHandler;

/**
 * Hashes topic names to topic numbers. Two names on this node must not have the same number. A collision with a name
 * on another node is detected through a replicated table, and is only reported, because any member can write to that
 * table. Thread-safe.
 */
final class TopicNames
{
    static final String TABLE_NAME = SharedTable.RESERVED_PREFIX + "topics";

    private final SharedTable table;
    private final ErrorHandler errors;
    private final Map<String, Integer> numberByName = new ConcurrentHashMap<>();
    private final Map<Integer, String> nameByNumber = new ConcurrentHashMap<>();
    private final Queue<String> unannounced = new ArrayDeque<>();

    TopicNames(final GossipClient client, final ErrorHandler errors)
    {
        this.errors = errors;
        table = client.reservedTable(TABLE_NAME);
    }

    int numberOf(final String name)
    {
        return numberByName.computeIfAbsent(name, this::register);
    }

    private synchronized int register(final String name)
    {
        final int number = TopicNumber.of(name);
        final String local = nameByNumber.putIfAbsent(number, name);
        if (local != null)
        {
            throw new IllegalArgumentException(
                "Topic " + name + " has the same hash as topic " + local + ". Choose a different name.");
        }

        unannounced.add(name);
        announce();
        return number;
    }

    /** Compares the new names with the table, and adds the missing ones. After back pressure, a later call retries. */
    synchronized void announce()
    {
        while (!unannounced.isEmpty())
        {
            final String name = unannounced.peek();
            final int number = TopicNumber.of(name);
            final String key = Integer.toString(number);
            final String stored = table.get(key);
            if (stored == null && table.put(key, name) == GossipClient.BACK_PRESSURED)
            {
                return;
            }
            if (stored != null && !stored.equals(name) && TopicNumber.of(stored) == number)
            {
                errors.onError(new IllegalStateException("Topic " + name + " has the same hash as a topic on another " +
                    "node, so their messages cannot be told apart. Choose a different name."));
            }
            unannounced.remove();
        }
    }
}
