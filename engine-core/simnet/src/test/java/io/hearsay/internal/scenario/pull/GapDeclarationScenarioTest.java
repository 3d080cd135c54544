package io.hearsay.internal.scenario.pull;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ReceivedGap;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.options.ProtocolParameters.GAP_TIMEOUT_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests when missing messages are declared lost. Each client is notified of a gap once, and no gap is declared before
 * the gap timeout while a peer may still have the messages.
 */
class GapDeclarationScenarioTest
{
    private static final long FAKE_ORIGIN = 0x6057L;
    /** The number of member table updates that a node publishes when a member fails. */
    private static final int FAILURE_UPDATES = 1;

    @Test
    void shouldDeclareGapForMessagesLostWithCrashedOrigin()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).start(4);
        cluster.node(1).attach(new SimulatedClient());
        cluster.run(300 * MS_NS);
        final long origin = cluster.node(0).nodeId();
        offerUnbatched(cluster, "first");
        cluster.run(10 * MS_NS);
        cluster.network().filter((from, to, packet) -> !from.equals(cluster.node(0).address()));
        offerUnbatched(cluster, "lost");
        offerUnbatched(cluster, "lost too");
        cluster.network().filter((from, to, packet) -> WireTap.type(packet) == PacketFlyweight.PUSH_MESSAGE);
        offerUnbatched(cluster, "last");
        cluster.run(200_000);
        cluster.crash(0);
        cluster.network().filter(null);

        cluster.run(15 * SECOND_NS);

        for (final SimulatedNode node : cluster.nodes().subList(1, 4))
        {
            for (final SimulatedClient client : node.clients())
            {
                assertEquals(2, client.messages().size());
                assertEquals(1, client.gaps().size(), "Adjacent gaps should be merged: " + client.gaps());
                assertGap(client.gaps().get(0), origin, 3, 4);
            }
            assertEquals(2, node.counter(CounterDescriptor.GAPS_DECLARED));
        }
        cluster.assertNoErrors();
    }

    @Test
    void shouldNotReportLossOfOnlyTheMemberRecord()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).start(1);
        cluster.ledger().onOfferedElsewhere(FAKE_ORIGIN, "stands for the record");
        advertiseFromFakeOrigin(cluster, 0, 1, 2, 1);
        cluster.run(2 * SECOND_NS);
        assertEquals(1, cluster.node(0).counter(CounterDescriptor.GAPS_DECLARED));

        pushFromFakeOrigin(cluster, 0, 2, 2);
        cluster.run(SECOND_NS);

        assertEquals("[]", ranges(cluster.node(0).client()));
        assertEquals(1, cluster.node(0).client().receivedCount());
    }

    @Test
    void shouldNotReportLossOfOnlyTheMemberRecordThatThirdNodeAdvertises()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).start(1);
        ScriptedPeers.spoof(cluster, "10.8.0.2:1", FAKE_ORIGIN + 1, 1)
            .advertise(cluster.node(0).address(), FAKE_ORIGIN, 2, 1);

        cluster.runUntil(() -> cluster.node(0).counter(CounterDescriptor.GAPS_DECLARED) == 1, 15 * SECOND_NS);
        cluster.run(SECOND_NS);

        assertEquals("[]", ranges(cluster.node(0).client()));
        assertTrue(cluster.node(0).errors().stream().noneMatch((error) ->
            error instanceof Warning warning && warning.code() == Warning.Code.UNVERIFIED_GAP));
    }

    @Test
    void shouldNotRepeatUnverifiedGapWhenPublisherConfirmsIt()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).start(1);
        final SimulatedNode node = cluster.node(0);
        node.attach(new SimulatedClient());
        reportUnverifiedGap(cluster, 5);
        node.attach(new SimulatedClient());
        node.attach(new SimulatedClient());

        advertiseFromFakeOrigin(cluster, 0, 2, 10, 9);
        cluster.run(2 * SECOND_NS);

        // The clients that attached after the first notification must receive the second.
        node.clients().forEach((client) -> assertEquals("[2-5, 6-9]", ranges(client)));
        assertEquals(8, node.counter(CounterDescriptor.GAPS_DECLARED));
    }

    /**
     * With a limited fanout, the origin evicts acknowledged messages while other nodes are still pulling them from
     * relays.
     */
    @Test
    void shouldNotDeclareGapWhileRelaysRetainMessagesEvictedByOrigin()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1)
            .link(SimulatedLink.LAN.withDelay(2 * MS_NS, 23 * MS_NS / 10))
            .set(EngineOption.LOG_LENGTH, 64 * 1024)
            .zones(2)
            .start(15);
        cluster.run(SECOND_NS);

        for (int i = 0; i < 100; i++)
        {
            assertTrue(cluster.node(0).client().offer("x".repeat(600)));
        }
        cluster.run(5 * SECOND_NS);

        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertTrue(cluster.isComplete());
    }

    /** The origin retains messages until they have had time to spread, which throttles a publisher with a small log. */
    @Test
    void shouldLoseNothingAtMaximumRateWithLimitedFanout()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1)
            .set(EngineOption.LOG_LENGTH, 64 * 1024)
            .zones(2)
            .start(15);
        cluster.run(SECOND_NS);

        for (int i = 0; i < Seeded.count(200, 500); i++)
        {
            cluster.runUntil(() -> cluster.node(0).client().offer("x".repeat(600)), SECOND_NS);
        }
        cluster.run(5 * SECOND_NS);

        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertTrue(cluster.isComplete());
    }

    @Test
    void shouldDeclareGapImmediatelyWhenOriginNoLongerHasMessages()
    {
        final SimulatedCluster cluster = new SimulatedCluster(2).set(EngineOption.LOG_LENGTH, 65_536).start(2);
        cluster.run(300 * MS_NS);
        cluster.node(0).client().offer("known");
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        cluster.run(2 * SECOND_NS);
        cluster.network().partition(List.of(cluster.node(0).address()), List.of(cluster.node(1).address()));
        cluster.run(6 * SECOND_NS); // The origin does not retain messages for a failed member.
        final byte[] payload = new byte[1_000];
        for (int i = 0; i < 100; i++)
        {
            assertTrue(cluster.node(0).client().offer(0, PublicationDescriptor.BEST_EFFORT, payload));
            cluster.run(5 * MS_NS);
        }
        final long healedNs = cluster.network().nowNs();
        cluster.network().heal();

        cluster.run(3 * SECOND_NS);

        final SimulatedClient client = cluster.node(1).client();
        final ReceivedGap gap = client.gaps().get(client.gaps().size() - 1);
        assertEquals(3, client.gaps().get(0).first());
        assertEquals(gap.last() - 2, client.gaps().stream().mapToLong((each) -> each.last() - each.first() + 1).sum());
        assertEquals(101 + FAILURE_UPDATES, client.messages().size() + gap.last() - 2);
        assertTrue(gap.atNs() - healedNs < 2 * SECOND_NS, "Elapsed time: " + (gap.atNs() - healedNs) + " ns");
    }

    @Test
    void shouldReportTailLossOfIdleOriginEvictedFromAllLogs()
    {
        final SimulatedCluster cluster = new SimulatedCluster(7).set(EngineOption.LOG_LENGTH, 65_536).start(3);
        cluster.run(300 * MS_NS);
        final SimulatedClient publisher = cluster.node(0).client();
        assertTrue(publisher.offer("known"));
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        cluster.run(2 * SECOND_NS);
        cluster.network().partition(
            List.of(cluster.node(0).address(), cluster.node(1).address()), List.of(cluster.node(2).address()));
        cluster.run(6 * SECOND_NS);
        for (final String text : List.of("missed", "missed too", "the last"))
        {
            assertTrue(publisher.offer(text));
            cluster.run(5 * MS_NS); // The delay puts each message in a separate batch.
        }
        final byte[] payload = new byte[1_000];
        for (int i = 0; i < 100; i++)
        {
            assertTrue(cluster.node(1).client().offer(0, PublicationDescriptor.BEST_EFFORT, payload));
            cluster.run(5 * MS_NS);
        }
        cluster.network().heal();

        cluster.run(15 * SECOND_NS);

        final long origin = cluster.node(0).nodeId();
        final SimulatedClient client = cluster.node(2).client();
        final List<Long> received = client.messages().stream().filter((m) -> m.origin() == origin)
            .map(ReceivedMessage::sequence).toList();
        final List<ReceivedGap> gaps = client.gaps().stream().filter((g) -> g.origin() == origin).toList();
        assertEquals(List.of(2L), received);
        assertEquals(1, gaps.size(), gaps.toString());
        assertGap(gaps.get(0), origin, 3, 5 + FAILURE_UPDATES);
        final long requests = cluster.sent(PacketFlyweight.PULL_REQUEST);
        cluster.run(3 * SECOND_NS);
        assertEquals(requests, cluster.sent(PacketFlyweight.PULL_REQUEST));
        cluster.assertNoErrors();
    }

    @Test
    void shouldPostponeGapOnlyWhileUnreachablePublisherKeepsSending()
    {
        final SimulatedCluster cluster = new SimulatedCluster(3).start(3);
        cluster.run(300 * MS_NS);
        for (int i = 0; i < 5; i++)
        {
            cluster.ledger().onOfferedElsewhere(FAKE_ORIGIN, "ghost");
        }
        advertiseFromFakeOrigin(cluster, 1, 0, 1, 0);
        cluster.run(MS_NS);
        pushFromFakeOrigin(cluster, 1, 5, 1);

        // The publisher keeps advertising the missing messages, but responds to nothing.
        cluster.network().filter((from, to, packet) -> WireTap.type(packet) != PacketFlyweight.PULL_RESPONSE &&
            (WireTap.type(packet) != PacketFlyweight.PULL_SYNC || from.startsWith("10.8")));
        advertiseFromFakeOrigin(cluster, 1, 2, 1, 5);
        for (int i = 0; i < 200; i++)
        {
            cluster.run(100 * MS_NS);
            advertiseFromFakeOrigin(cluster, 1, 100 + i, 1, 5);
        }
        cluster.run(GAP_TIMEOUT_NS);
        assertEquals(List.of(), cluster.node(1).client().gaps());

        cluster.run(GAP_TIMEOUT_NS / 4 + 100 * MS_NS);
        final List<ReceivedGap> gaps = cluster.node(1).client().gaps();
        assertEquals(1, gaps.size());
        assertGap(gaps.get(0), FAKE_ORIGIN, 1, 4);
    }

    @Test
    void shouldNotDeclareGapWhileLivePeerAdvertisesMessages()
    {
        final SimulatedCluster cluster = new SimulatedCluster(4).start(5);
        cluster.run(300 * MS_NS);
        final String victim = cluster.node(4).address();
        // The other nodes advertise the messages, but all pushes and pull responses to the victim are dropped.
        cluster.network().filter((from, to, packet) ->
            !to.equals(victim) || WireTap.type(packet) != PacketFlyweight.PULL_RESPONSE &&
            (WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE || WireTap.isProbe(packet)));
        offerUnbatched(cluster, "one");
        offerUnbatched(cluster, "two");
        cluster.run(8 * SECOND_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));

        cluster.network().filter(null);
        cluster.runUntil(cluster::isComplete, 2 * SECOND_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }

    @Test
    void shouldNotDeclareGapForRangeAdvertisedAboveHighestReceived()
    {
        final SimulatedCluster cluster = new SimulatedCluster(5).start(3);
        cluster.run(300 * MS_NS);
        cluster.node(0).client().offer("true");
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        for (int i = 0; i < 200; i++)
        {
            ScriptedPeers.spoof(cluster, cluster.node(2).address(), cluster.node(2).nodeId(), 1_000_000 + i)
                .advertise(cluster.node(1).address(), cluster.node(0).nodeId(), 1, 1_000_000);
            cluster.run(100 * MS_NS);
        }
        cluster.node(0).client().offer("true as well");

        cluster.runUntil(cluster::isComplete, SECOND_NS);
        cluster.run(2 * GAP_TIMEOUT_NS);

        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }

    @Test
    void shouldUseLatestAdvertisementOfPeer()
    {
        final SimulatedCluster cluster = new SimulatedCluster(6).start(2);
        cluster.run(300 * MS_NS);
        final SimulatedNode victim = cluster.node(1);
        final ScriptedPeer peer = ScriptedPeers.impersonate(cluster, cluster.node(0));
        cluster.network().filter((from, to, packet) ->
            from.startsWith("10.8") || WireTap.type(packet) == PacketFlyweight.PUSH_ACK || WireTap.isProbe(packet));
        for (final String text : new String[] {"a", "b", "c"})
        {
            cluster.ledger().onOfferedElsewhere(FAKE_ORIGIN, text);
        }
        // Sequence 2 is missing. The only peer first omits it from a sync and then advertises it, but never sends it.
        sendUnfiltered(cluster, () -> peer.push(victim.address(), FAKE_ORIGIN, 1, "a"));
        sendUnfiltered(cluster, () -> peer.push(victim.address(), FAKE_ORIGIN, 3, "c"));
        sendUnfiltered(cluster, () -> peer.advertise(victim.address(), FAKE_ORIGIN, 3, 3));
        cluster.run(10 * MS_NS);
        sendUnfiltered(cluster, () -> peer.advertise(victim.address(), FAKE_ORIGIN, 1, 3));
        cluster.run(5 * SECOND_NS);

        assertEquals(
            0, victim.counter(CounterDescriptor.GAPS_DECLARED),
            "No gap should be declared, because the peer's latest sync advertised the message");
    }

    private static void offerUnbatched(final SimulatedCluster cluster, final String text)
    {
        assertTrue(cluster.node(0).client().offer(text));
        cluster.run(20_000);
    }

    private static void sendUnfiltered(final SimulatedCluster cluster, final Runnable send)
    {
        cluster.network().filter(null);
        send.run();
        cluster.network().filter((source, target, bytes) ->
            WireTap.type(bytes) == PacketFlyweight.PUSH_ACK || WireTap.isProbe(bytes));
        cluster.run(MS_NS);
    }

    private static void pushFromFakeOrigin(
        final SimulatedCluster cluster, final int target, final long sequence, final long number)
    {
        cluster.ledger().onOfferedElsewhere(FAKE_ORIGIN, "ghost");
        ScriptedPeers.spoof(cluster, "10.8.0.1:1", FAKE_ORIGIN, number)
            .push(cluster.node(target).address(), FAKE_ORIGIN, sequence, "ghost");
    }

    private static void advertiseFromFakeOrigin(
        final SimulatedCluster cluster, final int target, final long number, final long first, final long last)
    {
        ScriptedPeers.spoof(cluster, "10.8.0.1:1", FAKE_ORIGIN, number)
            .advertise(cluster.node(target).address(), FAKE_ORIGIN, first, last);
    }

    /** Makes node 0 report the messages from 2 to {@code last}, which only a third node has advertised. */
    private static void reportUnverifiedGap(final SimulatedCluster cluster, final long last)
    {
        pushFromFakeOrigin(cluster, 0, 1, 1);
        cluster.run(MS_NS);
        ScriptedPeers.spoof(cluster, "10.8.0.2:1", FAKE_ORIGIN + 1, 1)
            .advertise(cluster.node(0).address(), FAKE_ORIGIN, last + 1, last);
        cluster.runUntil(() -> !cluster.node(0).client().gaps().isEmpty(), 15 * SECOND_NS);
    }

    private static String ranges(final SimulatedClient client)
    {
        return client.gaps().stream().map((gap) -> gap.first() + "-" + gap.last()).toList().toString();
    }

    private static void assertGap(final ReceivedGap gap, final long origin, final long first, final long last)
    {
        assertEquals(origin, gap.origin());
        assertEquals(first, gap.first());
        assertEquals(last, gap.last());
        assertEquals(DeliveryDescriptor.GAP_CAUSE_LOST, gap.cause());
    }
}
