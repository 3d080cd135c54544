package io.hearsay.internal.scenario.allocation;

import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.testing.InMemoryNetwork;
import io.hearsay.internal.core.testing.TestPort;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that the code paths not covered by {@link SteadyStateAllocationTest} are also allocation-free: relaying,
 * recovery from lost, duplicated and corrupt datagrams, back pressure from a slow client, status updates and idle
 * periods.
 */
class LossRecoveryAllocationTest
{
    private static final int NODES = 8;
    private static final int PUBLISHERS = 4;
    private static final int MESSAGES = 4_000;
    private static final int BURST = 64;
    private static final int PAUSE_CYCLES = 2_000;
    private static final int MAX_BATCHES = 60;
    private static final int SLOW_PERIOD = 400;
    private static final long CYCLE_NS = 50_000;
    private static final List<CounterDescriptor> COVERED_COUNTERS = List.of(
        CounterDescriptor.PUSHES_WITHOUT_MAJORITY,
        CounterDescriptor.MESSAGES_CONFIRMED,
        CounterDescriptor.TRIGGERED_SYNCS_SENT,
        CounterDescriptor.PERIODIC_SYNCS_SENT,
        CounterDescriptor.REJECTED_NOT_AUTHENTIC,
        CounterDescriptor.REJECTED_REPLAYED,
        CounterDescriptor.REJECTED_LOG_FULL,
        CounterDescriptor.DELIVERY_BACK_PRESSURED,
        CounterDescriptor.PUBLISH_BACK_PRESSURED);

    private final AllocationFreeCluster nodes =
        new AllocationFreeCluster(new InMemoryNetwork(NODES, new SplittableRandom(1), 30, 10), NODES);
    private long cycles;

    @Test
    void shouldNotAllocateAfterWarmUp()
    {
        for (int i = 0; i < NODES; i++)
        {
            nodes.start(
                i,
                new Settings()
                    .set(EngineOption.LOG_LENGTH, 1 << 18)
                    .set(EngineOption.MAX_ORIGINS, 64)
                    .set(EngineOption.MAX_PEERS, 64),
                null,
                new TestPort(1 << 16).deliverLocal(true).retained(true));
        }
        run(PAUSE_CYCLES);

        exchange();
        // A node that publishes nothing sends pushes only as a relay.
        final long relayed = nodes.count(PUBLISHERS, CounterDescriptor.PUSHES_SENT);
        final long pulled = nodes.sum(CounterDescriptor.MESSAGES_BY_PULL);
        Allocation.assertEndsAtZero(MAX_BATCHES - 1, this::exchange);

        assertTrue(nodes.count(PUBLISHERS, CounterDescriptor.PUSHES_SENT) > relayed, "No push was relayed");
        assertTrue(nodes.sum(CounterDescriptor.MESSAGES_BY_PULL) > pulled, "No lost message was requested and resent");
        for (final CounterDescriptor counter : COVERED_COUNTERS)
        {
            assertTrue(nodes.sum(counter) > 0, "The test never exercised the code path counted by " + counter);
        }
        assertEquals(0, nodes.sum(CounterDescriptor.CLIENT_STALLS));
    }

    private void exchange()
    {
        final long end = nodes.receivedCount() + (long)(NODES - 1) * MESSAGES;
        final long startCycle = cycles;
        int offered = 0;
        while (nodes.receivedCount() < end)
        {
            assertTrue(cycles - startCycle < 100L * MESSAGES, "Message delivery has stalled");
            for (int i = 0; i < BURST && offered < MESSAGES; i++)
            {
                if (!nodes.offer(offered % PUBLISHERS, offered & 511))
                {
                    break;
                }
                offered++;
            }
            run(1);
        }
        run(PAUSE_CYCLES);
    }

    private void run(final int count)
    {
        for (int cycle = 0; cycle < count; cycle++)
        {
            final boolean isSlow = cycles / SLOW_PERIOD % 2 == 0;
            nodes.cycle(CYCLE_NS, isSlow ? NODES - 1 : -1);
            cycles++;
        }
    }
}
