package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Formulas;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.origin.Hole;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.origin.ReceiveWindow;
import io.hearsay.internal.core.origin.RetainedIndex;
import io.hearsay.internal.core.origin.RetainedRanges;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import org.agrona.concurrent.UnsafeBuffer;

/** Adds origins, declares their lost messages, and forgets them. Checks a few in rotation each millisecond. */
public final class OriginLifecycle
{
    private static final int ORIGINS_PER_LOOK = 64;

    /** Messages that may have been under way before the first one that arrives. */
    private static final long MIN_HISTORY = 64;

    /** Messages that an origin may have under way when the first of them arrives. */
    private static final int MAX_UNDER_WAY = 1 << 18;

    /** Idle syncs until most peers had the chance to name what they hold. */
    private static final int HEARSAY_INTERVALS = 5;

    /** Idle syncs until a joining node was told of nearly every origin. */
    private static final int JOIN_INTERVALS = 300;

    private static final long LOOK_INTERVAL_NS = CycleClock.MS_NS;
    private static final long NO_POSITION = -1;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final Topology topology;
    private final RttStats rtt;
    private final MessageStore store;
    private final MessageLog log;
    private final RetainedIndex retainedIndex;
    private final RetainedRanges retainedRanges;
    private final OriginTable origins;
    private final PeerTable peers;
    private final OriginAuthenticator authenticator;
    private final EngineCounters counters;
    private final AdvertisedRanges claims;
    private final PullRequester requester;
    private final long idleSyncsNs;
    private final long joinHistory;
    private final long joinNs;
    private final long gapTimeoutNs;
    private final long ackTimeoutNs;
    private final long originLingerNs;
    private final long gapStepNs;
    private OriginHandler originHandler;
    private int next;
    private long lookedNs;
    private long lastGapPosition = NO_POSITION;
    private boolean hasMetAnybody;
    private long joinedNs = Long.MAX_VALUE;

