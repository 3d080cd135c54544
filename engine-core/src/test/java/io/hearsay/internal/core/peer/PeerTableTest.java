package io.hearsay.internal.core.peer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.TestCounters;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PeerTableTest
{
    private static final int NONE = -1;

    private final FakeTransport transport = new FakeTransport();
    private final EngineCounters counters = TestCounters.create();
    private final List<String> events = new ArrayList<>();
    private final PeerHandler handler = new PeerHandler()
    {
        @Override
        public void onNotLive(final Peer peer)
        {
            events.add("silent " + peer.id());
        }

        @Override
        public void onLive(final Peer peer)
        {
            events.add("live " + peer.id());
        }
    };
    private final PeerTable table = newTable(new Settings().set(EngineOption.MAX_PEERS, 1_000), 1);
    private long nowNs = 100 * SECOND_NS;
    private long packetNumber;

    @Test
    void shouldTreatDiscoveredAddressAsCandidateUntilFirstPacket()
    {
        assertEquals(0, table.candidateCount());
        table.discovery().discover(3);
        table.discovery().discover(3);
        assertEquals(1, table.candidateCount());
        assertTrue(table.isCandidate(3));
        assertEquals(0, table.peerCount());
        assertEquals(0, table.livePeerCount());
        final Peer peer = receiveFrom(3, 77);
        assertSame(peer, table.at(3));
        assertSame(peer, table.find(77));
        assertTrue(peer.isVerified());
        assertEquals(1, table.peerCount());
        assertEquals(1, table.livePeerCount());
        assertEquals(1, table.candidateCount());
    }

    @Test
    void shouldProbeUnresponsivePeerUntilPeerTimeout()
    {
        table.discovery().discover(3);
        receiveFrom(3, 77);
        assertTrue(probesUntil(nowNs + 2_500 * MS_NS - 1).isEmpty());
        assertEquals(List.of(3), probesUntil(nowNs + 1));
        assertEquals(48, probesUntil(nowNs + 2_450 * MS_NS - 1).size());
        assertTrue(table.isCandidate(3));
        assertEquals(List.of(3), probesUntil(nowNs + 1));
        assertFalse(table.isCandidate(3), "the peer fails after 49 unacknowledged probes");
        assertEquals(50, probesUntil(nowNs + 5 * SECOND_NS).size(), "ten probes per interval for one more peerTimeout");
        probesUntil(nowNs + SECOND_NS);
        assertEquals(5, probesUntil(nowNs + 5 * SECOND_NS).size(), "then one probe per interval");
        receiveProbeAck(3, 77);
        assertTrue(table.isCandidate(3));
        assertTrue(probesUntil(nowNs + 2 * SECOND_NS).isEmpty());
    }

    @Test
    void shouldFailSuspectedPeerThatSendsButAcknowledgesNothingNew()
    {
        final Peer peer = receiveProbeAck(3, 77);
        table.detector().suspect(peer, nowNs);

        for (int i = 0; i < 50; i++)
        {
            probesUntil(nowNs + 100 * MS_NS);
            table.onAck(receiveFrom(3, 77), 3, packetNumber, false, nowNs);
        }

        assertEquals(List.of("live 77", "silent 77"), events);
    }

    @Test
    void shouldReviveFailedPeerOnlyWithNewProbeAckFromItsAddress()
    {
        table.discovery().discover(3);
        final Peer peer = receiveProbeAck(3, 77);
        probesUntil(nowNs + 5 * SECOND_NS);

        receiveFrom(3, 77);
        table.onAck(peer, 3, packetNumber, true, nowNs);
        table.onAck(peer, 3, ++packetNumber, false, nowNs);
        table.onAck(peer, 4, ++packetNumber, true, nowNs);
        assertFalse(table.isLive(peer));

        receiveProbeAck(3, 77);
        assertTrue(table.isStable(77));
    }

    @Test
    void shouldSuspectPeerThatKeepsProbing()
    {
        final Peer peer = receiveFrom(3, 77);
        for (int i = 0; i < 15; i++)
        {
            table.detector().onProbe(receiveFrom(3, 77), nowNs);
            probesUntil(nowNs + 50 * MS_NS);
        }
        assertFalse(table.detector().needsRoundTrip(peer));

        table.detector().onProbe(receiveFrom(3, 77), nowNs);

        assertTrue(table.detector().needsRoundTrip(peer));
    }

    @Test
    void shouldPutPeerOnProbationForAtMostTenSecondsIfItFailsAgainWithinAMinute()
    {
        table.discovery().discover(3);
        receiveFrom(3, 77);

        assertEquals(0, failAndMeasureProbationS());
        assertEquals(5, failAndMeasureProbationS());
        assertEquals(10, failAndMeasureProbationS());
        assertEquals(10, failAndMeasureProbationS());

        for (int second = 0; second < 60; second++)
        {
            probesUntil(nowNs + SECOND_NS);
            receiveFrom(3, 77);
        }
        assertEquals(0, failAndMeasureProbationS());
    }

    private int failAndMeasureProbationS()
    {
        probesUntil(nowNs + 5 * SECOND_NS);
        assertFalse(table.isLive(table.find(77)));
        assertTrue(table.isLive(receiveProbeAck(3, 77)));
        int seconds = 0;
        while (!table.isStable(77) && seconds < 60)
        {
            probesUntil(nowNs + SECOND_NS);
            receiveFrom(3, 77);
            seconds++;
        }
        return seconds;
    }

    @Test
    void shouldNotFailPeersAfterLocalPause()
    {
        table.discovery().discover(3);
        receiveFrom(3, 77);
        receiveFrom(9, 78); // Discovery does not return this address.
        nowNs += 3_600 * SECOND_NS;
        assertEquals(List.of(3, 9), probesUntil(nowNs));
        probesUntil(nowNs + SECOND_NS);
        nowNs += 3_600 * SECOND_NS;
        assertEquals(List.of(3, 9), probesUntil(nowNs));
        // From the second pause on, Lifeguard counts waiting time by half, so the remaining 700 ms take 1,400 ms.
        probesUntil(nowNs + 1_399 * MS_NS);
        assertEquals(2, table.livePeerCount());
        probesUntil(nowNs + MS_NS);
        assertEquals(0, table.livePeerCount());
    }

    @Test
    void shouldDropCandidateAfterTwoUnackedProbes()
    {
        table.discovery().discover(3);
        assertEquals(List.of(3), probesUntil(nowNs));
        assertTrue(probesUntil(nowNs + SECOND_NS - 1).isEmpty());
        assertEquals(List.of(3), probesUntil(nowNs + 1));
        assertTrue(table.isCandidate(3));
        assertEquals(List.of(3), probesUntil(nowNs + SECOND_NS));
        assertFalse(table.isCandidate(3));
        assertEquals(0, table.candidateCount());
        assertEquals(3, probesUntil(nowNs + 3 * SECOND_NS).size());
    }

    @Test
    void shouldSendAtMostAHundredProbesASecond()
    {
        for (int address = 0; address < 500; address++)
        {
            table.discovery().discover(address);
        }
        for (int second = 0; second < 10; second++)
        {
            assertEquals(100, probesUntil(nowNs + SECOND_NS - 1).size());
            nowNs++;
        }
    }

    @Test
    void shouldProbeUnreachableAddressesEvenly()
    {
        for (int address = 0; address < 300; address++)
        {
            table.discovery().discover(address);
        }
        final int[] probes = new int[300];
        for (int second = 0; second < 30; second++)
        {
            probesUntil(nowNs + SECOND_NS).forEach((address) -> probes[address]++);
        }
        Arrays.sort(probes);
        assertTrue(probes[0] >= 9 && probes[299] <= 11, probes[0] + " … " + probes[299]);
    }

    @Test
    void shouldProbeLeastRecentlySeenPeerFirst()
    {
        for (int address = 0; address < 5; address++)
        {
            table.discovery().discover(address);
        }
        for (final int address : new int[] {2, 0, 4, 1, 3})
        {
            receiveFrom(address, 100 + address);
            nowNs += MS_NS;
        }
        receiveFrom(0, 100);
        assertEquals(List.of(2, 4, 1, 3, 0), probesUntil(nowNs + 2_500 * MS_NS));
    }

    @Test
    void shouldNotProbeMoreOftenWhenDiscoveryFlaps()
    {
        for (int i = 0; i < 20; i++)
        {
            table.discovery().discover(3);
            transport.retain(3);
            probesUntil(nowNs);
            table.discovery().undiscover(3);
        }
        table.discovery().discover(3);
        transport.retain(3);
        probesUntil(nowNs);
        assertEquals(10, probesUntil(nowNs + 10 * SECOND_NS).size());
    }

    @Test
    void shouldLimitProbesToNodeWithTwoDiscoveredAddresses()
    {
        table.discovery().discover(3);
        table.discovery().discover(4);
        transport.retain(3);
        transport.retain(4);
        int probes = 0;
        for (int ms = 0; ms < 10_000; ms++)
        {
            nowNs += MS_NS;
            for (int address = table.nextProbe(nowNs); address != NONE; address = table.nextProbe(nowNs))
            {
                probes++;
                final Peer expected = table.at(address);
                table.onProbeSent(address, expected, ++packetNumber, nowNs);
                receiveFrom(address, 77);
                table.onProbeAck(77, address, packetNumber, nowNs);
            }
        }
        assertTrue(probes <= 30, "probes in 10 s: " + probes);
    }

    @Test
    void shouldNotReviveFailedPeerOnRediscovery()
    {
        receiveFrom(3, 77);
        probesUntil(nowNs + 4_960 * MS_NS);
        assertFalse(table.isCandidate(3));
        assertEquals(List.of("live 77", "silent 77"), events);
        table.discovery().discover(3);
        transport.retain(3);
        assertFalse(table.isCandidate(3));
        assertEquals(20, probesUntil(nowNs + 2_000 * MS_NS).size());
        receiveProbeAck(3, 77);
        assertTrue(table.isCandidate(3));
        assertEquals(1, table.livePeerCount());
        receiveFrom(3, 77);
        assertEquals(1, table.livePeerCount());
    }

    @Test
    void shouldVerifyNewAddressWhileOldAddressIsProbed()
    {
        table.discovery().discover(3);
        final Peer peer = receiveFrom(3, 77);
        for (int i = 0; i < 10; i++)
        {
            probesUntil(nowNs + SECOND_NS);
        }
        assertFalse(table.isCandidate(3));

        assertEquals(List.of(3), probesUntil(nowNs + SECOND_NS));
        assertSame(peer, table.toVerify(77, 9, nowNs));
        table.onProbeSent(9, peer, 40, nowNs);
        assertNull(table.toVerify(77, 9, nowNs), "at most one probe per interval");
        assertEquals(nowNs, table.onProbeAck(77, 9, 40, nowNs));
        assertSame(peer, table.at(9));
    }

    @Test
    void shouldReplaceIncarnationAfterProbeAck()
    {
        table.discovery().discover(3);
        final Peer old = receiveFrom(3, 77);
        assertNull(receiveFrom(3, 78), "the source address could be spoofed");
        assertEquals(1, counters.get(CounterDescriptor.PEERS_CONTESTED));
        assertSame(old, table.at(3));
        assertNull(table.find(78));

        assertSame(old, table.toVerify(78, 3, nowNs));
        table.onProbeSent(3, old, 40, nowNs);
        assertNull(table.toVerify(78, 3, nowNs), "at most one probe per interval");
        assertNull(receiveFrom(3, 78));
        assertEquals(PeerTable.NO_PROBE, table.onProbeAck(78, 5, 40, nowNs), "wrong address");
        assertEquals(PeerTable.NO_PROBE, table.onProbeAck(78, 3, 41, nowNs), "wrong packet number");
        assertSame(old, table.at(3));

        assertEquals(nowNs, table.onProbeAck(78, 3, 40, nowNs));
        final Peer next = table.at(3);
        assertEquals(78, next.id());
        assertSame(next, table.find(78));
        assertNull(table.find(77));
        assertTrue(next.isVerified());
        assertTrue(table.isCandidate(3));
        assertNull(receiveFrom(3, 77), "a late packet from the old incarnation is ignored");
        assertSame(next, table.at(3));
        assertEquals(1, table.peerCount());
        assertEquals(1, table.candidateCount());
    }

    @Test
    void shouldIgnoreLateAckFromReplacedIncarnation()
    {
        table.discovery().discover(3);
        final Peer old = receiveFrom(3, 77);
        table.onProbeSent(3, old, 40, nowNs); // The old incarnation's ACK for this probe will arrive late.
        receiveFrom(3, 78);
        table.onProbeSent(3, old, 41, nowNs);
        assertEquals(nowNs, table.onProbeAck(78, 3, 41, nowNs));
        assertEquals(PeerTable.NO_PROBE, table.onProbeAck(77, 3, 40, nowNs));
        assertEquals(78, table.at(3).id());

        probesUntil(nowNs + 5 * SECOND_NS);
        table.onProbeSent(3, table.at(3), 42, nowNs);
        assertFalse(table.isCandidate(3));
        assertEquals(79, receiveFrom(3, 79).id(), "a failed peer is replaced immediately");
        assertEquals(PeerTable.NO_PROBE, table.onProbeAck(78, 3, 42, nowNs));
        assertEquals(79, table.at(3).id());
    }

    @Test
    void shouldKeepCurrentIncarnationIfItAcksTheProbe()
    {
        final Peer peer = receiveFrom(3, 77);
        assertNull(receiveFrom(3, 78));
        table.onProbeSent(3, table.toVerify(78, 3, nowNs), 40, nowNs);
        assertEquals(nowNs, table.onProbeAck(77, 3, 40, nowNs));
        assertSame(peer, table.at(3));
        assertNull(table.find(78));
        assertEquals(PeerTable.NO_PROBE, table.onProbeAck(78, 3, 40, nowNs), "too late");
        assertSame(peer, table.at(3));
    }

    @Test
    void shouldReplaceFailedIncarnationImmediately()
    {
        table.discovery().discover(3);
        final Peer old = receiveFrom(3, 77);
        probesUntil(nowNs + 5 * SECOND_NS);
        assertFalse(table.isCandidate(3));
        final Peer next = receiveFrom(3, 78);
        assertNotSame(old, next);
        assertSame(next, table.at(3));
        assertNull(table.find(77));
        assertTrue(table.isCandidate(3));
    }

    @Test
    void shouldMovePeerOnlyAfterProbeAckFromNewAddress()
    {
        table.discovery().discover(3);
        transport.retain(3);
        final Peer peer = receiveFrom(3, 77);
        assertSame(peer, receiveFrom(5, 77));
        assertEquals(3, peer.address());
        assertNull(table.at(5));
        assertSame(peer, table.toVerify(77, 5, nowNs));
        table.onProbeSent(5, peer, 40, nowNs);
        assertNull(table.toVerify(77, 5, nowNs), "at most one probe per interval");
        assertEquals(PeerTable.NO_PROBE, table.onProbeAck(77, 3, 40, nowNs), "wrong address");
        assertEquals(PeerTable.NO_PROBE, table.onProbeAck(77, 5, 41, nowNs), "wrong packet number");
        assertEquals(3, peer.address());
        assertEquals(nowNs, table.onProbeAck(77, 5, 40, nowNs));
        assertEquals(5, peer.address());
        assertSame(peer, table.at(5));
        assertNull(table.at(3));
        assertTrue(transport.isRetained(5));
        assertTrue(table.isCandidate(5));
        assertTrue(table.isCandidate(3), "discovery still returns the old address");
        assertEquals(1, counters.get(CounterDescriptor.PEERS_MOVED));
        assertEquals(PeerTable.NO_PROBE, table.onProbeAck(77, 5, 40, nowNs), "duplicate ACK");
    }

    @Test
    void shouldLimitAmplificationUntilAddressIsVerified()
    {
        final Peer unlisted = table.onPacket(9, 77, 100, nowNs);
        assertTrue(transport.isRetained(9));
        assertFalse(unlisted.isVerified());
        assertTrue(table.isCandidate(9));
        assertSame(unlisted, table.toVerify(77, 9, nowNs));
        assertFalse(table.takeCredit(9, 101));
        assertTrue(table.takeCredit(9, 60));
        assertFalse(table.takeCredit(9, 41));
        assertTrue(table.takeCredit(9, 40));
        assertFalse(table.takeCredit(9, 1));
        table.onProbeSent(9, unlisted, 5, nowNs);
        table.onProbeAck(77, 9, 5, nowNs);
        assertTrue(unlisted.isVerified());
        assertTrue(table.takeCredit(9, 100_000));
        assertNull(table.toVerify(77, 9, nowNs + SECOND_NS));
    }

    @Test
    void shouldEvictIdleUnlistedPeer()
    {
        table.onPacket(9, 77, 100, nowNs);
        probesUntil(nowNs + 5 * SECOND_NS + 10 * MS_NS);
        assertNull(table.find(77));
        assertFalse(table.isCandidate(9));
        assertFalse(transport.isRetained(9));
        assertEquals(0, table.peerCount());
        assertEquals(1, counters.get(CounterDescriptor.PEERS_EVICTED));
    }

    @Test
    void shouldEvictAndRediscoverPeer()
    {
        table.discovery().discover(3);
        transport.retain(3);
        table.discovery().undiscover(3);
        assertFalse(table.isCandidate(3), "an address without a peer is removed immediately");
        assertFalse(transport.isRetained(3));

        table.discovery().discover(3);
        transport.retain(3);
        receiveFrom(3, 77);
        table.discovery().undiscover(3);
        assertTrue(table.isCandidate(3), "a live peer is kept");
        probesUntil(nowNs + 5 * SECOND_NS + 10 * MS_NS);
        assertNull(table.at(3));
        assertFalse(transport.isRetained(3));
        transport.retain(3);
        assertTrue(table.discovery().discover(3));
        assertTrue(table.isCandidate(3));
        assertTrue(receiveFrom(3, 77).isVerified());
    }

    @Test
    void shouldNotProbeLocalAddressForTenSeconds()
    {
        table.discovery().discover(3);
        table.onReflected(3, nowNs);
        assertFalse(table.isCandidate(3));
        assertEquals(0, table.candidateCount());
        final long endNs = nowNs + 10 * SECOND_NS;
        assertTrue(probesUntil(nowNs + 5 * SECOND_NS).isEmpty());
        table.onReflected(3, nowNs);
        assertTrue(probesUntil(endNs).isEmpty());
        assertEquals(1, probesUntil(endNs + 10 * MS_NS).size(), "further reflections do not extend the pause");
        assertFalse(table.isCandidate(3), "no other node is expected during the check");
        table.onReflected(3, nowNs);
        receiveFrom(3, 77);
        assertTrue(table.isCandidate(3), "another node now uses the address");
        table.onReflected(3, nowNs);
        assertTrue(table.isCandidate(3), "a reflection does not remove a live peer");
    }

    @Test
    void shouldRejectAddressesBeyondMaxPeers()
    {
        assertFalse(table.discovery().discover(transport.resolve("x:1000")));
        assertNull(table.onPacket(1_000, 5, 100, nowNs));
        assertEquals(1, counters.get(CounterDescriptor.REJECTED_OVER_LIMIT));
        assertTrue(table.discovery().discover(999));
        assertFalse(table.isCandidate(1_000));
        assertFalse(table.isDiscovered(5_000));
    }

    @Test
    void shouldDoubleAckTimeoutUpToLimit()
    {
        final Peer peer = receiveFrom(3, 77);
        final long sinceNs = nowNs;
        for (final long timeoutNs : new long[]{100, 200, 400, 500, 500})
        {
            nowNs += timeoutNs;
            assertEquals(nowNs, peer.overdueNs(sinceNs, 100, 500));
            peer.onAckTimeout(nowNs);
        }

        peer.resetAckTimeout();
        assertEquals(nowNs + 100, peer.overdueNs(sinceNs, 100, 500));
    }

    private PeerTable newTable(final Settings settings, final long seed)
    {
        final PeerTable result = new PeerTable(transport, settings.conclude(), new SplittableRandom(seed), counters);
        result.handler(handler);
        return result;
    }

    private Peer receiveFrom(final int address, final long id)
    {
        return table.onPacket(address, id, 100, nowNs);
    }

    private Peer receiveProbeAck(final int address, final long id)
    {
        final Peer peer = receiveFrom(address, id);
        table.onAck(peer, address, ++packetNumber, true, nowNs);
        return peer;
    }

    /** Advances time in steps of 10 ms and returns the addresses that were probed. */
    private List<Integer> probesUntil(final long untilNs)
    {
        final List<Integer> probed = new ArrayList<>();
        while (true)
        {
            for (int address = table.nextProbe(nowNs); address != NONE; address = table.nextProbe(nowNs))
            {
                probed.add(address);
            }
            if (nowNs == untilNs)
            {
                return probed;
            }
            nowNs = Math.min(untilNs, nowNs + 10 * MS_NS);
        }
    }
}
