package io.hearsay.internal.core.table;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Seeded;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.table.TestReplica.NAME;
import static io.hearsay.internal.core.table.TestReplica.SECOND_US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the capacity, growth and compaction of one replica. */
class TableStoreTest
{
    private static final int SMALL = 256 * 1024;
    private static final int DEFAULT = (int)EngineOption.TABLE_LENGTH.defaultValue();

    @ParameterizedTest
    @ValueSource(ints = {64 * 1024, SMALL})
    void shouldBehaveLikeAMapUnderRandomOperations(final int tableLength)
    {
        final TestReplica replica = new TestReplica(1, tableLength);
        final SplittableRandom random = new SplittableRandom(tableLength);
        final Map<String, String> expected = new TreeMap<>();
        final int maxValueLength = Math.min(EntryFlyweight.MAX_VALUE_LENGTH, tableLength / 128 - 84);
        int rejectedCount = 0;
        for (int i = 0; i < 6_000; i++)
        {
            replica.pass(1);
            final String key = "key-" + random.nextInt(1_500);
            final String value = "v".repeat(random.nextBoolean() ? maxValueLength : random.nextInt(maxValueLength / 4));
            if (random.nextInt(4) == 0)
            {
                assertNotNull(replica.remove(key));
                expected.remove(key);
            }
            else if (replica.put(key, value) != null)
            {
                expected.put(key, value);
            }
            else
            {
                rejectedCount++;
                assertTrue(replica.table.usedLength() > tableLength / 16 * 9);
            }
            assertEquals(expected.get(key), replica.get(key));
        }

        assertTrue(rejectedCount > 0);
        assertEquals(expected, replica.values());
    }

    @Tag("long")
    @Test
    void shouldBehaveLikeAMapWithTheLargestValues()
    {
        shouldBehaveLikeAMapUnderRandomOperations(16 * 1024 * 1024);
    }

    @Test
    void shouldGrowOnDemandWithAtMost72BytesOfOverheadPerEntry()
    {
        final TestReplica replica = new TestReplica(1, DEFAULT);
        final long emptyLength = replica.table.allocatedLength();
        final int count = 100_000;
        for (int i = 0; i < count; i++)
        {
            assertNotNull(replica.put("key-" + (count + i), "v".repeat(100)));
        }

        assertEquals(1024 * 1024, emptyLength);
        assertTrue(replica.table.usedLength() < DEFAULT / 2);
        final long overhead = (replica.table.allocatedLength() - emptyLength) / count - NAME.length - 10 - 100;
        assertTrue(overhead <= 72, overhead + " bytes");
        assertEquals(count, replica.values().size());
    }

    @Test
    void shouldNotGrowUnderKeyChurn()
    {
        final TestReplica replica = new TestReplica(1, DEFAULT);
        for (int i = 0; i < Seeded.count(40_000, 100_000); i++)
        {
            replica.pass(1);
            assertNotNull(replica.put("session-" + i, "user"));
            assertNotNull(replica.remove("session-" + i));
            assertNotNull(replica.remove("absent-" + i));
        }

        assertEquals(0, replica.table.usedLength());
        assertTrue(replica.table.allocatedLength() <= 2 * 1024 * 1024, replica.table.allocatedLength() + " bytes");
    }

