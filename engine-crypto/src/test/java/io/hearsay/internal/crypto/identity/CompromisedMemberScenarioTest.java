package io.hearsay.internal.crypto.identity;

import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.KeyFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedClock;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Tests attacks by a compromised member before and after its revocation. The attacker keeps every key that it received.
 */
class CompromisedMemberScenarioTest
{
    private static final int COMPROMISED = 3;

    private final UnsafeBuffer packet = new UnsafeBuffer(new byte[PacketFlyweight.MAX_PACKET_LENGTH]);

    private static PacketProtection protectionWith(final byte[] key)
    {
        try (ClusterKey taken = ClusterKey.take(Arrays.copyOf(key, ClusterKey.LENGTH)))
        {
            return new ClusterProtection().key(taken).build();
        }
    }

    /**
     * Sends a datagram from the attacker's address with an arbitrary key and sender ID. The pairwise MAC is valid only
     * if the sender ID is the attacker's.
     */
    private void send(
        final IdentityCluster cluster, final byte[] key, final long sender, final long number, final int type,
        final int flags, final int bodyLength, final SimulatedNode to)
    {
        final UnsafeBuffer hash = new UnsafeBuffer(new byte[OriginAuthenticator.HASH_LENGTH]);
        try (PacketProtection protection = protectionWith(key);
            MacVector authenticator = new MacVector(cluster.identity(COMPROMISED), cluster.firstList, ""))
        {
            PacketFlyweight.putHeader(
                packet, 0, (byte)type, sender, number,
                SimulatedClock.START_US + cluster.nodes.network().nowNs() / 1_000);
            PacketFlyweight.flags(packet, 0, (byte)(flags | PacketFlyweight.HAS_MACS));
            authenticator.hash(packet, 0, PacketFlyweight.BODY_OFFSET + bodyLength, hash);
            final int length = protection.seal(packet, 0, bodyLength);
            packet.putLong(length, authenticator.mac(to.agent().nodeId(), hash), ByteOrder.BIG_ENDIAN);
            packet.putByte(length + Long.BYTES, (byte)1);
            final byte[] datagram = new byte[length + Long.BYTES + 1];
            PacketFlyweight.size(packet, 0, datagram.length - PacketFlyweight.LABEL_LENGTH);
            packet.getBytes(0, datagram);
            cluster.nodes.network().inject(cluster.nodes.node(COMPROMISED).address(), to.address(), datagram);
        }
    }

    /** A crashed node cannot rotate its sender key, which the revoked member still knows. */
    @Test
    void shouldRejectSenderKeyOfCrashedNodeAfterRevocation()
    {
        try (IdentityCluster cluster = new IdentityCluster(1, 4))
        {
            cluster.nodes.start(4).run(50 * MS_NS);
            final byte[] key = cluster.keys.get(1).localKeys();
            final long id = cluster.nodes.node(1).agent().nodeId();
            cluster.nodes.crash(1);
            cluster.nodes.run(SECOND_NS);
            cluster.remove(COMPROMISED, 0);
            cluster.nodes.run(SECOND_NS);
            cluster.nodes.crash(COMPROMISED);
            cluster.nodes.run(30 * SECOND_NS);
            final SimulatedNode victim = cluster.nodes.node(0);
            assertEquals(1, victim.counter(CounterDescriptor.PEERS_LIVE));
            final int[] count = new int[1];
            cluster.nodes.network().observer((nowNs, event, from, to, bytes) ->
                count[0] += event == NetworkEvent.SENT && to.equals(cluster.nodes.node(COMPROMISED).address()) ? 1 : 0);
            for (int i = 0; i < 10; i++)
            {
                send(cluster, key, id, 1_000_000 + i, PacketFlyweight.PUSH_MESSAGE, 0, 0, victim);
                cluster.nodes.run(SECOND_NS);
            }

            assertEquals(1, victim.counter(CounterDescriptor.PEERS_LIVE));
            assertEquals(0, count[0]);
        }
    }

    private void assertClusterSurvives(final int seed, final Consumer<IdentityCluster> attack)
    {
        try (IdentityCluster cluster = new IdentityCluster(seed, 4))
        {
            cluster.nodes.start(4).run(50 * MS_NS);
            attack.accept(cluster);
            final SimulatedNode victim = cluster.nodes.node(0);
            cluster.nodes.run(MS_NS);
            assertEquals(1, victim.counter(CounterDescriptor.REJECTED_NOT_AUTHENTIC));
            cluster.nodes.node(1).client().offer("still running");
            cluster.nodes.run(MS_NS);
            assertEquals(List.of("still running"), victim.client().texts());
            assertEquals(3, victim.counter(CounterDescriptor.PEERS_LIVE));
        }
    }

