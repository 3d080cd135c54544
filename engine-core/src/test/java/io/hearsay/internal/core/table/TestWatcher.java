package io.hearsay.internal.core.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.hearsay.internal.core.table.WatchEvent.Type;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertNotNull;

/** Watches the table of a {@link TestReplica}, and applies the events to a map. */
final class TestWatcher
{
    static final int BUDGET = 100;

    final Map<String, String> values = new TreeMap<>();
    final List<String> events = new ArrayList<>();
    final TableWatcher watcher;
    int wakeUpCount;
    private final ChangeFeed feed;
    private final WatchEvent event = new WatchEvent();

    TestWatcher(final ChangeFeed feed)
    {
        this.feed = feed;
        watcher = new TableWatcher(TestReplica.NAME, () -> wakeUpCount++);
    }

    static ChangeFeed feed(final TestReplica replica)
    {
        return feed(replica, Long.MAX_VALUE);
    }

    static ChangeFeed feed(final TestReplica replica, final long maxIndexLength)
    {
        final ChangeFeed feed =
            new ChangeFeed(() -> (replica.wallUs() - TestReplica.START_US) * 1_000, 7, maxIndexLength);
        feed.attach(replica.table.newReader(), 0);
        return feed;
    }

    TestWatcher prefix(final String prefix)
    {
        feed.watchPrefix(watcher, new UnsafeBuffer(prefix.getBytes(US_ASCII)), 0, prefix.length());
        return this;
    }

    TestWatcher keys(final String... keys)
    {
        feed.watchKeys(watcher, Stream.of(keys).map(key -> key.getBytes(US_ASCII)).toList());
        return this;
    }

    /** Returns the events up to now that it has not returned before. */
    List<String> drain()
    {
        boolean hasMore = true;
        while (hasMore)
        {
            hasMore = poll(BUDGET);
        }

        final List<String> drained = List.copyOf(events);
        events.clear();
        return drained;
    }

    /** Reads the feed once, and takes up to a number of changes. Returns true if there may be more. */
    boolean poll(final int limit)
    {
        final boolean isBehind = feed.read(BUDGET);
        for (int count = 0; count < limit;)
        {
            final Type type = feed.next(watcher, event);
            if (type == Type.NONE || type == Type.SEARCHING)
            {
                return isBehind || type == Type.SEARCHING;
            }
            if (type == Type.VALUE || type == Type.REMOVAL)
            {
                apply(event.buffer());
                count++;
            }
            else if (type != Type.SKIPPED)
            {
                events.add(type.name());
            }
        }
        return true;
    }

    private static String cause(final DirectBuffer tombstone)
    {
        if (EntryFlyweight.hasFlag(tombstone, 0, EntryFlyweight.NO_SPACE))
        {
            return "no space";
        }
        if (EntryFlyweight.isWithdrawn(tombstone, 0))
        {
            return "withdrawn";
        }
        return EntryFlyweight.hasFlag(tombstone, 0, EntryFlyweight.EXPIRED) ? "expired" : "removed";
    }

    private void apply(final DirectBuffer entry)
    {
        final String key = TestReplica.key(entry, 0);
        if (EntryFlyweight.isRemoved(entry, 0))
        {
            assertNotNull(values.remove(key), key);
            events.add(key + " " + cause(entry));
        }
        else
        {
            values.put(key, TestReplica.value(entry, 0, event.length()));
            events.add(key + "=" + values.get(key));
        }
    }
}
