package io.hearsay.internal.scenario.table;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.MergeResult;
import io.hearsay.internal.core.table.TableReplica;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import io.hearsay.internal.simnet.cluster.TableClient;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Verifies that continuous writes neither cause sync sessions nor hide a divergence. */
class TableComparisonScenarioTest
{
    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulatedCluster cluster = new SimulatedCluster(1)
        .link(SimulatedLink.LAN.withDelay(MS_NS / 4, MS_NS / 4))
        .set(EngineOption.TABLE_LENGTH, EngineOption.TABLE_LENGTH.defaultValue());
    private List<TableClient> clients;
    private int keyCount;

    @Test
    void shouldStartNoSessionForWritesInFlight()
    {
        start(1_000, 3);
        write(5_000, 1_000, true);

        assertEquals(0, cluster.since(CounterDescriptor.TABLE_SYNCS));
        cluster.assertNoErrors();
    }

    @Test
    void shouldStartNoSessionForABacklog()
    {
        startWithSlowMember();

        flood(6_000);
        cluster.run(15 * SECOND_NS);

        assertEquals(TableClient.values(cluster.node(0)), TableClient.values(cluster.node(2)));
        assertEquals(0, cluster.since(CounterDescriptor.TABLE_SYNCS));
    }

    @Test
    void shouldRepairMissedWritesDespiteABacklog()
    {
        startWithSlowMember();
        flood(2_000);
        inject(0, "missed", 0, 1);
        inject(1, "missed", 0, 1);

        for (int i = 0; !TableClient.values(cluster.node(2)).containsKey("missed"); i++)
        {
            assertTrue(i < 15, "The write was not repaired within 15 s.");
            flood(1_000);
        }
    }

    @Test
    void shouldCopyTheTablesInOneSessionDuringABacklog()
    {
        startWithSlowMember();
        flood(1_000);
        final SimulatedNode joiner = cluster.add();
        cluster.discoverAll();

        flood(4_000);
        cluster.run(15 * SECOND_NS);

        assertEquals(TableClient.values(cluster.node(0)), TableClient.values(joiner));
        assertEquals(1, cluster.since(CounterDescriptor.TABLE_SYNCS));
    }