    @Test
    void shouldIgnoreForgedPacketNumber()
    {
        assertClusterSurvives(2, cluster -> send(
            cluster, cluster.keys.get(1).localKeys(), cluster.nodes.node(1).agent().nodeId(), 1L << 62,
            PacketFlyweight.PUSH_MESSAGE, 0, 0, cluster.nodes.node(0)));
    }

    @Test
    void shouldIgnoreForgedLeave()
    {
        assertClusterSurvives(3, cluster -> send(
            cluster, cluster.keys.get(1).localKeys(), cluster.nodes.node(1).agent().nodeId(), 1_000,
            PacketFlyweight.PUSH_MESSAGE, PacketFlyweight.LEAVING, 0, cluster.nodes.node(0)));
    }

    /** Appends an authenticator to a batch and returns its end offset. */
    private int appendAuthenticator(final IdentityCluster cluster, final long origin, final int batch, final int end)
    {
        try (MacVector authenticator = new MacVector(cluster.identity(COMPROMISED), cluster.list, ""))
        {
            BatchFlyweight.hasAuthenticator(packet, batch, true);
            BatchFlyweight.authenticatorLength(packet, end, authenticator.length());
            final int authenticatorOffset = end + BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH;
            authenticator.authenticate(origin, packet, batch, authenticatorOffset - batch);
            return authenticatorOffset + authenticator.length();
        }
    }

    /** Forged advertisements of an origin's sequence ranges must not block its genuine messages. */
    @Test
    void shouldDeliverDespiteForgedAdvertisements()
    {
        try (IdentityCluster cluster = new IdentityCluster(6, 4))
        {
            cluster.nodes.start(4).run(3 * SECOND_NS);
            final long id = cluster.nodes.node(1).agent().nodeId();
            final long[] advertised = {1_000, 1 << 20, 1L << 40, (1L << 62) - 10};
            for (int i = 0; i < advertised.length; i++)
            {
                packet.putLong(PacketFlyweight.BODY_OFFSET, id, ByteOrder.BIG_ENDIAN);
                packet.putLong(PacketFlyweight.BODY_OFFSET + 8, advertised[i], ByteOrder.BIG_ENDIAN);
                packet.putLong(PacketFlyweight.BODY_OFFSET + 16, advertised[i] + 5, ByteOrder.BIG_ENDIAN);
                send(cluster, cluster.keys.get(1).localKeys(), id, 1_000 + i, PacketFlyweight.PULL_SYNC, 0, 24,
                    cluster.nodes.node(0));
                cluster.nodes.run(SECOND_NS);
                final String text = "genuine " + i;
                cluster.nodes.node(1).client().offer(text);
                cluster.nodes.run(10 * SECOND_NS);
            }
            assertEquals(4, cluster.nodes.node(0).client().texts().size());
        }
    }

    /** Every member knows the other members' sender keys, so only the pairwise MAC prevents impersonation. */
    @Test
    void shouldRejectForgedSyncAndLeavePackets()
    {
        try (IdentityCluster cluster = new IdentityCluster(9, 4))
        {
            cluster.nodes.start(4).run(3 * SECOND_NS);
            final SimulatedNode publisher = cluster.nodes.node(1);
            final SimulatedNode victim = cluster.nodes.node(0);
            final long id = publisher.agent().nodeId();
            final byte[] key = cluster.keys.get(1).localKeys();
            publisher.client().offer("first");
            cluster.nodes.run(SECOND_NS);
            cluster.nodes.network().block(publisher.address(), victim.address());
            publisher.client().offer("second");
            publisher.client().offer("third");

            for (int i = 0; i < 100; i++)
            {
                RangeFlyweight.put(packet, PacketFlyweight.BODY_OFFSET, id, 1, 1);
                RangeFlyweight.put(packet, PacketFlyweight.BODY_OFFSET + RangeFlyweight.LENGTH, id, 4, 4);
                RangeFlyweight.put(packet, PacketFlyweight.BODY_OFFSET + 2 * RangeFlyweight.LENGTH, id, 6, 6);
                send(cluster, key, id, 1_000 + 2 * i, PacketFlyweight.PULL_SYNC, PacketFlyweight.LEAVING,
                    3 * RangeFlyweight.LENGTH, victim);
                send(cluster, key, id, 1_001 + 2 * i, PacketFlyweight.PUSH_MESSAGE, PacketFlyweight.LEAVING, 0, victim);
                cluster.nodes.run(10 * MS_NS);
            }
            assertEquals(200, victim.counter(CounterDescriptor.REJECTED_NOT_AUTHENTIC));
            assertEquals(3, victim.counter(CounterDescriptor.PEERS_LIVE));
            cluster.nodes.network().heal();
            cluster.nodes.run(5 * SECOND_NS);

            assertEquals(List.of("first", "second", "third"), victim.client().texts());
            assertEquals(List.of(), victim.client().gaps());
        }
    }

