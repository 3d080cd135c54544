package io.hearsay.system.swarm;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.hearsay.Change;
import io.hearsay.Table;
import io.hearsay.TableEntry;
import io.hearsay.system.check.History;
import io.hearsay.system.check.Interval;
import io.hearsay.system.check.NodeHistory;
import io.hearsay.system.workload.Reads;

/** A listener that is slower than the writes to its keys. It records for how long it trails its node's replica. */
final class SlowWatcher
{
    static final String PREFIX = "key-busy-";
    static final List<String> KEYS = IntStream.range(0, 10).mapToObj(i -> PREFIX + i).toList();
    static final Duration CALL_TIME = Duration.ofMillis(50);

    private final Application process;
    private final Cluster cluster;
    private final Table<String> table;
    private final Map<String, String> shown = new HashMap<>();
    private final Map<String, Unseen> unseen = new HashMap<>();

    /** The oldest write to a key that the replica has had, and that the listener has neither received nor skipped. */
    private record Unseen(Instant writtenAt, long sinceNs)
    {
    }

    SlowWatcher(final Cluster cluster, final Application process, final boolean choosesKeys)
    {
        this.cluster = cluster;
        this.process = process;
        table = process.hearsay().table(Application.TABLE);
        final Consumer<Change<String>> listener = this::onChange;
        if (choosesKeys)
        {
            table.watchKeys(KEYS, listener);
        }
        else
        {
            table.watch(PREFIX, listener);
        }
    }

    private void onChange(final Change<String> change)
    {
        shown.put(change.key(), change.newValue());
        unseen.computeIfPresent(change.key(), (key, write) ->
            change.writtenAt() != null && change.writtenAt().isBefore(write.writtenAt) ? write : null);
        process.host().pause(CALL_TIME.toNanos());
    }

    void sample()
    {
        final NodeHistory node = process.node();
        final History history = cluster.history();
        for (final String key : KEYS)
        {
            final TableEntry<String> entry = Reads.withoutWaiting(() -> table.entry(key), null);
            if (entry == null || entry.value().equals(shown.get(key)))
            {
                unseen.remove(key);
            }
            else if (history.find(entry.value()).node() != node) // A node reads its own writes before they are stored.
            {
                unseen.putIfAbsent(key, new Unseen(entry.writtenAt(), cluster.nowNs()));
            }
            if (unseen.containsKey(key))
            {
                final Interval period = new Interval(unseen.get(key).sinceNs, cluster.nowNs());
                node.watchDelays.add(new NodeHistory.WatchDelay(key, period, KEYS.size() * CALL_TIME.toNanos()));
            }
        }
    }
}
