package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.OriginLifecycle;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.pull.PullRequester;
import io.hearsay.internal.core.pull.StartPositions;
import io.hearsay.internal.core.pull.SyncWriter;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.DirectBuffer;

/** Applies a peer's status of one stream: fixes the start position, and schedules the repair of missing messages. */
public final class StatusReceiver
{
    private final CycleClock clock;
    private final LocalNode localNode;
    private final OriginLifecycle lifecycle;
    private final StartPositions startPositions;
    private final PullRequester requester;
    private final StreamLeases leases;
    private final SyncReplier replier;

    public StatusReceiver(
        final CycleClock clock,
        final LocalNode localNode,
        final OriginLifecycle lifecycle,
        final StartPositions startPositions,
        final PullRequester requester,
        final StreamLeases leases,
        final SyncReplier replier)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.lifecycle = lifecycle;
        this.startPositions = startPositions;
        this.requester = requester;
        this.leases = leases;
        this.replier = replier;
    }

    /**
     * Returns false if the status is ignored.
     *
     * @param isMisdirected true if the packet is for another node, whose start position does not apply to this node.
     */
    boolean onStatus(final Peer peer, final DirectBuffer buffer, final int at, final boolean isMisdirected)
    {
        final long id = StatusFlyweight.origin(buffer, at);
        final long first = StatusFlyweight.first(buffer, at);
        final long highest = StatusFlyweight.highest(buffer, at);
        final boolean isPointToPoint = first > Origin.MAX_SEQUENCE;
        if (isPointToPoint ?
            id != localNode.id() || highest > Origin.MAX_POINT_TO_POINT_SEQUENCE : highest > Origin.MAX_SEQUENCE)
        {
            return false;
        }
        final Origin origin = isPointToPoint ?
            lifecycle.findOrAddPointToPoint(peer.id(), id, highest) : lifecycle.findOrAdd(id, highest);
        if (origin == null || origin.isPointToPoint() != isPointToPoint)
        {
            return false;
        }
        if (origin != localNode.origin())
        {
            final long latestNs = clock.nowNs() - StatusFlyweight.messageAgeNs(buffer, at);
            final long start =
                isMisdirected && peer.id() == id ? StatusFlyweight.NO_START : StatusFlyweight.start(buffer, at);
            final long ageNs = StatusFlyweight.streamAgeNs(buffer, at);
            final long createdNs = ageNs == StatusFlyweight.MAX_AGE_NS ? Origin.UNKNOWN_TIME : clock.nowNs() - ageNs;
            // A start at the position of a peer that trails another peer would include old messages.
            final boolean isTrailing = !origin.window.isStarted() && peer.id() != id && highest < origin.advertised();
            if (!isTrailing)
            {
                origin.onStatus(highest, createdNs, latestNs);
            }
            if (peer.id() == id)
            {
                leases.onStatus(peer);
            }
            if (!origin.window.isStarted())
            {
                startPositions.onStatus(origin, peer.id(), isTrailing ? origin.advertised() : highest, start);
            }
            if (!origin.window.isStarted() || !origin.window.isPlausible(highest))
            {
                return !origin.window.isStarted();
            }
            if (peer.id() == id)
            {
                startPositions.onPublisherStatus(origin, start);
            }
            if (isPointToPoint)
            {
                origin.sync.suppressGapUpTo(start);
            }
            // A peer at the same position is missing the same message, although its range may span that message.
            final boolean hasSameHole =
                peer.id() != origin.publisher() && start == origin.window.contiguous() && start < highest;
            requester.onStatus(origin, peer, hasSameHole ? highest + 1 : first, highest);
        }
        if (!isPointToPoint && peer.id() != id && SyncWriter.highest(origin) > highest)
        {
            replier.add(origin);
        }
        return true;
    }
}
