package io.hearsay.internal.core.table;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.table.TestReplica.SECOND_US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the order, the completeness and the cost of the changes that watchers receive. */
class ChangeFeedTest
{
    private static final int TABLE_LENGTH = 256 * 1024;

    private final TestReplica replica = new TestReplica(1, TABLE_LENGTH);
    private final ChangeFeed feed = TestWatcher.feed(replica);

    @Test
    void shouldDeliverTheLatestValuesInTheOrderOfTheFirstChanges()
    {
        final TestWatcher watcher = watch("");
        List.of("a1", "b1", "a2", "c1", "a3").forEach(write -> put(write.substring(0, 1), write.substring(1)));

        assertEquals(List.of("a=3", "b=1", "c=1"), watcher.drain());
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 90, 2_000})
    void shouldDeliverEveryKeyInEachPassWhileWritesContinue(final int writesPerCall)
    {
        final int keyCount = 20;
        final TestWatcher watcher = watch("");
        final SplittableRandom random = new SplittableRandom(1);
        final Map<String, Integer> unseenSince = new HashMap<>();
        for (int call = 0; call < 5 * keyCount; call++)
        {
            for (int i = 0; i < writesPerCall; i++)
            {
                final String key = "key-" + (i % 2 == 0 ? 0 : random.nextInt(keyCount));
                put(key, "v");
                unseenSince.putIfAbsent(key, call);
            }
            watcher.poll(1);
            watcher.events.forEach(event -> unseenSince.remove(event.substring(0, event.indexOf('='))));
            watcher.events.clear();

            final int oldest = call - keyCount;
            assertTrue(unseenSince.values().stream().allMatch(since -> since >= oldest), call + " " + unseenSince);
        }
    }

    @Test
    void shouldReportTheInitialSyncAfterItsEntriesWhileWritesContinue()
    {
        replica.restart(2);
        final TestWatcher watcher = new TestWatcher(TestWatcher.feed(replica)).prefix("");
        assertEquals(List.of("SNAPSHOT_START", "SNAPSHOT_END"), watcher.drain());
        IntStream.range(0, 300).forEach(i -> put("key-" + i, "v"));
        replica.table.complete();
        replica.table.announceInitialSync();

        for (int call = 0; !watcher.events.contains("INITIAL_SYNC"); call++)
        {
            assertTrue(call < 700);
            IntStream.range(0, 30).forEach(i -> put("key-" + i, "w"));
            watcher.poll(1);
        }
        final List<String> before = watcher.events.subList(0, watcher.events.indexOf("INITIAL_SYNC"));
        assertEquals(300, before.stream().map(event -> event.substring(0, event.indexOf('='))).distinct().count());
    }

    @Test
    void shouldDeliverOnlyTheDifferencesAfterTheLogWasOverwritten()
    {
        List.of("kept", "changed", "removed").forEach(key -> put(key, "1"));
        replica.putEphemeral("owned", "1");
        replica.put("lease", "1", SECOND_US);
        final TestWatcher watcher = watch("");

        put("changed", "2");
        put("added", "2");
        replica.remove("removed");
        replica.remove("owned");
        replica.run(2 * SECOND_US);
        replica.purgeTombstones();

        assertEquals(
            List.of("added=2", "changed=2", "lease expired", "owned withdrawn", "removed removed"),
            watcher.drain().stream().sorted().toList());
    }

    @Test
    void shouldKeepTheCauseOfAPendingRemovalWhoseTombstoneIsPurged()
    {
        replica.putEphemeral("owned", "1");
        final TestWatcher watcher = watch("");
        replica.remove("owned");
        watcher.poll(0);
        replica.purgeTombstones();

        assertEquals(List.of("owned removed"), watcher.drain());
    }

    @Test
    void shouldAttributeAMissedRemovalToTheLackOfSpaceWhileEntriesAreMissing()
    {
        put("lost", "1");
        replica.put("lease", "1", SECOND_US);
        final TestWatcher watcher = watch("");

        replica.remove("lost");
        replica.run(2 * SECOND_US);
        replica.purgeTombstones();
        replica.buffer().putInt(TableLayout.COPIED_OFFSET, 2);

        assertEquals(List.of("lease expired", "lost no space"), watcher.drain().stream().sorted().toList());
    }

    @Test
    void shouldNotInvolveWatchersOfOtherKeys()
    {
        final TestWatcher prefix = watch("AA");
        final TestWatcher chosen = new TestWatcher(feed).keys("AA", "BB", "AA");
        final TestWatcher other = watch("AAPL/");
        assertEquals(List.of("SNAPSHOT_START", "SNAPSHOT_END", "INITIAL_SYNC"), chosen.drain());
        other.wakeUpCount = 0;

        List.of("A", "AA", "AAPL", "B").forEach(key -> put(key, "1"));

        assertEquals(List.of("AA=1", "AAPL=1"), prefix.drain());
        assertEquals(List.of("AA=1"), chosen.drain());
        assertEquals(0, other.wakeUpCount);
    }

    @Test
    void shouldScanATableOnceForAllWatchers()
    {
        IntStream.range(0, 500).forEach(i -> put(i + "/", "v"));
        final List<TestWatcher> watchers =
            IntStream.range(0, 500).mapToObj(i -> new TestWatcher(feed).prefix(i + "/")).toList();

        feed.read(1_600); // The scan, and a lookup and a key for each watcher.

        assertFalse(feed.isSearching());
        watchers.forEach(TestWatcher::drain);
        watchers.forEach(watcher -> assertEquals(1, watcher.values.size()));
    }

    @Test
    void shouldSkipABacklogThatTakesLongerThanASearch()
    {
        final TestReplica large = new TestReplica(1, 16 * 1024 * 1024);
        final TestWatcher watcher = new TestWatcher(TestWatcher.feed(large)).keys("rare");
        watcher.drain();
        IntStream.range(0, 2_000).forEach(i -> large.put("other-" + i, "v".repeat(1_000)));
        large.put("rare", "1");

        assertFalse(watcher.poll(10));
        assertEquals(List.of("rare=1"), watcher.events);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotAccumulateKeysThatComeAndGoWhileAWatcherIsNotPolled(final boolean isOverrun)
    {
        final TestWatcher stopped = watch("");
        final TestWatcher running = watch("none");
        for (int i = 0; i < 10; i++)
        {
            put("key-" + i, "v");
            running.drain();
            assertEquals(1, stopped.watcher.keyCount());
            replica.remove("key-" + i);
            if (isOverrun)
            {
                replica.purgeTombstones();
            }
            running.drain();
        }

        assertEquals(0, stopped.watcher.keyCount());
        assertEquals(List.of(), stopped.drain());
    }

    @Test
    void shouldNotReportAKeyAsRemovedThatANewEngineHasNoSpaceFor()
    {
        final TestReplica next = new TestReplica(2, TABLE_LENGTH);
        next.receive(replica.put("copied", "1"));
        put("missing", "1");
        final TestWatcher watcher = watch("");

        next.buffer().putInt(TableLayout.COPIED_OFFSET, 2);
        feed.attach(next.table.newReader(), 1);
        next.put("new", "1");
        assertEquals(List.of("new=1"), watcher.drain());

        next.buffer().putInt(TableLayout.COPIED_OFFSET, 1);
        assertEquals(List.of("missing removed"), watcher.drain());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldConvergeWhileWatchersComeAndGo(final int seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        final List<TestWatcher> watchers = new ArrayList<>();
        final Map<TestWatcher, Predicate<String>> filters = new HashMap<>();
        for (int step = 1; step <= 20_000; step++)
        {
            final String key = Integer.toString(random.nextInt(400));
            final int choice = random.nextInt(1_000);
            if (choice < 10 || watchers.isEmpty())
            {
                final TestWatcher watcher = watchers.size() < 8 ? new TestWatcher(feed) : watchers.remove(0);
                final String prefix = key.substring(0, choice % 2);
                watcher.values.clear();
                watchers.add(choice < 3 ? watcher.keys(key, "7") : watcher.prefix(prefix));
                filters.put(watcher, choice < 3 ? Set.copyOf(List.of(key, "7"))::contains : k -> k.startsWith(prefix));
            }
            else if (choice < 13)
            {
                feed.unwatch(watchers.remove(random.nextInt(watchers.size())).watcher);
            }
            else if (choice < 100 && step / 3_000 % 2 == 0)
            {
                watchers.get(random.nextInt(watchers.size())).poll(random.nextInt(5));
            }
            else if (choice < 400)
            {
                replica.remove(key);
            }
            else
            {
                put(key, "" + step);
            }

            for (final TestWatcher watcher : step % 2_500 == 0 ? watchers : List.<TestWatcher>of())
            {
                final Map<String, String> expected = new TreeMap<>(replica.values());
                expected.keySet().removeIf(filters.get(watcher).negate());
                watcher.drain();
                assertEquals(expected, watcher.values);
            }
        }
    }

    private TestWatcher watch(final String prefix)
    {
        final TestWatcher watcher = new TestWatcher(feed).prefix(prefix);
        watcher.drain();
        return watcher;
    }

    private void put(final String key, final String value)
    {
        replica.pass(1);
        replica.put(key, value);
    }
}