    /** If a table entry with the maximum version were accepted, no later trust list could replace it. */
    @Test
    void shouldPropagateTrustListDespiteMaxVersionEntry()
    {
        try (IdentityCluster cluster = new IdentityCluster(4, 4))
        {
            cluster.nodes.start(4).run(3 * SECOND_NS);
            final int batch = PacketFlyweight.BODY_OFFSET;
            final SimulatedNode compromised = cluster.nodes.node(COMPROMISED);
            final UnsafeBuffer name = new UnsafeBuffer("trust".getBytes());
            for (int i = 0; i < 3; i++)
            {
                BatchFlyweight.putHeader(
                    packet, batch, compromised.agent().nodeId(), 1_000, BatchFlyweight.TABLE_TOPIC, 1, 1);
                final int entry = batch + BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH;
                final int end = EntryFlyweight.put(packet, entry, 0, new byte[0], name, 0, name.capacity());
                EntryFlyweight.stamp(packet, entry, Long.MAX_VALUE, compromised.agent().nodeId(), 1_000);
                BatchFlyweight.entryLength(packet, batch + BatchFlyweight.HEADER_LENGTH, end - entry);
                send(cluster, cluster.keys.get(COMPROMISED).localKeys(), compromised.agent().nodeId(), 1_000_000,
                    PacketFlyweight.PUSH_MESSAGE, 0,
                    appendAuthenticator(cluster, compromised.agent().nodeId(), batch, end) - batch,
                    cluster.nodes.node(i));
            }
            cluster.nodes.run(3 * SECOND_NS);
            cluster.remove(COMPROMISED, 0);
            cluster.nodes.run(3 * SECOND_NS);
            for (int i = 0; i < 3; i++)
            {
                assertEquals(cluster.list.serial(), cluster.handshakes.get(i).serial(), "node " + i);
            }
        }
    }

    /** The attacker sends an unassigned member number from a member's address. */
    @Test
    void shouldConnectDespiteSpoofedMemberNumbers()
    {
        assertConnectsWhileAttackerSendsAs(node -> 0xFF, SECOND_NS);
    }

    /** The attacker tries to make each node mistake its peer's address for a local address. */
    @Test
    void shouldConnectDespiteReflectedHandshakes()
    {
        assertConnectsWhileAttackerSendsAs(node -> node.agent().nodeId(), 0);
    }

    private void assertConnectsWhileAttackerSendsAs(final ToLongFunction<SimulatedNode> sender, final long knownNs)
    {
        try (IdentityCluster cluster = new IdentityCluster(5, 4))
        {
            cluster.nodes.start(2).run(knownNs);
            final String[] at = {cluster.nodes.node(0).address(), cluster.nodes.node(1).address()};
            cluster.nodes.network().block(at[0], at[1]);
            cluster.nodes.network().block(at[1], at[0]);
            cluster.nodes.run(60 * SECOND_NS);
            assertEquals(0, cluster.nodes.sum(CounterDescriptor.PEERS_LIVE));
            try (PacketProtection attacker = protectionWith(IdentityCluster.bytes(1)))
            {
                for (int i = 0; i < 2_400; i++)
                {
                    for (int to = 0; to < 2; to++)
                    {
                        final long id = sender.applyAsLong(cluster.nodes.node(to));
                        // A reflected packet must carry a packet number that the victim has already used.
                        final long number = id == 0xFF ? 2 * i + to : 0;
                        KeyFlyweight.put(packet, PacketFlyweight.BODY_OFFSET, 1, 0, KeyFlyweight.HAVE, null);
                        PacketFlyweight.putHeader(
                            packet, 0, PacketFlyweight.KEY_EXCHANGE, id, number,
                            SimulatedClock.START_US + cluster.nodes.network().nowNs() / 1_000);
                        final byte[] datagram = new byte[attacker.seal(packet, 0, KeyFlyweight.LENGTH)];
                        packet.getBytes(0, datagram);
                        cluster.nodes.network().inject(
                            cluster.nodes.node(1 - to).address(), cluster.nodes.node(to).address(), datagram);
                    }
                    cluster.nodes.run(50 * MS_NS);
                    if (i == 0)
                    {
                        cluster.nodes.network().heal();
                    }
                }
            }
            assertEquals(2, cluster.nodes.sum(CounterDescriptor.PEERS_LIVE));
        }
    }