    @Test
    void shouldSizeTheStoreOfANewNodeBeforeTheEntriesArrive()
    {
        start(0, 1);
        for (int i = 0; i < 1_000; i++)
        {
            assertTrue(clients.get(0).put("key " + i, "v".repeat(4_000)));
            cluster.run(MS_NS);
        }
        cluster.link(SimulatedLink.LAN.withBandwidth(8_000_000, 256 * 1024));
        final TableReplica table = cluster.add().agent().state().table;
        cluster.discoverAll();

        cluster.run(SECOND_NS);

        assertTrue(table.valueCount() < 500);
        assertTrue(table.allocatedLength() > 4_000_000);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "100, 1, false", "100, 3, false", "1000, 1, false", "1000, 3, false",
        "100, 1, true", "100, 3, true", "1000, 1, true", "1000, 3, true"})
    void shouldNotScanLargeTable(final int rate, final int writerCount, final boolean isMixed)
    {
        start(20_000, writerCount);
        write(20 * rate, rate, isMixed);

        assertEquals(0, cluster.since(CounterDescriptor.TABLE_SYNCS));
        cluster.assertNoErrors();
    }

    @Test
    void shouldRepairMissedWritesUnderLoad()
    {
        start(1_000, 3);
        for (int i = 1; i <= 5; i++)
        {
            final String key = "missed " + i;
            write(random.nextInt(1_000), 1_000, true);
            inject(0, key, 0, i);
            inject(1, key, 0, i);
            writeUntil(2_500, () -> TableClient.values(cluster.node(2)).containsKey(key));
        }
    }

    @Test
    void shouldRepairValueUnderLoadAlthoughVectorsAgree()
    {
        start(1_000, 3);
        write(1_000, 1_000, true);
        inject(0, "stale", EntryFlyweight.REMOVED, 1);
        inject(1, "stale", EntryFlyweight.REMOVED, 1);
        inject(2, "stale", 0, 1);

        writeUntil(2_500, () -> !TableClient.values(cluster.node(2)).containsKey("stale"));
    }

    @Test
    void shouldRepairVectorUnderLoadAlthoughValuesAgree()
    {
        start(1_000, 3);
        write(1_000, 1_000, true);
        inject(0, "absent", EntryFlyweight.REMOVED, 1);
        inject(1, "absent", EntryFlyweight.REMOVED, 1);

        writeUntil(2_500, () -> cluster.node(2).agent().state().table.covers(666, 1));
    }

    @Test
    void shouldRepairGapAfterPartitionUnderLoad()
    {
        cluster.set(EngineOption.LOG_LENGTH, 64 * 1024);
        start(1_000, 3);
        cluster.network().group("island", List.of(cluster.node(2).address()));
        cluster.network().separate("island", SimulatedNetwork.OTHERS);
        clients.get(0).put("missed", "1");
        cluster.run(12 * SECOND_NS);
        write(3_000, 1_000, true);
        cluster.network().heal();

        writeUntil(2_500, () -> TableClient.values(cluster.node(2)).containsKey("missed"));
        assertTrue(cluster.since(CounterDescriptor.TABLE_SYNCS) > 0);
    }

    @Test
    void shouldRepairFullTableUnderLoad()
    {
        start(100, 1);
        cluster.set(EngineOption.TABLE_LENGTH, 1024 * 1024);
        final SimulatedNode small = cluster.add();
        cluster.discoverAll();
        cluster.run(4 * SECOND_NS);
        for (int i = 0; i < 400; i++)
        {
            assertTrue(clients.get(0).put("large " + i, "v".repeat(5_000)));
            write(2, 1_000, true);
        }
        assertFalse(TableClient.values(small).containsKey("large 399"));
        write(2_000, 1_000, true);
        IntStream.range(0, 399).forEach(i -> clients.get(0).remove("large " + i));

        writeUntil(4_000, () -> TableClient.values(small).containsKey("large 399"));
    }

    private void start(final int count, final int writerCount)
    {
        keyCount = count;
        cluster.start(3).run(4 * SECOND_NS);
        clients = IntStream.range(0, writerCount).mapToObj(i -> new TableClient(cluster, i).unchecked()).toList();
        for (int i = 0; i < count; i++)
        {
            assertTrue(clients.get(0).put("key " + i, "v"));
            if (i % 100 == 0)
            {
                cluster.run(5 * MS_NS);
            }
        }
        cluster.run(3 * SECOND_NS);
        cluster.mark();
    }

    private void startWithSlowMember()
    {
        start(2_000, 1);
        final SimulatedLink slow = SimulatedLink.LAN.withBandwidth(1_000_000, 16 * 1024);
        cluster.network().link(cluster.node(0).address(), cluster.node(2).address(), slow);
    }

    /** A mixed load has equal shares of plain values, values with a TTL and removals. */
    private void write(final int count, final int rate, final boolean isMixed)
    {
        for (int i = 0; i < count; i++)
        {
            final TableClient client = clients.get(random.nextInt(clients.size()));
            final String key = "key " + random.nextInt(keyCount);
            final int kind = isMixed ? random.nextInt(3) : 0;
            assertTrue(switch (kind)
            {
                case 0 -> client.put(key, "v" + i);
                case 1 -> client.put(key, "v" + i, random.nextLong(500_000, 2_000_000));
                default -> client.remove(key);
            });
            cluster.run(random.nextLong(2 * SECOND_NS / rate));
        }
    }

    private void writeUntil(final long maxMs, final BooleanSupplier isRepaired)
    {
        final long startNs = cluster.network().nowNs();
        while (!isRepaired.getAsBoolean())
        {
            assertTrue(cluster.network().nowNs() - startNs < maxMs * MS_NS, "The repair took over " + maxMs + " ms.");
            write(50, 1_000, true);
        }
    }

    /** Overwrites keys faster than the slow member receives them. */
    private void flood(final int durationMs)
    {
        for (int ms = 0; ms < durationMs; ms++)
        {
            clients.get(0).put("key " + random.nextInt(keyCount), "v".repeat(300) + ms);
            cluster.run(MS_NS);
        }
    }

    /** Stores an entry on one node without a broadcast. */
    private void inject(final int node, final String key, final int flags, final long counter)
    {
        final UnsafeBuffer entry = new UnsafeBuffer(new byte[64]);
        final int length = EntryFlyweight.put(
            entry, 0, flags, "limits".getBytes(UTF_8), new UnsafeBuffer(key.getBytes(UTF_8)), 0, key.length());
        EntryFlyweight.stamp(entry, 0, 1, 666, counter);
        assertEquals(MergeResult.STORED, cluster.node(node).agent().state().table.apply(entry, 0, length, 0));
    }
}
