package io.hearsay.internal.core.peer;

import java.util.Arrays;
import java.util.SplittableRandom;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.TestCounters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that no address is starved when more probes are due than the rate limit allows.
 */
class ProbeScheduleTest
{
    private static final int NONE = -1;
    private static final int DEAD_COUNT = 400;

    private final PeerTable table = new PeerTable(
        new FakeTransport(),
        new Settings().set(EngineOption.MAX_PEERS, 2_000).conclude(),
        new SplittableRandom(1),
        TestCounters.create());
    private final int[] probes = new int[2_000];
    private long nowNs = 100 * SECOND_NS;

    @Test
    void shouldProbeUnresponsivePeerDespiteManyFailedPeers()
    {
        addFailedPeers(0, DEAD_COUNT);
        addLivePeers(1_000, 1_010);
        runUntilNs(nowNs + 8 * SECOND_NS);
        for (int address = 1_000; address < 1_010; address++)
        {
            assertTrue(probes[address] >= 3, "probes of " + address + ": " + probes[address]);
            assertFalse(table.isCandidate(address));
        }
    }

    @Test
    void shouldProbeNewAddressPromptlyDespiteManyFailedPeers()
    {
        addFailedPeers(0, DEAD_COUNT);
        table.discovery().discover(1_000);
        runUntilNs(nowNs + SECOND_NS);
        assertEquals(1, probes[1_000]);
        runUntilNs(nowNs + 3 * SECOND_NS);
        assertTrue(probes[1_000] >= 3);
        assertFalse(table.isCandidate(1_000));
    }

    @Test
    void shouldProbeFailedPeersDespiteManyUnusedAddresses()
    {
        addFailedPeers(0, 10);
        for (int address = 1_000; address < 1_500; address++)
        {
            table.discovery().discover(address);
        }
        runUntilNs(nowNs + 5 * SECOND_NS);
        for (int address = 0; address < 10; address++)
        {
            assertTrue(probes[address] >= 4, "probes of " + address + ": " + probes[address]);
        }
    }

    @Test
    void shouldLimitProbesToFailedPeersAndShareThemEvenly()
    {
        addFailedPeers(0, DEAD_COUNT);
        for (int address = 1_000; address < 1_400; address++)
        {
            table.discovery().discover(address);
        }
        runUntilNs(nowNs + 30 * SECOND_NS);
        assertEquals(3_000, sum(0, 2_000), 100);
        assertEquals(30 * 32, sum(0, DEAD_COUNT), 32);
        for (int address = 0; address < DEAD_COUNT; address++)
        {
            assertTrue(probes[address] >= 2 && probes[address] <= 3, address + ": " + probes[address]);
            assertTrue(probes[1_000 + address] >= 5 && probes[1_000 + address] <= 6);
        }
    }

    @Test
    void shouldEvictIdleUnlistedPeersDespiteManyFailedPeers()
    {
        addFailedPeers(0, DEAD_COUNT);
        for (int address = 1_000; address < 1_100; address++)
        {
            table.onPacket(address, 10_000 + address, 100, nowNs);
        }
        // Each unlisted peer needs five probes, and the failed peers use half of the probe budget.
        runUntilNs(nowNs + 2_500 * MS_NS + 12 * SECOND_NS);
        assertEquals(DEAD_COUNT, table.peerCount());
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 100, 1_000})
    void shouldDetectFailureOfAllPeersInTimeAtAnyClusterSize(final int peerCount)
    {
        final long timeoutNs = EngineOption.PEER_TIMEOUT.defaultValue();
        addLivePeers(0, peerCount);

        runUntilNs(nowNs + timeoutNs * 9 / 10);
        assertEquals(peerCount, table.livePeerCount());
        runUntilNs(nowNs + timeoutNs * 6 / 10);
        assertEquals(0, table.livePeerCount());
    }

    @Test
    void shouldProbeOnlyNeighborsUntilMostAreUnresponsive()
    {
        addLivePeers(0, 1_000);
        runUntilNs(nowNs + 3 * SECOND_NS);

        runUntilNs(nowNs + SECOND_NS / 2);
        assertEquals(MemberRing.NEIGHBOR_COUNT + 1, Arrays.stream(probes).filter((count) -> count > 0).count());

        runUntilNs(nowNs + 2 * SECOND_NS);
        assertEquals(1_000, Arrays.stream(probes).filter((count) -> count > 0).count());
    }

    private void addFailedPeers(final int from, final int to)
    {
        addLivePeers(from, to);
        runUntilNs(nowNs + 40 * SECOND_NS);
        for (int address = from; address < to; address++)
        {
            assertFalse(table.isCandidate(address));
        }
    }

    private void addLivePeers(final int from, final int to)
    {
        for (int address = from; address < to; address++)
        {
            table.discovery().discover(address);
            table.onPacket(address, 10_000 + address, 100, nowNs);
        }
    }

    private void runUntilNs(final long untilNs)
    {
        Arrays.fill(probes, 0);
        for (; nowNs < untilNs; nowNs += 10 * MS_NS)
        {
            for (int address = table.nextProbe(nowNs); address != NONE; address = table.nextProbe(nowNs))
            {
                probes[address]++;
                table.onProbeSent(address, table.at(address), 0, nowNs);
            }
        }
    }

    private int sum(final int from, final int to)
    {
        return Arrays.stream(probes, from, to).sum();
    }
}
