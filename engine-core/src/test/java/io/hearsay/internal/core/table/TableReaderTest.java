package io.hearsay.internal.core.table;

import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.table.TestReplica.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests lookups, iteration and watchers while the table changes. */
class TableReaderTest
{
    private final TestReplica replica = new TestReplica(1, 4 * 1024 * 1024);

    @Test
    void shouldAlwaysSeeTheOldOrTheNewValueDuringGrowthAndCompaction() throws Exception
    {
        final int keyCount = 200;
        IntStream.range(0, keyCount).forEach(i -> replica.put("key-" + i, "0,".repeat(20)));
        final AtomicBoolean isDone = new AtomicBoolean();
        final TableReader reader = replica.table.newReader();
        final TestWatcher mirror = new TestWatcher(TestWatcher.feed(replica)).prefix("");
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
                mirror.poll(i % 2);
                mirror.events.clear();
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
