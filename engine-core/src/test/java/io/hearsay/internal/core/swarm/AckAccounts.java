package io.hearsay.internal.core.swarm;

import java.nio.ByteOrder;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.sim.ClearProtection;
import io.hearsay.internal.core.sim.NetworkEvent;
import io.hearsay.internal.core.sim.NetworkObserver;
import io.hearsay.internal.core.sim.SimulatedCluster;
import io.hearsay.internal.core.sim.SimulatedNode;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.core.wire.RunFlyweight;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Compares acknowledgements with what the nodes did: no node says that more messages were new than it accepted from
 * pushes, and none acknowledges a push without <em>no room</em> while it lacks any of its messages.
 */
final class AckAccounts implements NetworkObserver
{
    private final SimulatedCluster cluster;
    private final Long2LongCounterMap newCounts = new Long2LongCounterMap(0);
    /** Pushes by the sum of sender and packet number. */
    private final Long2ObjectHashMap<byte[]> pushes = new Long2ObjectHashMap<>();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer push = new UnsafeBuffer(0, 0);
    private String falseAck;

    /**
     * @param cluster whose network it watches from the beginning.
     */
    AckAccounts(final SimulatedCluster cluster)
    {
        this.cluster = cluster;
    }

    @Override
    public void onEvent(
        final long nowNs, final NetworkEvent event, final String from, final String to, final byte[] packet)
    {
        if (event == NetworkEvent.SENT && packet.length > PacketFlyweight.BODY_OFFSET + ClearProtection.CHECKSUM_LENGTH)
        {
            view.wrap(packet);
            final byte type = PacketFlyweight.type(view, 0);
            if (type == PacketFlyweight.PUSH_MESSAGE)
            {
                pushes.put(PacketFlyweight.sender(view, 0) + PacketFlyweight.packetNumber(view, 0), packet);
            }
            else if (type == PacketFlyweight.PUSH_ACK && ClearProtection.isIntact(packet))
            {
                onAcks(PacketFlyweight.sender(view, 0), ClearProtection.endOfBody(packet));
            }
        }
    }

    /**
     * Compare with the nodes' counters.
     *
     * @throws AssertionError if a node said more than it did.
     */
    void check()
    {
        if (falseAck != null)
        {
            throw cluster.failure(falseAck, null);
        }
        for (final SimulatedNode node : cluster.nodes())
        {
            final long said = newCounts.get(node.nodeId());
            final long done = node.messages(CounterDescriptor.MESSAGES_BY_PUSH);
            if (said > done)
            {
                throw cluster.failure(
                    node.address() + " said of " + said + " messages that they are new, but " + done + " were", null);
            }
        }
    }

    private void onAcks(final long sender, final int end)
    {
        final long to = view.getLong(PacketFlyweight.BODY_OFFSET, ByteOrder.BIG_ENDIAN);
        for (int at = PacketFlyweight.BODY_OFFSET + AckFlyweight.TO_LENGTH; at < end; at += AckFlyweight.LENGTH)
        {
            final int newCount = AckFlyweight.newCount(view, at);
            if (newCount < AckFlyweight.PROBE)
            {
                newCounts.getAndAdd(sender, newCount);
                final byte[] packet = pushes.get(to + AckFlyweight.packetNumber(view, at));
                if (packet != null && ClearProtection.isIntact(packet))
                {
                    cluster.nodes().stream().filter((node) -> node.isRunning() && node.nodeId() == sender)
                        .forEach((node) -> requireNoneLacking(node, packet));
                }
            }
        }
    }

    private void requireNoneLacking(final SimulatedNode node, final byte[] packet)
    {
        push.wrap(packet);
        final NodeState state = node.agent().state();
        final int end = ClearProtection.endOfBody(packet);
        for (int at = PacketFlyweight.BODY_OFFSET; at < end; at = PacketValidator.endOfRun(push, at, end))
        {
            final long first = RunFlyweight.firstSequence(push, at);
            final long last = first + RunFlyweight.count(push, at) - 1;
            final Origin origin = RunFlyweight.isDirected(push, at) ?
                state.origins.findDirected(PacketFlyweight.sender(push, 0), state.nodeId) :
                state.origins.find(RunFlyweight.origin(push, at));
            if (origin != null && origin != state.own && origin.window.nextLacking(first) <= last)
            {
                falseAck = node.address() + " acknowledged " + Long.toHexString(origin.id()) + "/" + first + "-" +
                    last + ", but lacks " + origin.window.nextLacking(first);
            }
        }
    }
}
