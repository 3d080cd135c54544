package io.hearsay.internal.scenario.reliability;

import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.wire.RouteFlyweight;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests what the healthy members observe beside a faulty minority. Each case is a layout and a seed. The layout has the
 * numbers of nodes, zones, publishers and faulty members. Broadcasts are relayed if there are zones.
 */
class SlowMemberScenarioTest
{
    private static final long RATE = 5_000_000;
    private static final long MAX_LAG_MS = 500;
    private static final long MAX_STALL_MS = 35;

    record Layout(int size, int zoneCount, int publisherCount, int faultyCount, long seed)
    {
        SteadyLoad start(final long maxLagMs)
        {
            return start(new SimulatedCluster(seed).set(EngineOption.MAX_LAG, maxLagMs * MS_NS));
        }

        SteadyLoad start(final SimulatedCluster cluster)
        {
            final SteadyLoad load = new SteadyLoad(cluster.zones(zoneCount), size, publisherCount, faultyCount);
            load.run(RATE, 200);
            return load;
        }
    }

    static Stream<Layout> small()
    {
        return IntStream.rangeClosed(1, Seeded.count(1, 3)).mapToObj((seed) -> new Layout(3, 0, 1, 1, seed));
    }

    static Stream<Layout> all()
    {
        return Stream.concat(small(), IntStream.rangeClosed(1, Seeded.count(0, 3)).boxed().flatMap((seed) ->
            Stream.of(new Layout(5, 0, 2, 2, seed), new Layout(16, 0, 3, 1, seed), new Layout(16, 3, 1, 2, seed))));
    }

    @ParameterizedTest
    @MethodSource("all")
    void shouldNeitherStallNorLoseInPauseBelowOneSecond(final Layout layout)
    {
        final SteadyLoad load = layout.start(0);
        load.faulty().forEach((node) -> node.pause(990 * MS_NS));

        assertUndisturbed(load.run(RATE, 1_400));
        assertNothingLost(load);
    }

    @ParameterizedTest
    @MethodSource("all")
    void shouldNotStallBesideCrash(final Layout layout)
    {
        final SteadyLoad load = layout.start(0);
        load.faulty().forEach((node) -> load.cluster.crash(node.index()));

        assertUndisturbed(load.run(RATE, 1_200));
    }

    @ParameterizedTest
    @MethodSource("all")
    void shouldNotStallBesideLossyLink(final Layout layout)
    {
        final SteadyLoad load = layout.start(0);
        load.linkFaulty(SimulatedLink.LAN.withLoss(0.2));

        assertUndisturbed(load.run(RATE, 800));
        assertNothingLost(load);
    }

    @ParameterizedTest
    @MethodSource("all")
    void shouldKeepReceiptsShortBesideThinLink(final Layout layout)
    {
        final SteadyLoad load = layout.start(0);
        load.limitFaulty(SteadyLoad.THIN_LINK);
        load.run(RATE, 700);

        final SteadyLoad.Result result = load.run(RATE, 2_000);
        // Pulling from changing neighbors uses the link less efficiently.
        assertTrue(result.receiptMs() <= (layout.zoneCount() > 0 ? 300 : 250) && result.rate() > 1_800_000,
            result.toString());
        assertNothingLost(load);
    }

    @ParameterizedTest
    @MethodSource("all")
    void shouldKeepFullRateBesideThinLinkWithMaxLag(final Layout layout)
    {
        final SteadyLoad load = layout.start(MAX_LAG_MS);
        load.limitFaulty(SteadyLoad.THIN_LINK);

        assertFullRate(load.run(RATE, 1_500));
    }

    @ParameterizedTest
    @MethodSource("all")
    void shouldKeepFullRateBesideStarvedMemberWithMaxLag(final Layout layout)
    {
        final SteadyLoad load = layout.start(MAX_LAG_MS);
        load.faulty().forEach((node) -> node.slow(20_000));

        assertFullRate(load.run(RATE, 1_200));
    }

    @ParameterizedTest
    @MethodSource("small")
    void shouldNotStallWhileMembersPauseInTurn(final Layout layout)
    {
        final SteadyLoad load = new Layout(6, 0, 1, 4, layout.seed()).start(0);
        for (final SimulatedNode node : load.faulty())
        {
            node.pause(200 * MS_NS);
            assertUndisturbed(load.run(RATE, 220));
        }
        assertNothingLost(load);
    }

    @ParameterizedTest
    @MethodSource("small")
    void shouldLoseNothingInPauseThatFillsTheLog(final Layout layout)
    {
        final SteadyLoad load = layout.start(0);
        load.faulty().get(0).pause(990 * MS_NS);

        final SteadyLoad.Result result = load.run(6 * RATE, 1_050);
        assertTrue(result.stallMs() < 800, result.toString());
        assertNothingLost(load);
    }

    @Tag("ci")
    @ParameterizedTest
    @MethodSource("small")
    void shouldNotStallWhenMemberReturnsAfterEviction(final Layout layout)
    {
        final SteadyLoad load = layout.start(0);
        load.faulty().get(0).pause(4 * SECOND_NS);

        assertUndisturbed(load.run(RATE, 4_800));
        assertFalse(load.faulty().get(0).client().gaps().isEmpty());
    }

    @ParameterizedTest
    @MethodSource("small")
    void shouldNotStallWhileFailedMemberCatchesUp(final Layout layout)
    {
        final SteadyLoad load = layout.start(0);
        load.linkFaulty(SimulatedLink.LAN.withLoss(1));
        load.cluster.network().schedule(7 * SECOND_NS, () -> load.linkFaulty(SimulatedLink.LAN));

        final SteadyLoad.Result result = load.run(1_500_000, 9_000);
        assertTrue(result.stallMs() <= MAX_STALL_MS, result.toString());
        assertNothingLost(load);
    }

