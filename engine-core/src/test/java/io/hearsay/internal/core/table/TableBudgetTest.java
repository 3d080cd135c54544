package io.hearsay.internal.core.table;

import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import io.hearsay.internal.core.env.WorkBudget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.table.TestReplica.SECOND_US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Verifies that the work of a write or of a maintenance step does not depend on the size of the table. */
class TableBudgetTest
{
    private static final String VALUE = "v".repeat(100);
    private static final int WRITE_LIMIT = 6 * WorkBudget.TABLE_ENTRY;
    private static final int STEP_LIMIT = 18 * WorkBudget.TABLE_ENTRY;

    private final TestReplica replica = new TestReplica(1, 16 * 1024 * 1024);

    @ParameterizedTest
    @ValueSource(ints = {2_000, 20_000})
    void shouldSpreadGrowthAndCompactionOverWrites(final int count)
    {
        IntStream.range(0, count).forEach(this::put);
        IntStream.range(0, count + 8_000).forEach(i -> put(i % 100));

        assertTrue(replica.table.store().log().tail() > 0);
        assertEquals(count, replica.values().size());
        assertSpentAtMost(WRITE_LIMIT);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 6})
    void shouldSpreadCompactionOverWritesIfTheStoreCannotGrow(final int mebibytes)
    {
        replica.memoryLimit = mebibytes * 1024 * 1024;
        int count = 0;
        while (replica.put("key-" + count, VALUE) != null)
        {
            count++;
        }
        for (int i = 0; i < 10_000; i++)
        {
            final String absent = "absent-" + i;
            put(count - 1);
            assertNotNull(replica.cycle(() -> replica.remove(absent)));
        }

        assertEquals(count, replica.values().size());
        assertSpentAtMost(2 * STEP_LIMIT);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 10_000})
    void shouldExpireWithdrawAndCheckpointInSteps(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            replica.put("expiring-" + i, VALUE, SECOND_US);
            replica.putEphemeral("ephemeral-" + i, VALUE);
        }

        replica.run(2 * SECOND_US);
        assertEquals(count, replica.table.valueCount());
        replica.writer.withdraw(replica.clientId);
        replica.run(SECOND_US);
        replica.run(SECOND_US);
        assertEquals(0, replica.table.valueCount());
        assertEquals(count, replica.rewrites.size());
        replica.restart(2);
        assertSpentAtMost(STEP_LIMIT);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 3_000, 33_000})
    void shouldNotGrowInProportionToTheTableForALargerValue(final int length)
    {
        final String value = "v".repeat(length);
        for (int i = 0; replica.table.usedLength() < 6 * 1024 * 1024; i++)
        {
            assertNotNull(replica.put("key-" + i, value));
        }

        final SegmentLog log = replica.table.store().log();
        for (int i = 0; i < 20; i++)
        {
            final int before = log.segmentCount();
            assertNotNull(replica.put("large-" + i, "v".repeat(EntryFlyweight.MAX_VALUE_LENGTH)));
            assertTrue(log.segmentCount() <= before + 1, before + " segments grew to " + log.segmentCount());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 20, 500})
    void shouldReplaceValuesOfMixedLengthsIfTheStoreCannotGrow(final int period)
    {
        final IntFunction<String> values = i -> "v".repeat(i % period == 0 ? EntryFlyweight.MAX_VALUE_LENGTH : 900);
        replica.memoryLimit = 6 * 1024 * 1024;
        int count = 0;
        while (replica.put("key-" + count, values.apply(count)) != null)
        {
            count++;
        }

        new Random(period).ints(2L * count, 0, count)
            .forEach(i -> assertNotNull(replica.put("key-" + i, values.apply(i))));
    }

    @Test
    void shouldNotShowAWatcherAnOlderValueFromAPartlyCompactedSegment()
    {
        final TestWatcher watcher = new TestWatcher(TestWatcher.feed(replica)).keys("watched");
        watcher.drain();
        final int record = replica.table.store().find(replica.put("watched", "old"), 0);
        while (TableRecord.isCurrent(replica.buffer(), record))
        {
            put(0);
        }
        replica.put("watched", "new");

        assertEquals(List.of("watched=new"), watcher.drain());
    }

    private void put(final int key)
    {
        replica.pass(1);
        assertNotNull(replica.cycle(() -> replica.put("key-" + key, VALUE)));
    }

    private void assertSpentAtMost(final int limit)
    {
        assertTrue(replica.maxSpent > WorkBudget.TABLE_ENTRY && replica.maxSpent <= limit, replica.maxSpent + " units");
    }
}
