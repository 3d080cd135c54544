package io.hearsay.internal.core.receive;

import java.nio.ByteOrder;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.membership.MemberSync;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.pull.PullResponder;
import io.hearsay.internal.core.wire.RangeFlyweight;

/** Processes PullRequest packets, which request either messages or member records. */
public final class RequestReceiver
{
    private final EngineCounters counters;
    private final LocalNode localNode;
    private final PullResponder responder;
    private final MemberSync memberSync;
    private final CycleClock clock;

    public RequestReceiver(
        final EngineCounters counters,
        final LocalNode localNode,
        final PullResponder responder,
        final MemberSync memberSync,
        final CycleClock clock)
    {
        this.counters = counters;
        this.localNode = localNode;
        this.responder = responder;
        this.memberSync = memberSync;
        this.clock = clock;
    }

    void onRequest(final Packet packet)
    {
        final int ranges = packet.body + RangeFlyweight.TO_LENGTH;
        final int length = packet.bodyLength - RangeFlyweight.TO_LENGTH;
        if (packet.peer != null)
        {
            packet.peer.handover().onRequest(clock.nowNs());
        }
        if (packet.buffer.getLong(packet.body, ByteOrder.BIG_ENDIAN) != localNode.id())
        {
            counters.increment(CounterDescriptor.REJECTED_MISDIRECTED);
        }
        else if (packet.peer != null && length > 0 && RangeFlyweight.isMembers(packet.buffer, ranges))
        {
            memberSync.onRequest(packet.peer, packet.buffer, ranges, length);
        }
        else if (packet.peer != null)
        {
            responder.onRequest(packet.peer, packet.buffer, ranges, length);
        }
    }
}
