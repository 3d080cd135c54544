package io.hearsay.internal.core.table;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import io.hearsay.internal.core.testing.Seeded;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that a reader visits only its own table, while records are replaced, relocated and purged. */
class TableListsTest
{
    private final TestReplica replica = new TestReplica(1, 1024 * 1024);

    @Test
    void shouldTakeOneStepPerRecordOfItsOwnTable()
    {
        // There are far more tables than buckets.
        IntStream.range(0, 2_000).forEach(i -> write("small-" + i, "key", "v"));
        IntStream.range(0, 3_000).forEach(i -> write("large", "key-" + i, "v"));
        write("small-7", "removed", null);

        final TableIterator iterator = iterator("small-7");
        assertEquals(
            List.of(TableIterator.Step.SKIPPED, TableIterator.Step.VALUE, TableIterator.Step.END),
            List.of(iterator.step(), iterator.step(), iterator.step()));
        assertEquals(TableIterator.Step.END, iterator("empty").step());
    }

    @Test
    void shouldMatchAModelOfManyTablesUnderChurn()
    {
        final Map<String, Map<String, String>> model = new HashMap<>();
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 100_000; i++)
        {
            final String table = "table-" + random.nextInt(1_500);
            final String key = "key-" + random.nextInt(4);
            final String value = random.nextInt(3) == 0 ? Integer.toString(i) : null;
            write(table, key, value);
            model.computeIfAbsent(table, ignore -> new HashMap<>()).compute(key, (ignore, old) -> value);
            assertEquals(model.get(table), read(iterator(table)));
        }

        final Set<String> names = new HashSet<>();
        replica.table.newReader().forEachName(name -> assertTrue(names.add(new String(name, US_ASCII))));
        model.forEach((table, values) ->
        {
            assertEquals(values, read(iterator(table)));
            assertTrue(values.isEmpty() || names.contains(table));
        });
    }

    @Test
    void shouldVisitEachKeyOnceIfItsPositionIsPurgedAndKeysReturn()
    {
        IntStream.range(0, 20).forEach(i -> write("table", "key-" + i, "v"));
        final TableIterator iterator = iterator("table");
        final Set<String> keys = new HashSet<>();
        while (iterator.next())
        {
            final String key = key(iterator.buffer());
            assertTrue(keys.add(key), key);
            write("table", key, null);
            replica.purgeTombstones();
            if (keys.size() % 2 == 0)
            {
                write("table", key, "again");
            }
        }

        assertEquals(20, keys.size());
    }

    @Test
    void shouldFindEveryLastingKeyWhileAnotherThreadWrites() throws Exception
    {
        for (int i = 0; i < 400; i++)
        {
            write("table-" + i, "temporary", "v");
            write("table-" + i, "lasting", "v");
        }
        final AtomicBoolean isDone = new AtomicBoolean();
        final CompletableFuture<Void> reading = CompletableFuture.runAsync(() ->
        {
            for (int i = 0; !isDone.get(); i++)
            {
                assertNotNull(read(iterator("table-" + i % 400)).get("lasting"));
            }
        }, task -> new Thread(task).start());

        final SplittableRandom random = new SplittableRandom(2);
        for (int i = 0; i < Seeded.count(100_000, 2_000_000) && !reading.isDone(); i++)
        {
            write("table-" + random.nextInt(800), "temporary-" + random.nextInt(50), i % 9 == 0 ? "v" : null);
            write("table-" + random.nextInt(400), "lasting", "v");
        }
        isDone.set(true);
        reading.get();
    }

    private void write(final String table, final String key, final String value)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int valueAt = EntryFlyweight.put(
            buffer, 0, value == null ? EntryFlyweight.REMOVED : 0, table.getBytes(US_ASCII),
            new UnsafeBuffer(key.getBytes(US_ASCII)), 0, key.length());
        final int length = valueAt + buffer.putStringWithoutLengthAscii(valueAt, value == null ? "" : value);
        replica.pass(1);
        assertNotNull(replica.write(new UnsafeBuffer(buffer.byteArray(), 0, length)));
    }

    private TableIterator iterator(final String table)
    {
        return new TableIterator(replica.table.newReader(), new KeyPrefix(table.getBytes(US_ASCII)));
    }

    private static Map<String, String> read(final TableIterator entries)
    {
        final Map<String, String> values = new HashMap<>();
        while (entries.next())
        {
            final String value = TestReplica.value(entries.buffer(), 0, entries.length());
            assertEquals(null, values.put(key(entries.buffer()), value));
        }

        return values;
    }

    private static String key(final DirectBuffer entry)
    {
        final int length = EntryFlyweight.keyLength(entry, 0);
        return entry.getStringWithoutLengthAscii(EntryFlyweight.keyEnd(entry, 0) - length, length);
    }
}
