package io.hearsay.internal.core.table;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.TableRows;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

class TableCountsTest
{
    private final TestReplica replica = new TestReplica(1, 64 * 1024);

    @Test
    void shouldMatchAModelOfMoreTablesThanSlotsUnderChurn()
    {
        final Map<String, Map<String, Integer>> model = new HashMap<>();
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 10_000; i++)
        {
            final String table = "table-" + random.nextInt(3 * TestReplica.LISTED_TABLES);
            final String key = "key-" + random.nextInt(3);
            final String value = random.nextBoolean() ? "v".repeat(random.nextInt(100)) : null;
            final int length = write(table, key, value);
            model.computeIfAbsent(table, ignore -> new HashMap<>())
                .compute(key, (ignore, old) -> value == null ? null : length);

            final List<TableRows.Row> rows = replica.rows.read();
            assertEquals(replica.table.usedLength(), rows.stream().mapToLong(TableRows.Row::length).sum());
            assertEquals(replica.table.valueCount(), rows.stream().mapToLong(TableRows.Row::keyCount).sum());
            rows.stream().filter(row -> !row.name().isEmpty()).forEach(row ->
            {
                assertEquals(model.get(row.name()).size(), row.keyCount());
                assertEquals(model.get(row.name()).values().stream().mapToLong(each -> each).sum(), row.length());
            });
        }
    }

    @Test
    void shouldGiveSlotOfEmptyTableToNewTable()
    {
        for (int i = 0; i <= TestReplica.LISTED_TABLES; i++)
        {
            write("t" + i, "key", "v");
        }
        write("t1", "key", null);
        write("t4", "another", "v");
        write("new", "key", "v");

        assertEquals(
            List.of(" 2", "t0 1", "new 1", "t2 1", "t3 1"),
            replica.rows.read().stream().map(row -> row.name() + " " + row.writeCount()).toList());
    }

    @Test
    void shouldCountWritesAndRemovalsButNeitherExpiryNorCompaction()
    {
        replica.put("kept", "v");
        replica.put("expiring", "v", 1_000);
        for (int i = 0; i < 2_000; i++)
        {
            replica.put("churn", "v".repeat(100));
        }
        replica.remove("churn");
        replica.run(10_000_000);

        assertEquals(
            List.of(new TableRows.Row(new String(TestReplica.NAME, US_ASCII), 1, replica.table.usedLength(), 2_003)),
            replica.rows.read());
    }

    @Test
    void shouldCountLengthButNotKeyOfHiddenValue()
    {
        replica.receive(new TestReplica(2, 64 * 1024).putEphemeral("key", "v"));
        replica.run(60_000_000);

        assertEquals(1, replica.table.valueCount());
        assertEquals(0, replica.rows.read().get(0).keyCount());
        assertEquals(replica.table.usedLength(), replica.rows.read().get(0).length());
    }

    /** Writes a value, or removes the key if the value is null. Returns the stored length. */
    private int write(final String table, final String key, final String value)
    {
        final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
        final int flags = value == null ? EntryFlyweight.REMOVED : 0;
        int length = EntryFlyweight.put(
            entry, 0, flags, table.getBytes(US_ASCII), new UnsafeBuffer(key.getBytes(US_ASCII)), 0, key.length());
        length += entry.putStringWithoutLengthAscii(length, value);
        replica.pass(1);
        assertNotNull(replica.write(new UnsafeBuffer(entry.byteArray(), 0, length)));
        return TableRecord.footprint(length);
    }
}
