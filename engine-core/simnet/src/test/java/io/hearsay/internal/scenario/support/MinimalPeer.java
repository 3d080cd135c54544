package io.hearsay.internal.scenario.support;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.testing.TestMembers;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.core.wire.MemberRecordFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import io.hearsay.internal.simnet.SimulatedTransport;
import io.hearsay.internal.simnet.cluster.ClearProtection;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The minimal node of PROTOCOL.md, section 11, for a network without loss. A test can also make it misbehave. The
 * cluster must use {@link ClearProtection}.
 */
public final class MinimalPeer
{
    private static final int WINDOW = 1 << 20;

    private final SimulatedCluster cluster;
    private final SimulatedTransport transport;
    private final ScriptedPeer self;
    private final Map<Long, Remote> remotes = new LinkedHashMap<>();
    private final List<String> texts = new ArrayList<>();
    private byte[] record;
    private BiConsumer<Long, DirectBuffer> syncHandler = (sender, message) -> {};

    private static final class Remote
    {
        private String address;
        private long largest = -1;
        private int received;
        private long broadcast = -1;
        private long pointToPoint = BatchFlyweight.MAX_BROADCAST_SEQUENCE;
        private long sent = BatchFlyweight.MAX_BROADCAST_SEQUENCE;
    }

    /** Creates a node that has no member record yet. */
    public MinimalPeer(final SimulatedCluster cluster, final String address, final long nodeId)
    {
        this.cluster = cluster;
        self = ScriptedPeers.spoof(cluster, address, nodeId, 0);
        transport = cluster.network().open(address);
        transport.onArrival(() -> cluster.network().schedule(0, () -> transport.poll(this::onPacket, 100)));
    }

    /** Sets the member record, which says that the node has no tables unless it is meant to attack them. */
    public MinimalPeer describe(final String name, final boolean claimsTables)
    {
        final MemberEntry entry = TestMembers.entry(name, self.address());
        final byte[] description = (claimsTables ? entry : entry.with(MemberEntry.TABLES, "none")).value();
        record = new byte[MemberRecordFlyweight.HEADER_LENGTH + description.length];
        MemberRecordFlyweight.put(
            new UnsafeBuffer(record), self.nodeId(), cluster.node(0).clock().microTime(), 0, 0, description);
        return this;
    }

    public MinimalPeer join(final SimulatedNode seed)
    {
        self.probe(seed.address());
        return this;
    }

    /** Returns the broadcasts that this node has received on topic 0. */
    public List<String> texts()
    {
        return texts;
    }

    /** Sets the function that receives the messages of table sync sessions, with the ID of their sender. */
    public void onSync(final BiConsumer<Long, DirectBuffer> handler)
    {
        syncHandler = handler;
    }

    public void sendTableDigest(final long nodeId, final long digest)
    {
        self.send(remotes.get(nodeId).address, self.packet(PacketFlyweight.PULL_SYNC).raw((byte)1)
            .range(digest, RangeFlyweight.TABLE_DIGEST, RangeFlyweight.TABLE_DIGEST));
    }

    public void sendTo(final long nodeId, final int topic, final byte[] payload)
    {
        final Remote remote = remotes.get(nodeId);
        self.send(remote.address,
            self.packet(PacketFlyweight.PUSH_MESSAGE).batchOnTopic(topic, nodeId, ++remote.sent, 1, payload));
    }

    private void onPacket(final int handle, final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        final DirectBuffer packet = new UnsafeBuffer(Arrays.copyOf(bytes, ClearProtection.endOfBody(bytes)));
        final long sender = PacketFlyweight.sender(packet, 0);
        final Remote remote = remotes.computeIfAbsent(sender, id -> greet(transport.describe(handle)));
        final byte type = PacketFlyweight.type(packet, 0);
        final int bodyLength = packet.capacity() - PacketFlyweight.BODY_OFFSET;
        if (type == PacketFlyweight.PUSH_MESSAGE && bodyLength == 0)
        {
            self.send(remote.address,
                self.packet(PacketFlyweight.PUSH_ACK).to(sender).ack(PacketFlyweight.packetNumber(packet, 0)));
        }
        else if (PacketFlyweight.hasBatches(type))
        {
            remote.received += bodyLength;
            onBatches(sender, remote, packet);
            acknowledge(sender, remote, packet);
        }
        else if (type == PacketFlyweight.PULL_SYNC)
        {
            onSync(sender, remote, packet);
        }
        else if (type == PacketFlyweight.PULL_REQUEST && record != null)
        {
            onRequest(sender, remote, packet);
        }
    }

