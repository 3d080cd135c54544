package io.hearsay.internal.crypto.identity;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.core.wire.ControlFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.cipher.Sha256;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.internal.simnet.DatagramFilter;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;

/** A simulated cluster with real certificates and ciphers, whose background threads take virtual time. */
final class CertificateCluster implements AutoCloseable
{
    static final String ATTACKER = "10.9.9.9:9";

    final TestCa ca = new TestCa("root");
    final SimulatedCluster nodes;
    final List<TestNode> members = new ArrayList<>();
    final List<TestCa.Issued> certificates = new ArrayList<>();

    Algorithm algorithm = Algorithm.AES_256_OCB;

    /** The time after its start for which the handshake thread of each further node makes no progress. */
    long warmUpNs;

    private final Path directory;
    private final Random random;
    private final PacketProtection outsider;
    private long forgedNumber = 1L << 30;

    CertificateCluster(final long seed, final Path directory)
    {
        this.directory = directory;
        random = new Random(seed);
        nodes = new SimulatedCluster(seed).set(EngineOption.LOG_LENGTH, 1 << 20).signedBroadcasts();
        nodes.network().open(ATTACKER);
        try (ClusterKey key = ClusterKey.take(new byte[ClusterKey.LENGTH]))
        {
            outsider = new ClusterProtection().key(key).build();
        }
    }

    /** Adds nodes with the identities id-0, id-1 and so on, and waits until all nodes know each other. */
    CertificateCluster start(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            add(ca.issue("id-" + members.size()), ca);
        }
        nodes.awaitMembers();
        return this;
    }

    SimulatedNode add(final TestCa.Issued certificate, final TestCa... trusted)
    {
        return add(certificate, random.nextLong(), this::nowMs, trusted);
    }

    /** Adds a node. Two nodes with the same seed and time generate the same keys, like clones of a VM. */
    SimulatedNode add(final TestCa.Issued certificate, final long seed, final EpochClock clock, final TestCa... trusted)
    {
        final Path files = certificate.writeTo(directory.resolve("node-" + members.size()), trusted);
        nodes.protections(settings ->
        {
            final TestNode member = new TestNode(files, TestNode.ANY, "", null, clock, new Random(seed),
                new ClusterProtection().settings(settings).algorithm(algorithm));
            member.handshakeThread = newThread(MS_NS, warmUpNs);
            member.signatureThread = newThread(MS_NS / 10, 0);
            members.add(member);
            return member.protection;
        });
        certificates.add(certificate);
        final SimulatedNode node = nodes.add();
        node.attach(new SimulatedClient());
        nodes.discoverAll();

        return node;
    }

    SimulatedNode node(final int index)
    {
        return nodes.node(index);
    }

    long nowMs()
    {
        return TestNode.NOW_MS + nodes.network().nowNs() / MS_NS;
    }

    long livePeers(final int index)
    {
        return node(index).counter(CounterDescriptor.PEERS_LIVE);
    }

    /** Returns a live list of the packets that are sent from now on and match a filter. */
    List<byte[]> capture(final DatagramFilter filter)
    {
        final List<byte[]> packets = new ArrayList<>();
        nodes.network().observer((nowNs, event, from, to, packet) ->
        {
            if (event == NetworkEvent.SENT && filter.passes(from, to, packet))
            {
                packets.add(packet.clone());
            }
        });

        return packets;
    }

    /** Sends any body with the session keys of a compromised member, under any sender ID. */
    void forge(final int member, final long sender, final int to, final byte type, final int flags, final byte[] body)
    {
        nodes.network().inject(node(member).address(), node(to).address(), seal(member, sender, to, type, flags, body));
    }

    /** Returns the datagram that {@link #forge} would send. */
    byte[] seal(final int member, final long sender, final int to, final byte type, final int flags, final byte[] body)
    {
        final UnsafeBuffer packet = newPacket(type, sender, body);
        PacketFlyweight.flags(packet, 0, (byte)flags);
        final int length = members.get(member).protection.sealFor(members.get(to).id(), packet, body.length);
        return Arrays.copyOf(packet.byteArray(), length);
    }

    /** Sends a handshake message, which needs no secret. */
    void sendHandshake(final String from, final int to, final int kind, final byte[] message)
    {
        final long id = ByteBuffer.wrap(Sha256.digest("", message)).getLong();
        final UnsafeBuffer body = new UnsafeBuffer(new byte[PacketFlyweight.MAX_PACKET_LENGTH]);
        for (int i = 0; i < ControlFlyweight.fragmentCount(message.length); i++)
        {
            final int bodyLength = ControlFlyweight.put(body, 0, kind, id, message, i);
            final UnsafeBuffer packet = newPacket(
                PacketFlyweight.KEY_EXCHANGE, members.get(to).id(), Arrays.copyOf(body.byteArray(), bodyLength));
            final int length = outsider.seal(packet, 0, bodyLength);
            nodes.network().inject(from, node(to).address(), Arrays.copyOf(packet.byteArray(), length));
        }
    }

    @Override
    public void close()
    {
        nodes.nodes().forEach(node -> node.agent().onClose());
        outsider.close();
    }

    private UnsafeBuffer newPacket(final byte type, final long sender, final byte[] body)
    {
        final UnsafeBuffer packet = new UnsafeBuffer(new byte[PacketFlyweight.BODY_OFFSET + body.length + 32]);
        PacketFlyweight.putHeader(packet, 0, type, sender, forgedNumber++, nowMs() * 1_000);
        packet.putBytes(PacketFlyweight.BODY_OFFSET, body);
        return packet;
    }

    private Executor newThread(final long taskNs, final long delayNs)
    {
        final MutableLong busyUntilNs = new MutableLong(nodes.network().nowNs() + delayNs);
        return task ->
        {
            final long nowNs = nodes.network().nowNs();
            busyUntilNs.set(Math.max(busyUntilNs.get(), nowNs) + taskNs);
            nodes.network().schedule(busyUntilNs.get() - nowNs, task);
        };
    }
}