    /**
     * Floods two nodes with forged handshake packets, in an attempt to overload their workers and evict handshake
     * state.
     */
    private void flood(
        final IdentityCluster cluster, final int kind, final long intervalNs, final long durationNs,
        final boolean asMember)
    {
        final java.util.SplittableRandom random = new java.util.SplittableRandom(1);
        final byte[] message = new byte[KeyFlyweight.MESSAGE_LENGTH];
        try (PacketProtection attacker = protectionWith(IdentityCluster.bytes(1)))
        {
            final long endNs = cluster.nodes.network().nowNs() + durationNs;
            for (int i = 0; cluster.nodes.network().nowNs() < endNs; i++)
            {
                for (int to = 0; to < 2; to++)
                {
                    random.nextBytes(message);
                    KeyFlyweight.put(packet, PacketFlyweight.BODY_OFFSET, 1, 0, kind, message);
                    final long id = asMember ?
                        cluster.nodes.node(1 - to).agent().nodeId() : random.nextLong() & ~0xFFL | 1 - to;
                    PacketFlyweight.putHeader(
                        packet, 0, PacketFlyweight.KEY_EXCHANGE, id, 2L * i + to,
                        SimulatedClock.START_US + cluster.nodes.network().nowNs() / 1_000);
                    final byte[] datagram = new byte[attacker.seal(packet, 0, KeyFlyweight.LENGTH)];
                    packet.getBytes(0, datagram);
                    cluster.nodes.network().inject("10.9.9.9:9", cluster.nodes.node(to).address(), datagram);
                }
                cluster.nodes.run(intervalNs);
            }
        }
    }

    @Test
    void shouldRotateKeysDuringHandshakeRequestFlood()
    {
        try (IdentityCluster cluster = new IdentityCluster(7, 4))
        {
            cluster.workers = () -> new SlowWorker(cluster.nodes.network(), MS_NS / 5, new int[1]);
            cluster.nodes.start(2).run(SECOND_NS);
            cluster.nodes.network().open("10.9.9.9:9");
            flood(cluster, KeyFlyweight.ASK, MS_NS / 10, SECOND_NS / 10, true);
            cluster.remove(COMPROMISED, 0);
            flood(cluster, KeyFlyweight.ASK, MS_NS / 10, SECOND_NS, true);
            cluster.nodes.node(1).client().offer("still running");
            flood(cluster, KeyFlyweight.ASK, MS_NS / 10, SECOND_NS, true);
            assertEquals(List.of("still running"), cluster.nodes.node(0).client().texts());
        }
    }

    @Test
    void shouldConnectOverSlowLinkDuringResponseFlood()
    {
        try (IdentityCluster cluster = new IdentityCluster(8, 4))
        {
            cluster.nodes.link(SimulatedLink.LAN.withDelay(50 * MS_NS, 51 * MS_NS)).start(2);
            cluster.nodes.network().open("10.9.9.9:9");
            flood(cluster, KeyFlyweight.GIVE, MS_NS / 40, SECOND_NS, false);
            assertEquals(2, cluster.nodes.sum(CounterDescriptor.PEERS_LIVE));
        }
    }

    /**
     * The attacker forges a push with the packet number of a delayed genuine push. The victim must not acknowledge the
     * forgery, because that would confirm a message that it has not received.
     */
    @Test
    void shouldNotConfirmMessageBecauseOfForgedPush()
    {
        try (IdentityCluster cluster = new IdentityCluster(9, 4))
        {
            cluster.nodes.start(4).run(3 * SECOND_NS);
            final SimulatedNode victim = cluster.nodes.node(0);
            final SimulatedNode publisher = cluster.nodes.node(1);
            cluster.nodes.network().link(
                publisher.address(), victim.address(), SimulatedLink.LAN.withDelay(5 * MS_NS, 6 * MS_NS));
            final long[] number = new long[1];
            cluster.nodes.network().observer((nowNs, event, from, to, bytes) ->
                number[0] = event == NetworkEvent.ARRIVED && from.equals(publisher.address()) ?
                    PacketFlyweight.packetNumber(new UnsafeBuffer(bytes), 0) : number[0]);

            publisher.client().offer("genuine");
            cluster.nodes.run(MS_NS);
            final int batch = PacketFlyweight.BODY_OFFSET;
            final int entry = batch + BatchFlyweight.HEADER_LENGTH;
            BatchFlyweight.putHeader(packet, batch, victim.agent().nodeId(), 1, 0, 1, 1);
            BatchFlyweight.entryLength(packet, entry, 0);
            send(cluster, cluster.keys.get(1).localKeys(), publisher.agent().nodeId(), number[0],
                PacketFlyweight.PUSH_MESSAGE, 0, entry + BatchFlyweight.ENTRY_HEADER_LENGTH - batch, victim);
            cluster.nodes.runUntil(publisher.client()::isConfirmed, SECOND_NS);
            assertEquals(List.of("genuine"), victim.client().texts());
        }
    }
}
