package io.hearsay.internal.core.push;

import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.SendWindow;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.pull.HotOrigins;
import io.hearsay.internal.core.reliability.OutboundStream;
import io.hearsay.internal.core.reliability.OutboundStreams;
import io.hearsay.internal.core.reliability.SlowMemberMonitor;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Pushes the new messages of the streams that this node publishes. Each message is pushed once; a member that misses it
 * pulls it.
 * <p>
 * In a full mesh, a packet goes to all reachable members, so the member with the smallest window sets the pace. In a
 * larger cluster, a packet goes to random peers that relay it, and the publisher stays within a fixed distance of the
 * slowest responsive member.
 */
public final class Pusher
{
    /** Determines how a member affects pushes, like the state of {@code tracker.Progress} in etcd's Raft library. */
    private enum MemberState
    {
        /** The member receives every push, so the stream waits for its windows. */
        REPLICATING,

        /**
         * The member is too far behind to store all pushes, and pulls the others. The stream may leave it out while
         * the member advances twice as fast as the stream.
         */
        CATCHING_UP,

        /** The member's path does not seem to carry pushes. It is sent a push if possible, but is not waited for. */
        PROBING,

        /** The member is not responding, and is sent no pushes. */
        SUSPENDED
    }

    private static final int MAX_PACKETS_PER_CYCLE = 32;
    private static final long CATCH_UP_AFTER_NS = 100 * CycleClock.MS_NS;

    /** The number of bytes by which a publisher may be ahead of the members if its messages are relayed. */
    private static final long RELAY_WINDOW = 128 * 1024;

    private final CycleClock clock;
    private final Topology topology;
    private final MessageStore store;
    private final OutboundStreams streams;
    private final PushWriter writer;
    private final HotOrigins hotOrigins;
    private final SlowMemberMonitor monitor;
    private int first;

    public Pusher(
        final CycleClock clock,
        final Topology topology,
        final MessageStore store,
        final OutboundStreams streams,
        final PushWriter writer,
        final HotOrigins hotOrigins,
        final SlowMemberMonitor monitor)
    {
        this.clock = clock;
        this.topology = topology;
        this.store = store;
        this.streams = streams;
        this.writer = writer;
        this.hotOrigins = hotOrigins;
        this.monitor = monitor;
    }

    public int onCycle()
    {
        int packets = 0;
        first = first + 1 < streams.size() ? first + 1 : 0;
        for (int i = 0; i < streams.size(); i++)
        {
            final OutboundStream stream = streams.get((first + i) % streams.size());
            while (packets < MAX_PACKETS_PER_CYCLE && stream.origin().sendWindow().unsentLength() > 0 &&
                writer.begin() && selectTargets(stream))
            {
                push(stream.origin());
                packets++;
            }
        }
        if (packets > 0)
        {
            streams.onSent();
        }
        return packets;
    }

    /** Returns the time at which unsent messages are tried again, unless an ACK arrives first. */
    public long deadlineNs()
    {
        long deadlineNs = CycleClock.NEVER;
        for (int i = 0; i < streams.size(); i++)
        {
            final OutboundStream stream = streams.get(i);
            if (stream.origin().sendWindow().unsentLength() > 0)
            {
                deadlineNs = Math.min(deadlineNs, clock.retryNs());
                for (int j = 0; j < stream.members().size(); j++)
                {
                    deadlineNs = stream.members().get(j).path().pacedUntilNs(deadlineNs, clock.nowNs());
                }
            }
        }
        return deadlineNs;
    }

    /** Selects the recipients of the next packet, which may be none. Returns false if the stream has to wait. */
    private boolean selectTargets(final OutboundStream stream)
    {
        if (!stream.origin().isPointToPoint())
        {
            if (topology.eagerHops() == 0)
            {
                return true;
            }
            if (!topology.isFullMesh())
            {
                return selectRelays(stream);
            }
        }
        final long sent = stream.origin().sendWindow().sent();
        for (int i = 0; i < stream.members().size(); i++)
        {
            final Peer member = stream.members().get(i);
            final MemberState state = stateOf(member);
            stream.progressOf(member).onPush(state == MemberState.CATCHING_UP, sent);
            if (state != MemberState.SUSPENDED && member.path().canPush(clock.nowNs()))
            {
                writer.addTarget(member);
            }
            else if (state == MemberState.REPLICATING ||
                state == MemberState.CATCHING_UP && !stream.progressOf(member).isGaining(sent))
            {
                monitor.onLimited(member, member.path().pushWindow() == 0);
                return false;
            }
        }
        return true;
    }

    private MemberState stateOf(final Peer member)
    {
        if (!writer.isReachable(member))
        {
            return MemberState.SUSPENDED;
        }
        if (member.isLosingPushes())
        {
            return MemberState.PROBING;
        }
        return member.path().isReorderLimited(CATCH_UP_AFTER_NS, clock.nowNs()) ?
            MemberState.CATCHING_UP : MemberState.REPLICATING;
    }

    private boolean selectRelays(final OutboundStream stream)
    {
        final SendWindow window = stream.origin().sendWindow();
        final long meanLength = window.retainedFootprint() / (stream.origin().window.highest() - window.released());
        if ((window.sent() - stream.responsiveWatermark()) * meanLength >= RELAY_WINDOW)
        {
            if (stream.slowest() != null)
            {
                monitor.onLimited(stream.slowest(), stream.slowest().path().pushWindow() == 0);
            }
            return false;
        }
        writer.addRandomTargets(PacketTransport.NULL_ADDRESS, PacketTransport.NULL_ADDRESS);
        return true;
    }

    private void push(final Origin origin)
    {
        final SendWindow window = origin.sendWindow();
        long sent = window.sent();
        int added = 1;
        while (added > 0 && sent < origin.window.highest())
        {
            final int record = store.index().get(origin.index(), sent + 1);
            added = writer.add(record, (int)(sent + 1 - RecordDescriptor.first(store.log().buffer(), record)));
            sent += added;
        }
        window.onSent(sent, writer.entriesLength());
        writer.send(origin);
        if (!writer.hasTargets())
        {
            hotOrigins.onNewMessages(origin.index(), PacketTransport.NULL_ADDRESS);
        }
    }
}