    @ParameterizedTest
    @MethodSource("small")
    void shouldDeliverBurstAheadOfDistantMemberWithMaxLag(final Layout layout)
    {
        final SteadyLoad load = layout.start(MAX_LAG_MS);
        load.linkFaulty(SimulatedLink.LAN.withDelay(50 * MS_NS, 50 * MS_NS));

        final SteadyLoad.Result result = load.run(8 * RATE, 100);
        assertTrue(result.rate() > 7 * RATE, result.toString());
        assertNothingLost(load);
    }

    @Tag("ci")
    @ParameterizedTest
    @MethodSource("small")
    void shouldStayOutOfSyncWithFewGapsUntilLinkRecovers(final Layout layout)
    {
        final SteadyLoad load = layout.start(MAX_LAG_MS);
        final SimulatedNode slow = load.faulty().get(0);
        load.limitFaulty(SteadyLoad.THIN_LINK);
        load.run(RATE, 2_000);
        for (int i = 0; i < Seeded.count(25, 70); i++)
        {
            final SteadyLoad.Result result = load.run(RATE, 200);
            assertTrue(result.maxReceiptMs() <= MAX_STALL_MS, result.toString());
            assertEquals(1, slow.counter(CounterDescriptor.CATCHING_UP));
        }
        final int gapCount = slow.client().gaps().size();
        assertTrue(gapCount > 0 && gapCount <= 6, "Gaps: " + gapCount);

        load.limitFaulty(SteadyLoad.FAST_LINK);
        assertUndisturbed(load.run(RATE, 2_000));
        assertEquals(0, slow.counter(CounterDescriptor.CATCHING_UP));
        assertEquals(3, load.cluster.node(0).client().memberCount());
    }

    @Tag("ci")
    @Test
    void shouldDropMemberThatFillsTheLogBeforeItsLagReachesMaxLag()
    {
        final SteadyLoad load = new Layout(3, 0, 1, 1, 1).start(MAX_LAG_MS);
        load.limitFaulty(new LinkRate(200_000_000, 256 * 1024));
        load.run(10 * RATE, 800);

        final SteadyLoad.Result result = load.run(10 * RATE, 100);
        assertTrue(result.rate() > 9 * RATE, result.toString());
    }

    @Test
    void shouldWaitForMemberThatMinMembersRequires()
    {
        final SteadyLoad load = new Layout(3, 0, 1, 1, 1).start(
            new SimulatedCluster(1).set(EngineOption.MAX_LAG, 100 * MS_NS).set(EngineOption.MIN_MEMBERS, 3));
        load.limitFaulty(SteadyLoad.THIN_LINK);

        assertTrue(load.run(RATE, 1_000).rate() < 3_500_000);
        assertEquals(0, load.cluster.node(0).client().unconfirmedPosition());
        assertNothingLost(load);
    }

    @Test
    void shouldNotFormMajorityWithNewMemberThatHasNeverAcknowledged()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).set(EngineOption.MAX_LAG, 100 * MS_NS).start(4);
        cluster.awaitMembers().run(2 * SECOND_NS);
        final SimulatedNode publisher = cluster.node(0);
        cluster.node(2).pause(4 * SECOND_NS);
        cluster.node(3).pause(4 * SECOND_NS);
        publisher.client().offer("reaches half of the nodes");
        cluster.run(2 * SECOND_NS);

        cluster.network().block(publisher.address(), cluster.add().address());
        cluster.discoverAll();
        cluster.run(SECOND_NS);

        assertFalse(publisher.client().isConfirmed());
        cluster.runUntil(publisher.client()::isConfirmed, 3 * SECOND_NS);
    }

    @Test
    void shouldNotFloodThinLinkWithMulticast()
    {
        final SteadyLoad load = new Layout(4, 0, 1, 1, 1).start(new SimulatedCluster(1)
            .set(EngineOption.MAX_LAG, MAX_LAG_MS * MS_NS).transports((transport) -> transport.multicast(1_472)));
        load.limitFaulty(SteadyLoad.THIN_LINK);

        assertFullRate(load.run(RATE, 1_000));
        final long dropCount = load.cluster.network().count(NetworkEvent.QUEUE_FULL);
        assertTrue(dropCount < 400, "Dropped packets: " + dropCount);
    }

    @Tag("long")
    @Test
    void shouldKeepFullRateBesideMoreLateMembersThanARouteCanName()
    {
        final SteadyLoad load = new Layout(24, 2, 1, RouteFlyweight.MAX_OMITTED + 1, 1).start(MAX_LAG_MS);
        load.limitFaulty(SteadyLoad.THIN_LINK);

        assertFullRate(load.run(RATE, 1_500));
    }

    private static void assertUndisturbed(final SteadyLoad.Result result)
    {
        assertTrue(result.stallMs() <= MAX_STALL_MS && result.rate() >= 0.95 * RATE, result.toString());
    }

    private static void assertFullRate(final SteadyLoad.Result result)
    {
        assertTrue(result.rate() >= 0.95 * RATE && result.maxReceiptMs() <= 2 * MAX_LAG_MS, result.toString());
    }

    private static void assertNothingLost(final SteadyLoad load)
    {
        load.cluster.runUntil(load.cluster::isComplete, 5 * SECOND_NS);
        assertEquals(0, load.cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }
}