    public OriginLifecycle(
        final CycleClock clock,
        final LocalNode localNode,
        final Topology topology,
        final RttStats rtt,
        final MessageStore store,
        final PeerTable peers,
        final OriginAuthenticator authenticator,
        final Settings settings,
        final EngineCounters counters,
        final AdvertisedRanges claims,
        final PullRequester requester)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.topology = topology;
        this.rtt = rtt;
        this.store = store;
        this.log = store.log();
        this.retainedIndex = store.index();
        this.retainedRanges = store.ranges();
        this.origins = store.origins();
        this.peers = peers;
        this.authenticator = authenticator;
        this.counters = counters;
        this.claims = claims;
        this.requester = requester;
        idleSyncsNs = HEARSAY_INTERVALS * settings.get(EngineOption.SYNC_INTERVAL);
        joinHistory = settings.get(EngineOption.JOIN_HISTORY);
        joinNs = JOIN_INTERVALS * settings.get(EngineOption.SYNC_INTERVAL);
        gapTimeoutNs = settings.get(EngineOption.GAP_TIMEOUT);
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
        originLingerNs = settings.get(EngineOption.ORIGIN_LINGER);
        hasMetAnybody = store.journal() == null; // else the clocks of restored holes start with the first peer
        gapStepNs = Formulas.gapStepNs(settings.get(EngineOption.GAP_TIMEOUT));
    }

    public void originHandler(final OriginHandler handler)
    {
        originHandler = handler;
    }

    /** Resets the delivery positions of the origin slot that this node's new ID has taken. */
    public void onRenewal()
    {
        originHandler.onForgotten(localNode.origin().index());
    }

    /** A restarted node does not join: unknown origins may have published since, so it takes all of their messages. */
    public void onRestored()
    {
        joinedNs = 0;
    }

    /**
     * Find or add the origin of messages that arrived. Everything before them is missing.
     *
     * @return null if the messages are older than the origin's tombstone, or there is no room for another origin.
     */
    public Origin findOrAdd(final long id, final long first, final long last)
    {
        final Origin known = origins.find(id);
        if (known != null || !canAdd(id, last))
        {
            return known;
        }

        final Origin origin = add(id);
        if (origin.window.base() == 0)
        {
            begin(origin, first, first - 1, Math.max(joinHistory, MIN_HISTORY), false);
        }
        return origin;
    }

    /** Like {@link #findOrAdd}, for messages that a peer names. They exist, so their loss is a gap. */
    public Origin findOrAddNamed(final long id, final long first, final long last)
    {
        Origin origin = origins.find(id);
        if (origin == null && canAdd(id, last))
        {
            origin = add(id);
            if (origin.window.base() == 0)
            {
                begin(origin, first, last, joinHistory, true);
            }
        }
        else if (origin != null && isDoubtful(origin, last))
        {
            beginAnew(origin, first, last, joinHistory, true);
        }
        if (origin != null)
        {
            origin.window.owe(first);
        }
        return origin;
    }

    /**
     * Find or add the stream of messages from one node to another, one of which is this node, or both.
     *
     * @return null if the messages are older than its tombstone, or there is no room for another origin.
     */
    public Origin findOrAddPointToPoint(final long from, final long to, final long last)
    {
        final Origin known = origins.findPointToPoint(from, to);
        if (known != null || !canAdd(OriginTable.pointToPointId(from, to), last))
        {
            return known;
        }

        final Origin stream = origins.addDirected(from, to, to != localNode.id(), clock.nowNs());
        originHandler.onForgotten(stream.index()); // the one that had this index before
        return stream;
    }

    /** Whether the window rests on a claim far above all others that was not kept. */
    private boolean isDoubtful(final Origin origin, final long last)
    {
        return last <= origin.window.base() && origin.window.isAdvertisedOnly() && joinHistory > 0 &&
            !claims.isAnyAsked(origin);
    }

    /**
     * A message was pushed from below the base. It replaces a base that rests on claims alone. If its origin sent it,
     * it was published since this node started, and the base goes down to it.
     */
    public void onPushedBelow(final Origin origin, final long first, final boolean isFromOrigin)
    {
        final long base = origin.window.base();
        if (origin.window.isAdvertisedOnly())
        {
            beginAnew(origin, first, first - 1, Math.max(joinHistory, MIN_HISTORY), false);
        }
        else if (isFromOrigin && origin.window.beginEarlier(first, MAX_UNDER_WAY, clock.nowNs()))
        {
            counters.add(CounterDescriptor.HISTORY_SKIPPED, origin.window.base() - base); // it was counted
            originHandler.onBeginningMoved(origin);
        }
    }

    /**
     * A run with a proof begins at or below the base. If it is new, that lies in its midst, and goes down to its
     * beginning: otherwise nobody could get the run from this node.
     */
    public void onRunAcrossBase(final Origin origin, final long first, final long last)
    {
        final long base = origin.window.base();
        if (last > base && origin.window.nextMissing(base + 1) == base + 1 && origins.holes().freeCount() > 0)
        {
            origin.window.addHistory(first - 1, clock.nowNs());
            counters.add(CounterDescriptor.HISTORY_SKIPPED, first - 1 - base); // it was counted
        }
    }

    /**
     * Messages were published before this node became a member, so their proof says nothing to it. While it joins, they
     * are history, and so is what precedes them.
     */
    public void onTooOld(final Origin origin, final long first, final long last, final boolean isFromOrigin)
    {
        final ReceiveWindow window = origin.window;
        final boolean isNext = first <= window.base() + 1 && last > window.base();
        if (!isJoining() || !isNext && last > window.highest())
        {
            return;
        }

        window.missingUpTo(last, clock.nowNs(), gapStepNs);
        final Hole hole = window.firstHole();
        if (hole != null && hole.first() == window.base() + 1 && hole.last() >= first && hole.first() <= last)
        {
            counters.add(CounterDescriptor.HISTORY_SKIPPED, origin.skipHistory(last));
            if (isFromOrigin)
            {
                window.confirmBase(); // otherwise an old member entry would be requested again after every sync
            }
            originHandler.onBeginningMoved(origin);
        }
    }

    private boolean isJoining()
    {
        return clock.nowNs() - joinedNs < 0;
    }

    private boolean canAdd(final long id, final long last)
    {
        return last > origins.tombstone(id) && store.makeOriginRoom();
    }

    private Origin add(final long id)
    {
        final Origin origin = origins.add(id, 0, clock.nowNs());
        originHandler.onForgotten(origin.index()); // the one that had this index before
        return origin;
    }

    private void beginAnew(
        final Origin origin, final long first, final long known, final long history, final boolean isNamed)
    {
        counters.add(CounterDescriptor.HISTORY_SKIPPED, -origin.window.base()); // it was counted
        originHandler.onForgotten(origin.index());
        begin(origin, first, known, history, isNamed);
    }

    /**
     * Begin a window with the origin's first message. While this node joins, it begins later, and what is missing
     * before the first known message is history.
     *
     * @param first   lowest sequence that was named or arrived.
     * @param known   how far the origin is.
     * @param history most messages before that.
     */
    private void begin(
        final Origin origin, final long first, final long known, final long history, final boolean isNamed)
    {
        final boolean isJoining = isJoining();
        final long base = isJoining ? Math.max(0, known - history) : 0;
        origin.begin(base, isJoining ? first : 1, known, isNamed, clock.nowNs());
        counters.add(CounterDescriptor.HISTORY_SKIPPED, base);
    }

    public int onCycle()
    {
        if (clock.nowNs() - lookedNs < LOOK_INTERVAL_NS)
        {
            return 0;
        }

        lookedNs = clock.nowNs();
        if (joinedNs == Long.MAX_VALUE && peers.provenCount() > 0)
        {
            joinedNs = clock.nowNs() + joinNs;
        }
        if (!hasMetAnybody && !meetAnybody())
        {
            return 0;
        }

        int work = 0;
        final int limit = origins.indexLimit();
        for (int i = 0; i < Math.min(limit, ORIGINS_PER_LOOK); i++)
        {
            next = next + 1 < limit ? next + 1 : 0;
            final Origin origin = origins.at(next);
            if (origin != null)
            {
                claims.purge(origin);
                askOrigin(origin);
                work += declareGaps(origin);
                if (clock.nowNs() - origin.lastSeenNs() > originLingerNs && store.isForgettable(origin) &&
                    !retainedRanges.isStored(origin))
                {
                    store.forget(origin);
                    work++;
                }
            }
        }

        return work;
    }

    /**
     * If the first messages are missing and no peer claims them within a millisecond, ask the origin itself. Of a
     * directed stream nobody else has any.
     */
    private void askOrigin(final Origin origin)
    {
        final Hole hole = origin.window.firstHole();
        if (hole != null && (hole.first() == origin.window.base() + 1 || origin.isPointToPoint()) &&
            !hole.isDeniedByOrigin() &&
            origin.advertisedRanges.next() == null && clock.nowNs() - hole.sinceNs() >= LOOK_INTERVAL_NS)
        {
            askOrigin(origin, hole.first(), origin.isPointToPoint() ? origin.window.highest() : hole.last());
        }
    }

    private void askOrigin(final Origin origin, final long first, final long last)
    {
        final Peer peer = peers.find(origin.publisher());
        if (peer != null && peers.isLive(peer))
        {
            claims.add(origin, peer.address(), first, last);
            requester.onClaim(origin);
        }
    }

    /** Messages were refused for want of room. Nobody but its publisher would name those of a directed stream again. */
    public void onRefused(final Origin origin, final long first, final long last)
    {
        if (origin.isPointToPoint())
        {
            askOrigin(origin, first, last);
        }
    }

    private int declareGaps(final Origin origin)
    {
        int declared = 0;
        Hole hole = origin.window.firstHole();
        while (hole != null)
        {
            final Hole following = hole.next();
            if (isLost(origin, hole))
            {
                if (authenticator != null && origin.window.isClaimedOnly(hole))
                {
                    // any member could claim them in the origin's name, and the genuine ones may follow
                    origin.window.retract(hole);
                    return declared;
                }
                if (!declare(origin, hole))
                {
                    return declared;
                }
                declared++;
            }
            hole = following;
        }

        return declared;
    }

    private boolean isLost(final Origin origin, final Hole hole)
    {
        final long missingNs = clock.nowNs() - hole.sinceNs();
        if (missingNs >= gapTimeoutNs)
        {
            return !isComing(origin, hole);
        }

        if (origin.isPointToPoint())
        {
            final Peer publisher = peers.find(origin.publisher());
            final boolean isNowhere = hole.isDeniedByOrigin() || publisher == null || publisher.hasDeparted();
            return isNowhere && !claims.isClaimed(origin, hole.first(), hole.last());
        }

        final int needed = Math.max(1, Math.min(peers.candidateCount(), topology.rounds()));
        final int denied = Long.bitCount(hole.deniedBy());
        if (denied < needed || claims.isClaimed(origin, hole.first(), hole.last()))
        {
            return false;
        }

        // in a direct cluster a live origin holds what not all peers have, so its own denial decides; in a larger one
        // it lets go what many have and others still pull
        final boolean isOriginLive = peers.isCandidate(peers.addressOf(origin.publisher()));
        if (isOriginLive && topology.isFullMesh())
        {
            return hole.isDeniedByOrigin();
        }

        return missingNs >=
            Formulas.hearsayNs(topology.rounds(), rtt.syncIntervalNs(), ackTimeoutNs) + idleSyncsNs;
    }

    /** Whether a hole is available and others of its origin go first. */
    private boolean isComing(final Origin origin, final Hole hole)
    {
        return clock.nowNs() - origin.window.filledNs() < gapTimeoutNs &&
            claims.isAvailable(origin, hole.first());
    }

    /** The clocks of restored holes start when there is a peer to ask. */
    private boolean meetAnybody()
    {
        hasMetAnybody = peers.provenCount() > 0;
        for (int i = 0; hasMetAnybody && i < origins.indexLimit(); i++)
        {
            final Origin origin = origins.at(i);
            if (origin != null)
            {
                origin.window.restartHoles(clock.nowNs());
            }
        }

        return hasMetAnybody;
    }

    /**
     * Declare a hole lost. History is only counted, everything else is reported as a gap. Without any denial it may
     * have been published meanwhile and is no history.
     *
     * @return false if the log has no room for the gap.
     */
    private boolean declare(final Origin origin, final Hole hole)
    {
        if (hole == origin.window.firstHole() && origin.window.isHistoryOpen() &&
            (hole.deniedBy() != 0 || hole.isDeniedByOrigin()))
        {
            counters.add(CounterDescriptor.HISTORY_SKIPPED, origin.dropHistory());
            originHandler.onBeginningMoved(origin);
            return true; // the rest of the hole is not history and is checked next time
        }

        if (!mergeWithLastGap(origin, hole))
        {
            final int length = RecordDescriptor.BODY_OFFSET + DeliveryDescriptor.GAP_LENGTH;
            final int offset = store.claim(length, 1);
            if (offset == MessageLog.FULL)
            {
                return false;
            }

            DeliveryDescriptor.putGap(
                log.buffer(),
                offset + RecordDescriptor.BODY_OFFSET,
                origin.publisher(),
                hole.first(),
                hole.last(),
                DeliveryDescriptor.GAP_CAUSE_LOST);
            lastGapPosition = log.append(offset, length, RecordDescriptor.GAP, 0, origin.index(), Origin.NONE);
            retainedIndex.putGap(origin.index(), hole.first(), offset);
            origin.onGapAppended();
        }

        counters.add(CounterDescriptor.GAPS_DECLARED, hole.last() - hole.first() + 1);
        origin.close(hole);
        return true;
    }

    private boolean mergeWithLastGap(final Origin origin, final Hole hole)
    {
        if (lastGapPosition < log.tail() || log.isPassed(lastGapPosition) ||
            log.next(lastGapPosition) != log.head())
        {
            return false;
        }

        final UnsafeBuffer logBuffer = log.buffer();
        final int offset = log.offset(lastGapPosition);
        final int at = offset + RecordDescriptor.BODY_OFFSET + DeliveryDescriptor.GAP_LAST_OFFSET;
        if (RecordDescriptor.originIndex(logBuffer, offset) != origin.index() ||
            logBuffer.getLong(at) + 1 != hole.first())
        {
            return false;
        }

        logBuffer.putLong(at, hole.last());
        return true;
    }
}
