package io.hearsay.internal.core.table;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

import io.hearsay.internal.core.testing.Seeded;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.table.TestReplica.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests lookups, iteration and watchers while the table changes. */
class TableReaderTest
{
    private final TestReplica replica = new TestReplica(1, 4 * 1024 * 1024);

    /** Applies the events of a watcher to a map. */
    private static final class Mirror implements TableWatcher.Handler
    {
        private final Map<String, String> values = new TreeMap<>();
        private final List<String> events = new ArrayList<>();
        private final TableWatcher watcher = new TableWatcher(NAME);

        Mirror(final TableReader reader)
        {
            watcher.attach(reader, false);
        }

        void drain()
        {
            for (int idle = 0; idle < 2;)
            {
                idle = watcher.poll(this, 7) == 0 ? idle + 1 : 0;
            }
        }

        @Override
        public void onSnapshotStart()
        {
            values.clear();
            events.add("start");
        }

        @Override
        public void onEntry(final DirectBuffer buffer, final int offset, final int length, final boolean isHidden)
        {
            values.compute(TestReplica.key(buffer, offset), (key, old) ->
                isHidden || EntryFlyweight.isRemoved(buffer, offset) ?
                null : TestReplica.value(buffer, offset, length));
        }

        @Override
        public void onSnapshotEnd()
        {
            events.add("end");
        }

        @Override
        public void onInitialSync()
        {
            events.add("synced " + values.size());
        }
    }

    @Test
    void shouldAlwaysSeeTheOldOrTheNewValueDuringGrowthAndCompaction() throws Exception
    {
        final int keyCount = 200;
        IntStream.range(0, keyCount).forEach(i -> replica.put("key-" + i, "0,".repeat(20)));
        final AtomicBoolean isDone = new AtomicBoolean();
        final TableReader reader = replica.table.newReader();
        final Mirror mirror = new Mirror(replica.table.newReader());
        final CompletableFuture<Void> reading = CompletableFuture.runAsync(() ->
        {
            final int[] latest = new int[keyCount];
            for (int i = 0; !isDone.get(); i++)
            {
                final String value = TestReplica.get(reader, "key-" + i % keyCount);
                final int number = Integer.parseInt(value.substring(0, value.indexOf(',')));
                assertEquals((number + ",").repeat(20), value);
                assertTrue(number >= latest[i % keyCount]);
                latest[i % keyCount] = number;
                if (i % 20_000 == 0)
                {
                    assertEquals(keyCount, TestReplica.values(reader).keySet().stream()
                        .filter(key -> key.startsWith("key-")).count());
                }
                mirror.watcher.poll(mirror, i % 2);
            }
        }, task -> new Thread(task).start());

        for (int i = 1; i < Seeded.count(30_000, 400_000) && !reading.isDone(); i++)
        {
            replica.pass(1);
            replica.put("key-" + i % keyCount, (i + ",").repeat(20));
            replica.put("other-" + i / 20, "v");
            replica.remove("other-" + i / 60);
        }
        isDone.set(true);
        reading.get();
        mirror.drain();

        assertEquals(replica.values(), mirror.values);
    }

    @Test
    void shouldVisitEachKeyOnceWhileTheIndexGrows()
    {
        IntStream.range(0, 1_000).forEach(i -> replica.put("key-" + i, "v"));
        final long initialLength = replica.table.allocatedLength();
        final TableIterator iterator = new TableIterator(replica.table.newReader(), new KeyPrefix(NAME));
        final Set<String> keys = new HashSet<>();
        for (int i = 0; iterator.next(); i++)
        {
            assertTrue(keys.add(TestReplica.key(iterator.buffer(), 0)));
            replica.put("new-" + i, "v".repeat(1_000));
        }

        assertEquals(1_000, keys.stream().filter(key -> key.startsWith("key-")).count());
        assertTrue(replica.table.allocatedLength() > 2 * initialLength);
    }

    @Test
    void shouldStartANewSnapshotIfARemovalWasPurgedUnread()
    {
        replica.put("kept", "1");
        replica.put("removed", "2");
        final Mirror mirror = new Mirror(replica.table.newReader());
        mirror.drain();

        replica.remove("removed");
        replica.purgeTombstones();
        mirror.drain();

        assertEquals(Map.of("kept", "1"), mirror.values);
        assertEquals(List.of("start", "end", "synced 2", "start", "end"), mirror.events);
    }

    @Test
    void shouldReportTheInitialSyncAfterItsEntries()
    {
        replica.restart(2);
        final Mirror mirror = new Mirror(replica.table.newReader());
        mirror.drain();
        IntStream.range(0, 100).forEach(i -> replica.put("key-" + i, "v"));
        replica.table.announceInitialSync();
        mirror.drain();

        assertEquals(List.of("start", "end", "synced 100"), mirror.events);
    }

    @Test
    void shouldReportCorruptMemoryWithoutLeavingItsBounds()
    {
        final TestReplica small = new TestReplica(1, 64 * 1024);
        IntStream.range(0, 300).forEach(i -> small.put("key-" + i, "value"));
        final byte[] intact = new byte[new TableLayout(small.tableLength).memoryLength()];
        small.buffer().getBytes(0, intact);
        final SplittableRandom random = new SplittableRandom(1);
        int reportCount = 0;
        for (int round = 0; round < 1_000; round++)
        {
            small.buffer().putBytes(0, intact);
            for (int i = 0; i < 30; i++)
            {
                small.buffer().putByte(random.nextInt(i == 0 ? 200 : 30_000), (byte)random.nextInt());
            }
            try
            {
                IntStream.range(0, 20).forEach(i -> small.get("key-" + i));
                final TableIterator iterator = new TableIterator(small.table.newReader(), new KeyPrefix(NAME));
                while (iterator.next())
                {
                    assertTrue(EntryFlyweight.isValid(iterator.buffer(), 0, iterator.length()));
                }
            }
            catch (final IllegalStateException ex)
            {
                assertTrue(ex.getMessage().contains("corrupt"), ex::toString);
                reportCount++;
            }
        }
        assertTrue(reportCount > 0);
    }
}