    private Remote greet(final String address)
    {
        final Remote remote = new Remote();
        remote.address = address;
        self.probe(address);
        if (record != null)
        {
            self.send(address, recordIn(PacketFlyweight.PUSH_MESSAGE));
        }
        return remote;
    }

    private PacketBuilder recordIn(final byte type)
    {
        return self.packet(type).batchOnTopic(BatchFlyweight.MEMBER_TOPIC, self.nodeId(), 1, 1, record);
    }

    private void onBatches(final long sender, final Remote remote, final DirectBuffer packet)
    {
        int at = PacketFlyweight.firstBatch(packet, 0);
        while (at < packet.capacity())
        {
            final int batch = at;
            at += BatchFlyweight.HEADER_LENGTH;
            for (int i = 0; i < BatchFlyweight.count(packet, batch); i++)
            {
                final int length = BatchFlyweight.entryLength(packet, at);
                at += BatchFlyweight.ENTRY_HEADER_LENGTH;
                onMessage(
                    sender, remote, BatchFlyweight.firstSequence(packet, batch) + i,
                    BatchFlyweight.topic(packet, batch), new UnsafeBuffer(packet, at, length));
                at += length;
            }
        }
    }

    private void onMessage(
        final long sender, final Remote remote, final long sequence, final int topic, final DirectBuffer message)
    {
        if (sequence == remote.pointToPoint + 1)
        {
            remote.pointToPoint++;
            if (topic == BatchFlyweight.TABLE_SYNC_TOPIC)
            {
                syncHandler.accept(sender, message);
            }
        }
        else if (sequence == Math.max(0, remote.broadcast) + 1)
        {
            remote.broadcast = sequence;
            if (topic == 0)
            {
                final byte[] bytes = new byte[message.capacity()];
                message.getBytes(0, bytes);
                texts.add(new String(bytes, StandardCharsets.UTF_8));
            }
        }
    }

    private void onSync(final long sender, final Remote remote, final DirectBuffer packet)
    {
        for (int at = StatusFlyweight.firstStatus(packet, PacketFlyweight.BODY_OFFSET); at < packet.capacity();
            at += StatusFlyweight.LENGTH)
        {
            final long highest = StatusFlyweight.highest(packet, at);
            if (StatusFlyweight.origin(packet, at) == sender)
            {
                if (remote.broadcast < 0)
                {
                    remote.broadcast = StatusFlyweight.start(packet, at);
                }
                if (remote.broadcast >= 0 && remote.broadcast < highest)
                {
                    self.send(remote.address, self.packet(PacketFlyweight.PULL_REQUEST).to(sender)
                        .range(sender, remote.broadcast + 1, highest));
                }
            }
        }
        if ((PacketFlyweight.flags(packet, 0) & PacketFlyweight.ACK_NOW) != 0)
        {
            acknowledge(sender, remote, packet);
        }
    }

    private void onRequest(final long sender, final Remote remote, final DirectBuffer packet)
    {
        for (int at = PacketFlyweight.BODY_OFFSET + RangeFlyweight.TO_LENGTH; at < packet.capacity();
            at += RangeFlyweight.LENGTH)
        {
            final boolean isOwn = RangeFlyweight.origin(packet, at) == self.nodeId();
            final long first = isOwn ? RangeFlyweight.first(packet, at) : 0;
            if (first == 1)
            {
                self.send(remote.address, recordIn(PacketFlyweight.PULL_RESPONSE));
            }
            else if (first == RangeFlyweight.MEMBER_LOOKUP)
            {
                sendTo(sender, BatchFlyweight.MEMBER_TOPIC, record);
            }
        }
    }

    private void acknowledge(final long sender, final Remote remote, final DirectBuffer packet)
    {
        remote.largest = Math.max(remote.largest, PacketFlyweight.packetNumber(packet, 0));
        self.send(remote.address, self.packet(PacketFlyweight.PUSH_ACK).to(sender)
            .cumulativeAck(remote.largest, remote.received, WINDOW, remote.broadcast, remote.pointToPoint));
    }
}
