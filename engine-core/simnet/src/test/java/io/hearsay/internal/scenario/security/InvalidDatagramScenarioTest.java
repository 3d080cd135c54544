package io.hearsay.internal.scenario.security;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that an invalid datagram is counted, changes no state and gets no response. The tests capture datagrams from
 * a running cluster, modify them and send them again from an unknown address.
 */
class InvalidDatagramScenarioTest
{
    private static final String ATTACKER_ADDRESS = "10.9.9.9:9";

    private final List<byte[]> recorded = new ArrayList<>();
    private long responseCount;
    private SimulatedCluster cluster;
    private SimulatedNode victim;
    private SplittableRandom random;

    @Test
    void shouldDropReplayedDatagrams()
    {
        start(1);
        attack((packet) -> packet, CounterDescriptor.REJECTED_REPLAYED);
    }

    @Test
    void shouldDropTruncatedDatagrams()
    {
        start(2);
        attack((packet) -> Arrays.copyOf(packet, random.nextInt(packet.length)), CounterDescriptor.REJECTED_MALFORMED);
    }

    @Test
    void shouldDropExtendedDatagrams()
    {
        start(3);
        attack(
            (packet) -> Arrays.copyOf(packet, packet.length + 1 + random.nextInt(60_000)),
            CounterDescriptor.REJECTED_MALFORMED);
    }

    @Test
    void shouldDropDatagramsWithWrongVersion()
    {
        start(4);
        attack(
            (packet) -> flip(packet, PacketFlyweight.LABEL_LENGTH, 1), CounterDescriptor.REJECTED_MALFORMED);
    }

    @Test
    void shouldDropDatagramsWithWrongAlgorithm()
    {
        start(5);
        attack((packet) -> flip(packet, 1, 1), CounterDescriptor.REJECTED_UNKNOWN_KEY);
    }

    @Test
    void shouldDropDatagramsWithUnknownKey()
    {
        start(6);
        attack((packet) -> flip(packet, PacketFlyweight.LABEL_LENGTH + 4, 4), CounterDescriptor.REJECTED_UNKNOWN_KEY);
    }

    @Test
    void shouldDropDatagramsWithUnknownType()
    {
        start(7);
        attack(
            (packet) ->
            {
                packet[0] = (byte)(6 + random.nextInt(250));
                return packet;
            },
            CounterDescriptor.REJECTED_MALFORMED);
    }

    @Test
    void shouldDropDatagramsWithAnyBitFlipped()
    {
        start(8);
        attack((packet) -> flip(packet, 0, packet.length), null);
    }

    @Test
    void shouldDropRandomBytes()
    {
        start(9);
        attack(
            (packet) ->
            {
                final byte[] noise = new byte[random.nextInt(2_000)];
                random.nextBytes(noise);
                return noise;
            },
            null);
    }

    @Test
    void shouldDeliverDespiteDuplicationReorderingAndCorruption()
    {
        cluster = new SimulatedCluster(10)
            .link(SimulatedLink.LAN.withDuplication(0.2).withReordering(0.3, 5 * MS_NS).withCorruption(0.1)).start(4);
        cluster.run(50 * MS_NS);
        final Traffic traffic = new Traffic(cluster).fromAll(500);

        cluster.runUntil(traffic::isComplete, 20 * SECOND_NS);

        assertTrue(cluster.network().count(NetworkEvent.CORRUPTED) > 20);
        assertTrue(cluster.sum(CounterDescriptor.REJECTED_REPLAYED) > 20);
        cluster.assertNoErrors();
    }

    /**
     * Starts a cluster, records the datagrams that the victim receives under load, and waits until the cluster is idle.
     */
    private void start(final long seed)
    {
        random = new SplittableRandom(seed);
        cluster = new SimulatedCluster(seed).link(SimulatedLink.LAN.withLoss(0.05)).start(3);
        victim = cluster.node(0);
        cluster.network().open(ATTACKER_ADDRESS);
        cluster.run(50 * MS_NS);
        cluster.network().observer((nowNs, event, from, to, packet) ->
        {
            if (event == NetworkEvent.ARRIVED && to.equals(victim.address()) && !from.equals(ATTACKER_ADDRESS))
            {
                recorded.add(packet.clone());
            }
            responseCount += to.equals(ATTACKER_ADDRESS) ? 1 : 0;
        });
        final Traffic traffic = new Traffic(cluster).lengths(8, 500).fromAll(100);
        cluster.runUntil(traffic::isComplete, 5 * SECOND_NS);
        cluster.run(50 * MS_NS);
        assertTrue(recorded.size() > 50, recorded.size() + " recorded");
    }

    private void attack(final UnaryOperator<byte[]> mutation, final CounterDescriptor cause)
    {
        final List<byte[]> packets = new ArrayList<>(recorded);
        final long droppedBefore = dropped();
        final long causeBefore = cause == null ? 0 : victim.counter(cause);
        final long copiesBefore = victim.counter(CounterDescriptor.PAYLOAD_COPIES);
        final long acksBefore = victim.sent(PacketFlyweight.PUSH_ACK);
        final int messagesBefore = victim.client().messages().size();
        cluster.link(SimulatedLink.LAN);
        for (final byte[] packet : packets)
        {
            cluster.network().inject(ATTACKER_ADDRESS, victim.address(), mutation.apply(packet.clone()));
        }
        cluster.run(10 * MS_NS);

        assertEquals(packets.size(), dropped() - droppedBefore);
        if (cause != null)
        {
            assertEquals(packets.size(), victim.counter(cause) - causeBefore);
        }
        assertEquals(0, responseCount, "The victim responded to an invalid datagram");
        assertEquals(copiesBefore, victim.counter(CounterDescriptor.PAYLOAD_COPIES));
        assertEquals(acksBefore, victim.sent(PacketFlyweight.PUSH_ACK));
        assertEquals(messagesBefore, victim.client().messages().size());
        assertEquals(2, victim.counter(CounterDescriptor.PEERS_LIVE));

        cluster.node(1).client().offer("all is well");
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        assertEquals(messagesBefore + 1, victim.client().messages().size());
        assertTrue(victim.errors().size() <= 1, () -> "The rejection was logged more than once: " + victim.errors());
        cluster.onDisturbed();
        cluster.assertNoErrors();
    }

    private long dropped()
    {
        long result = 0;
        for (final CounterDescriptor descriptor : CounterDescriptor.of(CounterScope.ENGINE))
        {
            if (descriptor.name().startsWith("REJECTED_"))
            {
                result += victim.counter(descriptor);
            }
        }

        return result;
    }

    private byte[] flip(final byte[] packet, final int from, final int length)
    {
        final int bit = random.nextInt(8 * length);
        packet[from + (bit >>> 3)] ^= (byte)(1 << (bit & 7));
        return packet;
    }
}
