package io.hearsay.internal.scenario.allocation;

import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.testing.AcceptingJournal;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.testing.InMemoryNetwork;
import io.hearsay.internal.core.testing.TestPort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that two agents exchanging messages over a lossless network allocate no memory after warm-up.
 */
class SteadyStateAllocationTest
{
    private static final int MESSAGE_COUNT = 100_000;
    private static final int MAX_BATCHES = 12;
    private static final long CYCLE_NS = 20_000;
    private static final int NO_STALLED_CLIENT = -1;

    private final AllocationFreeCluster nodes =
        new AllocationFreeCluster(new InMemoryNetwork(2, new SplittableRandom(1), 0, 0), 2);

    @ParameterizedTest
    @CsvSource({"false, false, false", "true, false, false", "false, true, false", "false, false, true"})
    void shouldNotAllocateForBroadcastMessagesAfterWarmUp(
        final boolean filtersTopics, final boolean isJournaled, final boolean authenticatesOrigins)
    {
        if (authenticatesOrigins)
        {
            nodes.enableOriginAuthentication();
        }
        for (int i = 0; i < 2; i++)
        {
            nodes.start(
                i,
                new Settings()
                    .set(EngineOption.LOG_LENGTH, 1 << 20)
                    .set(EngineOption.MAX_ORIGINS, 64)
                    .set(EngineOption.MAX_PEERS, 64),
                isJournaled ? new AcceptingJournal() : null,
                new TestPort(1 << 18).deliverLocal(true).retained(true)
                    .onlyTopics(filtersTopics ? new int[]{0, 7} : null));
        }

        exchange();
        Allocation.assertEndsAtZero(MAX_BATCHES - 1, this::exchange);

        assertTrue(nodes.count(0, CounterDescriptor.MESSAGES_CONFIRMED) > 0);
        assertEquals(0, nodes.count(0, CounterDescriptor.CLIENT_STALLS));
        assertEquals(0, nodes.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(isJournaled, nodes.count(0, CounterDescriptor.JOURNAL_APPENDED) >= MESSAGE_COUNT);
    }

    @Test
    void shouldNotAllocateForPointToPointMessagesAfterWarmUp()
    {
        for (int i = 0; i < 2; i++)
        {
            nodes.start(
                i,
                new Settings()
                    .set(EngineOption.LOG_LENGTH, 1 << 20)
                    .set(EngineOption.MAX_ORIGINS, 64)
                    .set(EngineOption.MAX_PEERS, 64),
                null,
                new TestPort(1 << 18));
        }
        while (nodes.sum(CounterDescriptor.PEERS_LIVE) < 2)
        {
            nodes.cycle(CYCLE_NS, NO_STALLED_CLIENT);
        }

        exchangePointToPoint();
        Allocation.assertEndsAtZero(MAX_BATCHES - 1, this::exchangePointToPoint);

        assertEquals(
            2, nodes.sum(CounterDescriptor.MESSAGES_PUBLISHED),
            "Only the two member entries should have been broadcast");
        assertEquals(0, nodes.sum(CounterDescriptor.MESSAGES_UNDELIVERABLE));
    }

    private void exchangePointToPoint()
    {
        final long end = nodes.receivedCount() + MESSAGE_COUNT;
        int offered = 0;
        for (int cycles = 0; nodes.receivedCount() < end; cycles++)
        {
            assertTrue(cycles < 10 * MESSAGE_COUNT, "Message delivery has stalled");
            for (int i = 0; i < 16 && offered < MESSAGE_COUNT; i++)
            {
                final int from = offered & 1;
                offered += nodes.offerTo(from, 1 - from, offered & 63) ? 1 : 0;
            }
            nodes.cycle(CYCLE_NS, NO_STALLED_CLIENT);
        }
    }

    private void exchange()
    {
        // Each message is delivered twice: to the remote client, and to the publisher, which subscribes to local
        // messages.
        final long end = nodes.receivedCount() + 2L * MESSAGE_COUNT;
        int offered = 0;
        for (int cycles = 0; nodes.receivedCount() < end; cycles++)
        {
            assertTrue(cycles < 10 * MESSAGE_COUNT, "Message delivery has stalled");
            for (int i = 0; i < 16 && offered < MESSAGE_COUNT && nodes.offer(offered & 1, offered & 63); i++)
            {
                offered++;
            }
            nodes.cycle(CYCLE_NS, NO_STALLED_CLIENT);
        }
    }
}
