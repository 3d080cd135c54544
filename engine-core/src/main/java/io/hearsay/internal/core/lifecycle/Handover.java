package io.hearsay.internal.core.lifecycle;

import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.membership.MemberSync;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.HandoverState;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerProgress;
import io.hearsay.internal.core.pull.PullRequester;
import io.hearsay.internal.core.pull.SyncWriter;
import io.hearsay.internal.core.reliability.OutboundStreams;
import io.hearsay.internal.core.replication.TableSync;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.RangeFlyweight;

/**
 * Keeps a closing node available to the members that depend on it (PROTOCOL.md, "Handover"). The closing node queries
 * each member that may depend on it, until that member releases it or stops replying. A node with the last copy of the
 * tables also waits for a silent member, because a starting process often pauses and the loss would be permanent.
 * <p>
 * The member decides, because it is the only node that sees all of its sources. It releases a closing node in favor of
 * a source that is not closing. If all sources close concurrently, it therefore keeps the last one that queries it.
 */
public final class Handover
{
    private static final long MAX_SILENCE_NS = 1_000 * CycleClock.MS_NS;
    private static final long INTRODUCTION_NS = 1_000 * CycleClock.MS_NS;
    private static final long MIN_QUERY_INTERVAL_NS = 20 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final Conditions conditions;
    private final MessageStore store;
    private final PacketSender sender;
    private final OutboundStreams streams;
    private final List<Peer> livePeers;
    private final SyncWriter writer;
    private final PullRequester requester;
    private final TableSync tables;
    private final MemberSync members;
    private final long peerTimeoutNs;
    private final long probeIntervalNs;
    /** The index of the stream with which the statuses in the next query begin. */
    private int nextOrigin;
    private long lastUndeliveredId;

    public Handover(
        final Env env,
        final MessageStore store,
        final PacketSender sender,
        final OutboundStreams streams,
        final SyncWriter writer,
        final PullRequester requester,
        final TableSync tables,
        final MemberSync members)
    {
        clock = env.clock();
        conditions = env.conditions();
        this.store = store;
        this.sender = sender;
        this.streams = streams;
        livePeers = streams.broadcast().members();
        this.writer = writer;
        this.requester = requester;
        this.tables = tables;
        this.members = members;
        peerTimeoutNs = env.settings().get(EngineOption.PEER_TIMEOUT);
        probeIntervalNs = env.settings().get(EngineOption.PROBE_INTERVAL);
    }

    void begin()
    {
        tables.onClosing();
    }

    boolean leavesOnlyPartialTables()
    {
        return !sender.isNew() && tables.hasOnlyPartialSources();
    }

    boolean hasLastCopyOfMinority()
    {
        return tables.hasLastCopyOfMinority();
    }

    boolean needsCopyForWrites()
    {
        return tables.needsCopyForWrites();
    }

    /**
     * Sends the queries that are due, and returns a member for which this node must stay, or null.
     *
     * @param isFinal false while the clients still publish, so that members cannot be expected to have all broadcasts.
     */
    Peer serve(final boolean isFinal)
    {
        Peer awaited = null;
        for (int i = 0; i < livePeers.size(); i++)
        {
            final Peer peer = livePeers.get(i);
            final HandoverState state = peer.handover();
            final long intervalNs =
                Math.max(MIN_QUERY_INTERVAL_NS, Math.min(MAX_SILENCE_NS / 10, peer.path().rtt().timeoutNs()));
            if (state.role() == HandoverState.Role.UNINVOLVED && mayDepend(peer, isFinal))
            {
                // An idle member can have been silent for a second, so it gets the time to reply to three queries.
                // Queries may not reach an unverified member until it has repeated its probe.
                final long reachableNs = peer.lastSeenNs() + (peer.isVerified() ? 0 : probeIntervalNs);
                state.begin(Math.max(reachableNs, clock.nowNs() - MAX_SILENCE_NS + 3 * intervalNs));
            }
            if (isDependent(peer, isFinal))
            {
                if (!isSilent(peer) || tables.isLastCopy())
                {
                    awaited = peer;
                }
                if (clock.nowNs() - state.queryNs() >= intervalNs && sender.isReady(clock.nowNs()))
                {
                    query(peer);
                }
            }
        }
        return awaited;
    }

    /** A member that has released this node is not queried until it falls behind, so its other packets count too. */
    private boolean isSilent(final Peer peer)
    {
        final long seenNs = peer.handover().hasReleased() ? peer.lastSeenNs() : peer.handover().replyNs();
        return clock.nowNs() - clock.receiveDelayNs() - seenNs >= MAX_SILENCE_NS;
    }

    /** The members of an idle cluster meet none of these conditions, so closing it takes no further round trip. */
    private boolean mayDepend(final Peer peer, final boolean isFinal)
    {
        return peer.isNew() || isBehind(peer, isFinal) || tables.isServing(peer) ||
            clock.nowNs() - Math.max(peer.liveSinceNs(), peer.handover().requestNs()) < peerTimeoutNs;
    }

