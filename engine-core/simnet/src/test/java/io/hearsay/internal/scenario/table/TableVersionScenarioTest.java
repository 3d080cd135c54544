package io.hearsay.internal.scenario.table;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.MergeResult;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import io.hearsay.internal.simnet.cluster.TableClient;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Future-dated entries and wrong clocks must not disable table writes or cause false receipts. */
class TableVersionScenarioTest
{
    private static final long SECOND_US = 1_000_000L;
    private static final long HOUR_US = 3_600 * SECOND_US;
    private static final long ATTACKER = 666;

    private final SimulatedCluster cluster = new SimulatedCluster(1).set(EngineOption.TABLE_LENGTH, 256 * 1024);
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[256]);
    private SimulatedNode a;
    private SimulatedNode b;
    private TableClient client;
    private long counter;

    @BeforeEach
    void start()
    {
        cluster.start(2).run(SECOND_NS);
        a = cluster.node(0);
        b = cluster.node(1);
        client = new TableClient(cluster, 0);
    }

    @Test
    void shouldCountEveryFutureDatedWriteAndLogOnlyTheFirst()
    {
        b.clock().skewUs(30 * SECOND_US);
        cluster.run(10 * SECOND_NS);
        final int errorCount = a.errors().size();
        final TableClient ahead = new TableClient(cluster, 1);
        for (int i = 0; i < 100; i++)
        {
            ahead.put("key" + i, "early");
        }
        cluster.run(SECOND_NS);

        assertEquals(100, a.counter(CounterDescriptor.TABLE_FUTURE_DATED));
        assertEquals(errorCount + 1, a.errors().size());
        assertWritable("key0");
    }

    @Test
    void shouldNotCarryAVersionToAnotherKey()
    {
        receive(a, entry("ahead", 0), a.clock().microTime() + HOUR_US / 2);
        assertWritable("ahead");

        client.put("key", "earlier");
        cluster.run(1_000);
        b.clock().skewUs(SECOND_US / 2);
        new TableClient(cluster, 1).put("key", "later");
        cluster.run(SECOND_NS);

        assertEverywhere("key", "later");
    }

    @Test
    void shouldOrderWritesToOneKeyWithinADutyCycle()
    {
        for (int i = 0; i <= 10; i++)
        {
            client.put("key", "v".repeat(i % 2 * 1_500) + i);
        }
        cluster.run(SECOND_NS);

        assertEverywhere("key", "10");
    }

    @Test
    void shouldOverwriteAnEntryWithTheHighestAcceptableVersion()
    {
        receive(a, entry("key", 0), (1L << 61) + a.agent().state().clock.nowUs() - 1_000);
        cluster.run(3 * SECOND_NS);

        assertWritable("key");
        assertAntiEntropyEnds();
    }

    @Test
    void shouldRecoverAfterAFastClockIsCorrected()
    {
        a.clock().skewUs(2 * HOUR_US);
        cluster.runUntil(() -> a.counter(CounterDescriptor.IDS_RENEWED) == 1, SECOND_NS);
        client.put("key", "old");
        client.put("untouched", "old");
        cluster.run(SECOND_NS);
        a.clock().skewUs(0);
        cluster.runUntil(() -> a.counter(CounterDescriptor.IDS_RENEWED) == 2, SECOND_NS);
        cluster.run(15 * SECOND_NS);

        assertWritable("key");
        assertEverywhere("untouched", "old");
        assertAntiEntropyEnds();
    }

    @ParameterizedTest
    @ValueSource(ints = {900, 1_900, 10_000})
    void shouldFailTheReceiptOfAWriteThatDoesNotFit(final int length)
    {
        int count = 0;
        do
        {
            assertFalse(client.hasFailed());
            client.put("key" + count++, "v".repeat(length));
            cluster.run(SECOND_NS / 10);
        }
        while (TableClient.values(a).containsKey("key" + (count - 1)));

        assertTrue(client.hasFailed());
        assertEquals(0, b.counter(CounterDescriptor.RECORDS_REJECTED), "the write must not reach other tables");
        assertWritable("key0");
    }

    private void assertWritable(final String key)
    {
        client.put(key, "value");
        cluster.run(SECOND_NS);
        assertEverywhere(key, "value");
        assertTrue(client.isConfirmed());
    }

    private void assertEverywhere(final String key, final String value)
    {
        cluster.nodes().forEach(node -> assertEquals(value, TableClient.values(node).get(key)));
    }

    private void assertAntiEntropyEnds()
    {
        final long requests = cluster.sent(PacketFlyweight.PULL_REQUEST);
        cluster.run(5 * SECOND_NS);
        assertEquals(requests, cluster.sent(PacketFlyweight.PULL_REQUEST));
    }

    private int entry(final String key, final int flags)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(key.getBytes(UTF_8));
        return EntryFlyweight.put(message, 0, flags, "limits".getBytes(UTF_8), bytes, 0, bytes.capacity());
    }

    private void receive(final SimulatedNode node, final int length, final long version)
    {
        EntryFlyweight.stamp(message, 0, version, ATTACKER, ++counter);
        assertEquals(MergeResult.STORED, node.agent().state().table.apply(message, 0, length, 0));
    }
}
