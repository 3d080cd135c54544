package io.hearsay.internal.core.peer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.SeedList;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.testing.MeasuredNode;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Measures the memory cost of discovered addresses that never respond. The test counts all bytes that an agent
 * allocates from discovery until probing has finished, which is an upper bound on the retained memory.
 */
class AddressMemoryTest
{
    private static final int COUNT = 10_000;
    private static final int MAX_BYTES_PER_ADDRESS = 16;
    private static final long CYCLE_NS = 10_000_000;
    private static final int CYCLES = 40_000; // These cycles cover 400 s. Probing each address three times takes 300 s.

    @Test
    void shouldAllocateAtMost16BytesPerUnresponsiveAddress()
    {
        final String[] addresses = MeasuredNode.addresses(COUNT);
        MeasuredNode node = null;
        long allocated = 0;
        for (int i = 0; i < 2; i++) // The first iteration only loads classes.
        {
            final MeasuredNode measured = newNode();
            run(measured, new String[]{"n1:1"}, 200);
            allocated = Allocation.of(() -> run(measured, addresses, CYCLES));
            node = measured;
        }

        assertEquals(0, node.agent().state().peers.candidateCount(), "All addresses must have timed out");
        assertTrue(
            allocated <= (long)MAX_BYTES_PER_ADDRESS * COUNT, (double)allocated / COUNT + " bytes for each address");
    }

    @Test
    void shouldNotAllocateWhenDiscoveryResultIsUnchanged()
    {
        final String[] addresses = MeasuredNode.addresses(COUNT);
        final MeasuredNode node = newNode();
        final SeedList seeds = new SeedList(new ArrayList<>(List.of(addresses)), false, 0, 0, true);
        node.agent().discovered(new SeedList(new ArrayList<>(seeds.addresses()), false, 0, 0, true));
        node.run(10, CYCLE_NS);

        Allocation.assertEndsAtZero(12, () ->
        {
            for (int i = 0; i < 20; i++)
            {
                node.agent().discovered(seeds);
                node.run(1, CYCLE_NS);
            }
        });

        assertEquals(0, node.releasedCount());
    }

    @Test
    void shouldTrackDiscoveredAddressesInAnyOrder()
    {
        final MeasuredNode node = newNode();
        run(node, MeasuredNode.addresses(100), 1);
        final String[] updatedAddresses = Arrays.copyOfRange(MeasuredNode.addresses(1_000), 50, 1_000);
        updatedAddresses[10] = updatedAddresses[500]; // Include one duplicate address.
        run(node, updatedAddresses, 1);

        assertEquals(949, node.agent().state().peers.candidateCount());
        assertEquals(51, node.releasedCount());
        for (int i = 0; i < 1_000; i++)
        {
            assertEquals(i >= 50 && i != 60, node.agent().state().peers.isDiscovered(i), "Address " + i);
        }
        run(node, new String[0], 1);
        assertEquals(0, node.agent().state().peers.candidateCount());
        assertEquals(1_000, node.count(CounterDescriptor.PEERS_EVICTED));
    }

    private static MeasuredNode newNode()
    {
        return new MeasuredNode(
            new Settings().set(EngineOption.LOG_LENGTH, 64 * 1_024).set(EngineOption.MAX_ORIGINS, 16));
    }

    private static void run(final MeasuredNode node, final String[] addresses, final int cycles)
    {
        node.agent().discovered(addresses);
        node.run(cycles, CYCLE_NS);
    }
}
