package io.hearsay.internal.core.receive;

import java.nio.ByteOrder;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.probe.PathMtuProber;
import io.hearsay.internal.core.pull.PullRequester;
import io.hearsay.internal.core.pull.PullResponder;
import io.hearsay.internal.core.replication.TableSync;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;

/**
 * Dispatches each validated packet to the handler for its packet type.
 */
public final class PacketDispatcher
{
    private final LocalNode localNode;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final Acceptor acceptor;
    private final AckCollector ackCollector;
    private final AckReceiver ackReceiver;
    private final SyncReceiver syncReceiver;
    private final PullRequester requester;
    private final PullResponder responder;
    private final TableSync tableSync;
    private final PathMtuProber pathMtuProber;

    public PacketDispatcher(
        final LocalNode localNode,
        final PeerTable peers,
        final EngineCounters counters,
        final Acceptor acceptor,
        final AckCollector ackCollector,
        final AckReceiver ackReceiver,
        final SyncReceiver syncReceiver,
        final PullRequester requester,
        final PullResponder responder,
        final TableSync tableSync,
        final PathMtuProber pathMtuProber)
    {
        this.localNode = localNode;
        this.peers = peers;
        this.counters = counters;
        this.acceptor = acceptor;
        this.ackCollector = ackCollector;
        this.ackReceiver = ackReceiver;
        this.syncReceiver = syncReceiver;
        this.requester = requester;
        this.responder = responder;
        this.tableSync = tableSync;
        this.pathMtuProber = pathMtuProber;
    }

    void onPacket(final Packet packet)
    {
        switch (packet.type)
        {
            case PacketFlyweight.PUSH_MESSAGE:
                onPush(packet);
                break;

            case PacketFlyweight.PUSH_ACK:
                ackReceiver.onAcks(packet.sender, packet.address, packet.buffer, packet.body, packet.bodyLength);
                break;

            case PacketFlyweight.PULL_SYNC:
                counters.increment(CounterDescriptor.SYNCS_RECEIVED);
                if (packet.peer != null)
                {
                    syncReceiver.onSync(packet.peer, packet.buffer, packet.body, packet.bodyLength);
                }
                break;

            case PacketFlyweight.PULL_REQUEST:
                onRequest(packet);
                break;

            default:
                counters.increment(CounterDescriptor.RESPONSES_RECEIVED);
                acceptor.accept(packet);
                // Ignore a forged response. The request then times out, and this node retries it with another peer.
                if (!packet.isForged)
                {
                    requester.onResponse(
                        packet.peer,
                        BatchFlyweight.origin(packet.buffer, packet.body),
                        packet.bodyLength,
                        packet.messageCount);
                }
                break;
        }
    }

    private void onPush(final Packet packet)
    {
        final int newCount = acceptor.accept(packet);
        if (packet.bodyLength == 0 && peers.shouldAckProbeAt(packet.peer, packet.address))
        {
            // Send the ACK to the address that the probe came from, even though this node has not recorded that address
            // for the sender. If two nodes restart or move at the same time, each has outdated address information
            // about the other. ACKs sent only to recorded addresses would then never arrive.
            ackCollector.ackImmediately(packet.sender, packet.address, packet.number, AckFlyweight.PROBE);
        }
        else if (packet.peer != null)
        {
            ackCollector.add(packet.peer, packet.number, packet.bodyLength == 0 ? AckFlyweight.PROBE : newCount);
        }
    }

    private void onRequest(final Packet packet)
    {
        counters.increment(CounterDescriptor.REQUESTS_RECEIVED);
        if (packet.buffer.getLong(packet.body, ByteOrder.BIG_ENDIAN) != localNode.id())
        {
            counters.increment(CounterDescriptor.REQUESTS_MISDIRECTED);
        }
        else if (packet.peer != null)
        {
            final int ranges = packet.body + RangeFlyweight.TO_LENGTH;
            final int length = packet.bodyLength - RangeFlyweight.TO_LENGTH;
            if (length > 0 && RangeFlyweight.isTable(packet.buffer, ranges))
            {
                tableSync.onRequest(packet.peer, packet.buffer, ranges, length);
                return;
            }

            pathMtuProber.onRequest(packet.peer, packet.buffer, ranges, length);
            responder.onRequest(packet.peer, packet.buffer, ranges, length);
        }
    }
}
