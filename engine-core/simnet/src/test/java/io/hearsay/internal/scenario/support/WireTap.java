package io.hearsay.internal.scenario.support;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.NetworkObserver;
import io.hearsay.internal.simnet.cluster.ClearProtection;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Captures and decodes every datagram sent in a {@link SimulatedCluster}, so that tests can make assertions about
 * traffic.
 */
public final class WireTap implements NetworkObserver
{
    private final List<Packet> packets = new ArrayList<>();

    /** The sequence range of a message batch, a stream status in a sync, or a range in a pull request. */
    public record Range(long origin, long first, long last, int hops)
    {
    }

    /** A decoded datagram with its send time and addresses. */
    public record Packet(long atNs, String from, String to, byte type, long sender, long number, List<Range> ranges)
    {
        public int messageCount()
        {
            return ranges.stream().mapToInt((range) -> (int)(range.last - range.first + 1)).sum();
        }

        public boolean containsOrigin(final long origin)
        {
            return ranges.stream().anyMatch((range) -> range.origin == origin);
        }
    }

    public static WireTap on(final SimulatedCluster cluster)
    {
        final WireTap tap = new WireTap();
        cluster.network().observer(tap);
        return tap;
    }

    @Override
    public void onEvent(
        final long nowNs, final NetworkEvent event, final String from, final String to, final byte[] packet)
    {
        if (event == NetworkEvent.SENT)
        {
            packets.add(parse(nowNs, from, to, packet));
        }
    }

    public List<Packet> packets()
    {
        return packets;
    }

    public List<Packet> ofType(final byte type)
    {
        return select((packet) -> packet.type == type);
    }

    /** Returns the captured pushes that carry messages. A push without messages is a probe. */
    public List<Packet> pushes()
    {
        return select((packet) -> packet.type == PacketFlyweight.PUSH_MESSAGE && !packet.ranges.isEmpty());
    }

    public List<Packet> probes()
    {
        return select((packet) -> packet.type == PacketFlyweight.PUSH_MESSAGE && packet.ranges.isEmpty());
    }

    public List<Packet> select(final Predicate<Packet> condition)
    {
        return packets.stream().filter(condition).toList();
    }

    public static byte type(final byte[] packet)
    {
        return packet[PacketFlyweight.TYPE_OFFSET];
    }

    public static boolean isProbe(final byte[] packet)
    {
        return type(packet) == PacketFlyweight.PUSH_MESSAGE &&
            ClearProtection.endOfBody(packet) == PacketFlyweight.BODY_OFFSET;
    }

    public static Packet parse(final long nowNs, final String from, final String to, final byte[] bytes)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        final byte type = PacketFlyweight.type(buffer, 0);
        final int end = ClearProtection.endOfBody(bytes);
        final List<Range> ranges = new ArrayList<>();
        int at = PacketFlyweight.firstBatch(buffer, 0);
        if (PacketFlyweight.hasBatches(type))
        {
            while (at < end)
            {
                final long first = BatchFlyweight.firstSequence(buffer, at);
                ranges.add(new Range(
                    BatchFlyweight.origin(buffer, at),
                    first,
                    first + BatchFlyweight.count(buffer, at) - 1,
                    BatchFlyweight.hops(buffer, at)));
                at = PacketValidator.endOfBatch(buffer, at, end);
            }
        }
        else if (type == PacketFlyweight.PULL_SYNC)
        {
            for (at = StatusFlyweight.firstStatus(buffer, at); at < end; at += StatusFlyweight.LENGTH)
            {
                ranges.add(new Range(
                    StatusFlyweight.origin(buffer, at),
                    StatusFlyweight.first(buffer, at),
                    StatusFlyweight.highest(buffer, at),
                    0));
            }
        }
        else if (type == PacketFlyweight.PULL_REQUEST)
        {
            for (at += RangeFlyweight.TO_LENGTH; at < end; at += RangeFlyweight.LENGTH)
            {
                ranges.add(new Range(
                    RangeFlyweight.origin(buffer, at),
                    RangeFlyweight.first(buffer, at),
                    RangeFlyweight.last(buffer, at),
                    0));
            }
        }

        return new Packet(
            nowNs,
            from,
            to,
            type,
            PacketFlyweight.sender(buffer, 0),
            PacketFlyweight.packetNumber(buffer, 0),
            ranges);
    }
}
