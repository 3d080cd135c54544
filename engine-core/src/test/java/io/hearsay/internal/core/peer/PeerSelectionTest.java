package io.hearsay.internal.core.peer;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.testing.TestCounters;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the random selection of gossip targets.
 */
class PeerSelectionTest
{
    private static final int NONE = -1;

    private final FakeTransport transport = new FakeTransport();
    private final PeerTable table = newTable(new Settings().set(EngineOption.MAX_PEERS, 1_000), 1);
    private long nowNs = 100 * SECOND_NS;

    @Test
    void shouldSelectWithoutBias()
    {
        Seeded.run(3, (random) ->
        {
            final PeerTable tested = newTable(new Settings(), random.nextLong());
            final int peers = 20;
            for (int address = 0; address < peers; address++)
            {
                tested.onPacket(address, 100 + address, 100, nowNs);
            }

            final int[][] pairs = new int[peers][peers];
            final int[] first = new int[peers];
            final int[] selected = new int[3];
            final int rounds = 60_000;
            for (int i = 0; i < rounds; i++)
            {
                assertEquals(3, tested.select(selected, 3, 7, NONE));
                first[selected[0]]++;
                pairs[selected[0]][selected[1]]++;
                assertTrue(selected[0] != selected[1] && selected[1] != selected[2] && selected[0] != selected[2]);
            }
            assertEquals(0, first[7]);
            assertTrue(chiSquare(first, 7, rounds / 19.0) < 18 + 5 * Math.sqrt(2 * 18));
            double pairsChi = 0;
            for (int i = 0; i < peers; i++)
            {
                for (int j = 0; j < peers; j++)
                {
                    final double expected = rounds / (19.0 * 18.0);
                    pairsChi += i == j || i == 7 || j == 7 ? 0 : Math.pow(pairs[i][j] - expected, 2) / expected;
                }
            }
            assertTrue(pairsChi < 341 + 5 * Math.sqrt(2 * 341), "chi square of pairs " + pairsChi);
        });
    }

    @Test
    void shouldSelectAllPeersThatAreNotExcluded()
    {
        for (int address = 0; address < 5; address++)
        {
            receiveFrom(address, 100 + address);
        }
        final int[] selected = new int[8];
        assertEquals(3, table.select(selected, 8, 1, 4));
        final int[] sorted = Arrays.copyOf(selected, 3);
        Arrays.sort(sorted);
        assertEquals(List.of(0, 2, 3), Arrays.stream(sorted).boxed().toList());
        assertEquals(2, table.select(selected, 2, NONE, NONE));
        assertEquals(0, table.select(selected, 0, NONE, NONE));
    }

    @Test
    void shouldSelectOnlyAddressesWithLivePeers()
    {
        final int[] selected = new int[3];
        for (int address = 0; address < 120; address++)
        {
            table.discovery().discover(address);
        }
        assertEquals(0, table.select(selected, 3, NONE, NONE));
        assertEquals(120, table.candidateCount());

        receiveFrom(7, 77);
        receiveFrom(8, 78);
        assertEquals(2, table.select(selected, 3, NONE, NONE));
        assertEquals(1, table.select(selected, 3, 8, NONE));
        assertEquals(7, selected[0]);
        receiveFrom(9, 79);
        assertEquals(new TreeSet<>(List.of(7, 8, 9)), chosen());
    }

    @Test
    void shouldNotSelectOldAddressOfMovedPeer()
    {
        for (int address = 1; address < 5; address++)
        {
            table.discovery().discover(address);
            transport.retain(address);
            receiveFrom(address, address);
        }
        table.onProbeSent(9, table.find(4), 40, nowNs);
        table.onProbeAck(4, 9, 40, nowNs);
        assertTrue(table.isCandidate(4), "discovery still returns the old address");
        assertEquals(new TreeSet<>(List.of(1, 2, 3, 9)), chosen());
        receiveFrom(4, 5);
        assertEquals(new TreeSet<>(List.of(1, 2, 3, 4, 9)), chosen());
    }

    private PeerTable newTable(final Settings settings, final long seed)
    {
        return new PeerTable(transport, settings.conclude(), new SplittableRandom(seed), TestCounters.create());
    }

    private void receiveFrom(final int address, final long id)
    {
        table.onPacket(address, id, 100, nowNs);
    }

    /** Selects three peers 1,000 times and returns every address that was selected. */
    private TreeSet<Integer> chosen()
    {
        final TreeSet<Integer> result = new TreeSet<>();
        final int[] selected = new int[3];
        for (int i = 0; i < 1_000; i++)
        {
            assertEquals(3, table.select(selected, 3, NONE, NONE));
            Arrays.stream(selected).forEach(result::add);
        }

        return result;
    }

    private static double chiSquare(final int[] counts, final int excluded, final double expected)
    {
        double result = 0;
        for (int i = 0; i < counts.length; i++)
        {
            result += i == excluded ? 0 : Math.pow(counts[i] - expected, 2) / expected;
        }

        return result;
    }
}
