package io.hearsay.internal.core.table;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;

import io.hearsay.internal.core.table.KeyQuery.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.table.TestReplica.SECOND_US;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the results, the cost and the memory of queries that use a table's sorted keys. */
class KeyIndexesTest
{
    private static final int STEP = 50;

    private TestReplica replica = new TestReplica(1, 4 * 1024 * 1024);
    private ChangeFeed feed = TestWatcher.feed(replica);
    private final List<String> found = new ArrayList<>();
    private int attachedCount;
    private int stepCount;
    private final PrefixQuery query = new PrefixQuery(TestReplica.NAME, (bytes, offset, length, attachment) ->
    {
        found.add(new String(bytes, offset, length, UTF_8));
        attachedCount += attachment == null ? 0 : 1;
        return this;
    });

    /** The small store reuses its log, so that the feed misses changes. */
    @ParameterizedTest
    @ValueSource(ints = {256 * 1024, 4 * 1024 * 1024})
    void shouldMatchAScanUnderChurnAndExpiry(final int tableLength)
    {
        replica = new TestReplica(1, tableLength);
        feed = TestWatcher.feed(replica);
        final SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 300; round++)
        {
            for (int i = random.nextInt(round % 50 == 0 ? 8_000 : 100); i > 0; i--)
            {
                final String key = Integer.toString(random.nextInt(1_200));
                replica.pass(100);
                switch (random.nextInt(round / 100 == 1 ? 8 : 3))
                {
                    case 0 -> replica.put(key, "v");
                    case 1 -> replica.put(key, "v", random.nextLong(1, SECOND_US));
                    default -> replica.remove(key);
                }
            }
            if (random.nextBoolean())
            {
                replica.run(TableMaintenance.TICK_US);
            }

            final String prefix = round % 3 == 0 ? "" : Integer.toString(random.nextInt(30));
            assertEquals(Status.FINISHED, run(prefix));
            assertEquals(replica.values().keySet().stream().filter(key -> key.startsWith(prefix)).toList(), found);
            assertEquals(replica.values().size(), count());
        }
    }

    @Test
    void shouldFindEveryLastingKeyOnceWhileWritesContinue()
    {
        IntStream.range(0, 1_000).forEach(i -> replica.put(i + "-lasting", "v"));
        final SplittableRandom random = new SplittableRandom(1);
        query.begin(new byte[0], 0, 0);
        while (feed.advance(query, STEP) == Status.RUNNING)
        {
            replica.pass(1);
            IntStream.range(0, 5).forEach(i -> replica.put(random.nextInt(1_000) + "-lasting", "w"));
            IntStream.range(0, 5).forEach(i -> replica.put(random.nextInt(1_000) + "-passing", "w"));
            IntStream.range(0, 5).forEach(i -> replica.remove(random.nextInt(1_000) + "-passing"));
        }

        assertEquals(List.copyOf(new TreeSet<>(found)), found);
        assertEquals(1_000, found.stream().filter(key -> key.endsWith("lasting")).count());
    }

    @Test
    void shouldNotScanAgainForAQueryOrAWatcher()
    {
        IntStream.range(0, 10_000).forEach(i -> replica.put(i % 1_000 + "/" + i, "v"));
        run("1/");
        replica.put("2/new", "v");

        assertEquals(Status.FINISHED, run("2/"));
        assertEquals(11, found.size());
        assertEquals(1, stepCount);

        final TestWatcher watcher = new TestWatcher(feed).prefix("3/");
        assertFalse(watcher.poll(100));
        assertEquals(10, watcher.values.size());
        assertTrue(watcher.events.contains("INITIAL_SYNC"));
    }

    @Test
    void shouldMakeAWatcherReadyOnlyAfterTheKeysInTheBacklog()
    {
        run("a");
        IntStream.range(0, 1_000).forEach(i -> replica.put("a" + i, "v"));

        assertEquals("INITIAL_SYNC", new TestWatcher(feed).prefix("a").drain().getLast());
    }

    @Test
    void shouldClearOnlyTheAttachmentOfAChangedKey()
    {
        IntStream.range(0, 500).forEach(i -> replica.put("key-" + i, "v"));
        run("");
        replica.pass(1);
        replica.put("key-7", "w");
        IntStream.range(0, 500).forEach(i -> replica.put("key-" + i + "a", "v"));

        run("");

        assertEquals(499, attachedCount);
    }

    @Test
    void shouldScanWhileTheKeysExceedTheBudgetAndTryAgainLater()
    {
        feed = TestWatcher.feed(replica, 8 * 1024);
        IntStream.range(0, 2_000).forEach(i -> replica.put("key-" + i, "v"));

        assertEquals(Status.UNAVAILABLE, run("key-199"));
        assertEquals(Status.UNAVAILABLE, run("key-199"));
        assertEquals(1, stepCount);
        final TestWatcher watcher = new TestWatcher(feed).prefix("key-199");
        watcher.drain();
        assertEquals(11, watcher.values.size());

        replica.pass(60 * SECOND_US);
        IntStream.range(10, 2_000).forEach(i -> replica.remove("key-" + i));
        watcher.drain();
        assertEquals(Status.FINISHED, run("key-"));
        assertEquals(10, found.size());
    }

    @Test
    void shouldStopFollowingABusyTableThatIsNotQueried()
    {
        final TestWatcher watcher = new TestWatcher(feed).keys("other");
        replica.put("quiet", "v");
        run("quiet");
        for (int i = 0; i < 5_000; i++)
        {
            replica.pass(1);
            replica.put("busy", "v");
            watcher.drain();
        }

        run("quiet");

        assertEquals(List.of("quiet"), found);
        assertEquals(0, attachedCount);
    }

    @Test
    void shouldOrderKeysLikeStrings()
    {
        final List<String> keys = List.of("", "a", "ab", "\u00e9", "\ud7ff", "\ud83d\ude00", "\ue000", "\uffff");
        assertEquals(List.copyOf(new TreeSet<>(keys)), keys);
        final SortedKeys sorted = new SortedKeys();
        keys.reversed().stream().map(key -> key.getBytes(UTF_8))
            .forEach(key -> sorted.put(key, 0, key.length, TableReader.NO_DEADLINE));

        assertTrue(query.begin(new byte[0], 0, 0).read(sorted, 0, STEP));

        assertEquals(keys, found);
    }

    private Status run(final String prefix)
    {
        found.clear();
        attachedCount = 0;
        return run(query.begin(prefix.getBytes(UTF_8), 0, prefix.length()));
    }

    private Status run(final KeyQuery any)
    {
        Status status = Status.RUNNING;
        for (stepCount = 0; status == Status.RUNNING; stepCount++)
        {
            status = feed.advance(any, STEP);
        }
        return status;
    }

    private int count()
    {
        final int[] count = {-1};
        run(new KeyQuery(TestReplica.NAME)
        {
            @Override
            protected boolean read(final SortedKeys sorted, final long nowUs, final int limit)
            {
                count[0] = sorted.size(nowUs);
                return true;
            }
        });
        return count[0];
    }
}