    @Test
    void shouldRemoveAndUpdateKeysWhenTheFileSystemIsFull()
    {
        final TestReplica replica = new TestReplica(1, DEFAULT);
        replica.memoryLimit = 3 * 1024 * 1024;
        int count = 0;
        while (replica.put("key-" + count, "a".repeat(200)) != null)
        {
            count++;
        }

        final TableReader client = new TableReader(replica.buffer(), DEFAULT, () -> 0);
        final UnsafeBuffer entry = TestReplica.entry("larger", "d".repeat(10_000), 0, 0);
        assertFalse(client.hasCapacity(entry, 0, entry.capacity()));
        assertTrue(count > 5_000, count + " keys");
        assertTrue(replica.errors.get(0).getMessage().contains("file system"), replica.errors::toString);
        for (int i = 0; i < count; i++)
        {
            assertNotNull(replica.put("key-" + i, "b".repeat(200)));
            assertNotNull(replica.remove("absent-" + i));
        }
        assertNotNull(replica.remove("key-0"));
        assertNotNull(replica.put("new-0", "c".repeat(200)));

        replica.memoryLimit = Integer.MAX_VALUE;
        replica.run(2 * SECOND_US);
        assertTrue(client.hasCapacity(entry, 0, entry.capacity()));
        assertNotNull(replica.put("larger", "d".repeat(10_000)));
        assertEquals(count + 1, replica.values().size());
    }

    @Test
    void shouldRejectMalformedEntries()
    {
        final TestReplica replica = new TestReplica(1, SMALL);
        final List<Consumer<UnsafeBuffer>> defects = List.of(
            entry -> entry.putByte(EntryFlyweight.FLAGS_OFFSET, (byte)0x80),
            entry -> entry.putByte(EntryFlyweight.FLAGS_OFFSET, (byte)EntryFlyweight.REMOVED),
            entry -> entry.putByte(EntryFlyweight.FLAGS_OFFSET, (byte)EntryFlyweight.HAS_EXPIRY),
            entry -> entry.putByte(EntryFlyweight.NAME_LENGTH_OFFSET, (byte)200),
            entry -> EntryFlyweight.stamp(entry, 0, 0, 2, 1),
            entry -> EntryFlyweight.stamp(entry, 0, Long.MAX_VALUE, 2, 1),
            entry -> EntryFlyweight.stamp(entry, 0, 1, 2, 0),
            entry -> EntryFlyweight.stamp(entry, 0, 1, 2, Long.MAX_VALUE),
            entry -> entry.wrap(entry, 0, EntryFlyweight.HEADER_LENGTH - 1));
        for (final Consumer<UnsafeBuffer> defect : defects)
        {
            final UnsafeBuffer entry = TestReplica.entry("key", "value", 0, 0);
            EntryFlyweight.stamp(entry, 0, 1, 2, 1);
            defect.accept(entry);
            assertEquals(MergeResult.INVALID, replica.receive(entry));
        }

        assertEquals(0, replica.table.digest());
    }

    @Test
    void shouldTolerateArbitraryEntriesAndSummaries()
    {
        final TestReplica replica = new TestReplica(1, SMALL);
        final TestReplica peer = new TestReplica(2, SMALL);
        final SplittableRandom random = new SplittableRandom(1);
        final TableSummary summary = new TableSummary();
        int acceptedCount = 0;
        for (int i = 0; i < Seeded.count(4_000, 20_000); i++)
        {
            final UnsafeBuffer entry = peer.put("key-" + i % 20, "value", SECOND_US);
            entry.putByte(random.nextInt(entry.capacity()), (byte)random.nextInt());
            replica.receive(entry);
            replica.run(random.nextInt(10_000));

            peer.table.summarize(summary, 0);
            final UnsafeBuffer bytes = new UnsafeBuffer(summary.buffer(), 0, summary.length());
            bytes.putByte(random.nextInt(bytes.capacity()), (byte)random.nextInt());
            final Reconciliation reconciliation = new Reconciliation(replica.table, writer -> false);
            reconciliation.begin(peer.id);
            reconciliation.onKey(0, entry, 0, random.nextInt(entry.capacity()));
            reconciliation.remote().addPart(bytes.capacity(), 0, bytes, 0, bytes.capacity());
            acceptedCount += i % 50 == 0 && reconciliation.beginSweep() && reconciliation.sweep() ? 1 : 0;
        }

        assertTrue(acceptedCount > 0);
        assertNotNull(replica.put("after", "value"));
        assertEquals("value", replica.get("after"));
    }
}