    /** Only the publisher retains messages for a member that is behind, so no other source can replace it. */
    private boolean isDependent(final Peer peer, final boolean isFinal)
    {
        final boolean isQueried = peer.handover().role() == HandoverState.Role.DEPENDENT;
        return peer.handover().isClosing() ? isQueried && peer.isNew() : isQueried || isBehind(peer, isFinal);
    }

    private boolean isBehind(final Peer peer, final boolean isFinal)
    {
        final PeerProgress progress = peer.broadcastProgress();
        return isFinal ?
            progress.acked() < streams.broadcast().origin().window.highest() || streams.retainsPointToPoint(peer) :
            !progress.isInSync();
    }

    /** A query also advertises everything that this node can supply, so that the reply takes it into account. */
    private void query(final Peer peer)
    {
        writer.begin();
        writer.addHandover(RangeFlyweight.CLOSING);
        writer.addDigests();
        writer.addLocalStreams(peer);
        final int limit = store.origins().indexLimit();
        for (int i = 0; i < limit && writer.hasCapacity(); i++)
        {
            nextOrigin = (nextOrigin + 1) % limit;
            final Origin origin = store.origins().at(nextOrigin);
            if (isOrphaned(origin))
            {
                writer.add(origin);
            }
        }
        writer.sendWithAckRequest(peer);
        peer.handover().onQuery(clock.nowNs());
    }

    /** Returns true for a broadcast stream that its publisher cannot supply. */
    private boolean isOrphaned(final Origin origin)
    {
        return origin != null && !origin.isPointToPoint() && origin != streams.broadcast().origin() &&
            !streams.isLive(origin.publisher());
    }

    /** Applies the flags of a peer's handover record. Returns true if the peer expects a {@link #reply}. */
    public boolean onRecord(final Peer peer, final long flags)
    {
        final boolean isReply = (flags & (RangeFlyweight.DEPEND | RangeFlyweight.RELEASE)) != 0;
        if (isReply)
        {
            peer.handover().onReply((flags & RangeFlyweight.RELEASE) != 0, clock.nowNs());
        }
        if ((flags & RangeFlyweight.UNDELIVERED) != 0 && peer.id() != lastUndeliveredId)
        {
            reportUndelivered(peer);
        }
        if ((flags & RangeFlyweight.CLOSING) == 0)
        {
            return false;
        }
        peer.handover().onClosing(clock.nowNs());
        return !isReply;
    }

    private void reportUndelivered(final Peer peer)
    {
        lastUndeliveredId = peer.id();
        if (peer.pointToPointProgress().acked() > 0 && !store.appendReport(
            RecordDescriptor.ALL_CLIENTS, peer.id(), 1, 1, DeliveryDescriptor.GAP_CAUSE_UNDELIVERABLE))
        {
            conditions.onError(new Warning(Warning.Code.CLOSED_UNDELIVERED, peer.id(),
                "One-way messages to " + sender.describe(peer.address()) + " may have been lost, because that member " +
                "closed before it had delivered them."));
        }
    }

    /** Replies to a query, after the digests and statuses in the same packet have been applied. */
    public void reply(final Peer peer)
    {
        if (sender.isReady(clock.nowNs()))
        {
            final int verdict = dependsOn(peer) ? RangeFlyweight.DEPEND : RangeFlyweight.RELEASE;
            if (verdict == RangeFlyweight.RELEASE)
            {
                peer.handover().onReleaseSent();
            }
            writer.begin();
            writer.addHandover(verdict | (tables.isClosing() ? RangeFlyweight.CLOSING : 0));
            writer.addDigests();
            writer.seal();
            writer.sendTo(peer.address());
        }
    }

    private boolean dependsOn(final Peer closing)
    {
        // A closing node needs its sources only on behalf of members that stay, so no two nodes wait for each other.
        if (tables.isClosing() && !(sender.isNew() &&
            livePeers.stream().anyMatch(peer -> !peer.handover().isClosing() && isDependent(peer, false))))
        {
            return false;
        }

        return needsMembers(closing) || tables.dependsOn(closing) || needsMessages(closing);
    }

    /** An advertised range can span messages that the closing node never had, so the repair must make progress. */
    private boolean needsMessages(final Peer closing)
    {
        return clock.nowNs() - closing.handover().unproductiveSinceNs() < MAX_SILENCE_NS &&
            IntStream.range(0, store.origins().indexLimit()).mapToObj(store.origins()::at)
                .anyMatch(origin -> isOrphaned(origin) && requester.isSuppliedBy(origin, closing));
    }

    /**
     * The closing node may be the only link to the members that it knows, so this node first learns and contacts them.
     * Some may have failed, so that time is limited unless this node has nothing else from which to start.
     */
    private boolean needsMembers(final Peer closing)
    {
        final boolean mayMissMembers = !members.isLatestDigestEqual() || members.mayHaveUnreachedMember();
        return mayMissMembers &&
            (clock.nowNs() - closing.handover().closingNs() < INTRODUCTION_NS || hasNoOtherSource());
    }

    private boolean hasNoOtherSource()
    {
        return sender.isNew() && !tables.hasStayingSource();
    }
}
