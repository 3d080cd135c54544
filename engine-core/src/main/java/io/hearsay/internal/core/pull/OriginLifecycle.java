package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Formulas;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.origin.Hole;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.origin.ReceiveWindow;
import io.hearsay.internal.core.origin.RetainedRanges;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

/**
 * Creates origins, runs loss detection on their holes, and evicts idle origins. A few origins are checked each
 * millisecond in round-robin order.
 */
public final class OriginLifecycle
{
    private static final int ORIGINS_PER_SCAN = 64;

    /**
     * Minimum number of earlier messages that a new window covers, because the first messages may arrive out of order.
     */
    private static final long MIN_HISTORY = 64;

    /** Upper bound on the number of messages that a publisher can have in flight when its first message arrives. */
    private static final int MAX_IN_FLIGHT = 1 << 18;

    /** Length of the join phase in periodic sync intervals, enough for a new node to discover almost every origin. */
    private static final int JOIN_INTERVALS = 300;

    private static final long SCAN_INTERVAL_NS = CycleClock.MS_NS;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final MessageStore store;
    private final RetainedRanges retainedRanges;
    private final OriginTable origins;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final AdvertisedRanges advertisedRanges;
    private final PullRequester requester;
    private final LossDetector lossDetector;
    private final long joinHistory;
    private final long joinNs;
    private final long originLingerNs;
    private final long gapStepNs;
    private OriginHandler originHandler;
    private int next;
    private long checkedNs;
    private boolean hasSeenPeer;
    private long joinedNs = Long.MAX_VALUE;

    public OriginLifecycle(
        final CycleClock clock,
        final LocalNode localNode,
        final MessageStore store,
        final PeerTable peers,
        final Settings settings,
        final EngineCounters counters,
        final AdvertisedRanges advertisedRanges,
        final PullRequester requester,
        final LossDetector lossDetector)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.store = store;
        this.retainedRanges = store.ranges();
        this.origins = store.origins();
        this.peers = peers;
        this.counters = counters;
        this.advertisedRanges = advertisedRanges;
        this.requester = requester;
        this.lossDetector = lossDetector;
        joinHistory = settings.get(EngineOption.JOIN_HISTORY);
        joinNs = JOIN_INTERVALS * settings.get(EngineOption.SYNC_INTERVAL);
        originLingerNs = settings.get(EngineOption.ORIGIN_LINGER);
        hasSeenPeer = store.journal() == null; // With a journal, loss detection waits for first contact with a peer.
        gapStepNs = Formulas.gapStepNs(settings.get(EngineOption.GAP_TIMEOUT));
    }

    public void originHandler(final OriginHandler handler)
    {
        originHandler = handler;
    }

    /** Resets the delivery positions of the origin slot that this node's new ID has taken. */
    public void onRenewal()
    {
        originHandler.onReset(localNode.origin().index());
    }

    /**
     * Skips the join phase after a restore from the journal. Unknown origins may have started during the downtime, so
     * all of their messages are required.
     */
    public void onRestored()
    {
        joinedNs = 0;
    }

    /**
     * Returns the origin of received messages, creating it if necessary.
     *
     * @return null if the origin's tombstone marks the messages as duplicates or the origin table is full.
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

    /**
     * Returns the origin of a range that a peer advertised, like {@link #findOrAdd}. The advertised messages become
     * required, so their loss is reported as a gap.
     */
    public Origin findOrAddAdvertised(final long id, final long first, final long last)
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
        else if (origin != null && isBaseImplausible(origin, last))
        {
            resetWindow(origin, first, last, joinHistory, true);
        }
        if (origin != null)
        {
            origin.window.requireFrom(first);
        }
        return origin;
    }

    /**
     * Returns a point-to-point stream from or to this node, creating it if necessary.
     *
     * @return null if the stream's tombstone marks the messages as duplicates or the origin table is full.
     */
    public Origin findOrAddPointToPoint(final long from, final long to, final long last)
    {
        final Origin known = origins.findPointToPoint(from, to);
        if (known != null || !canAdd(OriginTable.pointToPointId(from, to), last))
        {
            return known;
        }

        final Origin stream = origins.addPointToPoint(from, to, to != localNode.id(), clock.nowNs());
        // Discard the delivery state of the origin that previously had this index.
        originHandler.onReset(stream.index());
        return stream;
    }

    /**
     * Returns true if the window base is probably too high: it came from an advertisement whose messages never arrived,
     * and a peer now advertises only lower sequences.
     */
    private boolean isBaseImplausible(final Origin origin, final long last)
    {
        return last <= origin.window.base() && origin.window.isAdvertisedOnly() && joinHistory > 0 &&
            !advertisedRanges.isAnyRequestable(origin);
    }

    /**
     * Handles a pushed message at or below the window base. Resets the window if its base came only from
     * advertisements. Otherwise lowers the base if the publisher sent the message directly, which shows that the
     * message is recent.
     */
    public void onPushedBelow(final Origin origin, final long first, final boolean isFromOrigin)
    {
        final long base = origin.window.base();
        if (origin.window.isAdvertisedOnly())
        {
            resetWindow(origin, first, first - 1, Math.max(joinHistory, MIN_HISTORY), false);
        }
        else if (isFromOrigin && origin.window.beginEarlier(first, MAX_IN_FLIGHT, clock.nowNs()))
        {
            // Subtract the messages that were counted as skipped but are now inside the window.
            counters.add(CounterDescriptor.HISTORY_SKIPPED, origin.window.base() - base);
            originHandler.onBaseMoved(origin);
        }
    }

    /**
     * Lowers the window base to the start of an authenticated batch that straddles it. The authenticator covers the
     * whole batch, so a partial batch could not be served to peers.
     */
    public void onBatchAcrossBase(final Origin origin, final long first, final long last)
    {
        final long base = origin.window.base();
        if (last > base && origin.window.nextMissing(base + 1) == base + 1 && origins.holes().freeCount() > 0)
        {
            origin.window.addHistory(first - 1, clock.nowNs());
            // Subtract the messages that were counted as skipped but are now inside the window.
            counters.add(CounterDescriptor.HISTORY_SKIPPED, first - 1 - base);
        }
    }

    /**
     * Handles messages that this node cannot authenticate because they were published before it was added to the trust
     * list. During the join phase, these and all earlier messages are skipped.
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
                // Otherwise the publisher's old member entry would be requested again after every sync.
                window.confirmBase();
            }
            originHandler.onBaseMoved(origin);
        }
    }

    private boolean isJoining()
    {
        return clock.nowNs() - joinedNs < 0;
    }

    private boolean canAdd(final long id, final long last)
    {
        return last > origins.tombstone(id) && store.ensureOriginCapacity();
    }

    private Origin add(final long id)
    {
        final Origin origin = origins.add(id, 0, clock.nowNs());
        // Discard the delivery state of the origin that previously had this index.
        originHandler.onReset(origin.index());
        return origin;
    }

    private void resetWindow(
        final Origin origin, final long first, final long known, final long history, final boolean isAdvertised)
    {
        // Subtract the messages that the previous window counted as skipped.
        counters.add(CounterDescriptor.HISTORY_SKIPPED, -origin.window.base());
        originHandler.onReset(origin.index());
        begin(origin, first, known, history, isAdvertised);
    }

    /**
     * Initializes an origin's receive window. Normally all messages from sequence 1 are required. During the join
     * phase, the window covers only recent messages, and those before <code>first</code> are optional.
     *
     * @param first the lowest sequence that was received or advertised.
     * @param known the sequence that the publisher is known to have reached.
     * @param history the maximum number of messages before <code>known</code> to recover.
     */
    private void begin(
        final Origin origin, final long first, final long known, final long history, final boolean isAdvertised)
    {
        final boolean isJoining = isJoining();
        final long base = isJoining ? Math.max(0, known - history) : 0;
        origin.begin(base, isJoining ? first : 1, known, isAdvertised, clock.nowNs());
        counters.add(CounterDescriptor.HISTORY_SKIPPED, base);
    }

    public int onCycle()
    {
        if (clock.nowNs() - checkedNs < SCAN_INTERVAL_NS)
        {
            return 0;
        }

        checkedNs = clock.nowNs();
        if (joinedNs == Long.MAX_VALUE && peers.peerCount() > 0)
        {
            joinedNs = clock.nowNs() + joinNs;
        }
        if (!hasSeenPeer && !checkFirstContact())
        {
            return 0;
        }

        int work = 0;
        final int limit = origins.indexLimit();
        for (int i = 0; i < Math.min(limit, ORIGINS_PER_SCAN); i++)
        {
            next = next + 1 < limit ? next + 1 : 0;
            final Origin origin = origins.at(next);
            if (origin != null)
            {
                advertisedRanges.purge(origin);
                requestFromPublisher(origin);
                work += lossDetector.declareGaps(origin, originHandler);
                if (clock.nowNs() - origin.lastSeenNs() > originLingerNs && store.isEvictable(origin) &&
                    !retainedRanges.isStored(origin))
                {
                    store.evictOrigin(origin);
                    work++;
                }
            }
        }

        return work;
    }

    /**
     * Requests missing messages directly from their publisher if no peer has advertised them within a millisecond. This
     * applies to the start of a broadcast stream and to any hole in a point-to-point stream.
     */
    private void requestFromPublisher(final Origin origin)
    {
        final Hole hole = origin.window.firstHole();
        if (hole != null && (hole.first() == origin.window.base() + 1 || origin.isPointToPoint()) &&
            !hole.isUnavailableAtOrigin() &&
            origin.firstAdvertisedRange() == null && clock.nowNs() - hole.sinceNs() >= SCAN_INTERVAL_NS)
        {
            requestFromPublisher(origin, hole.first(), origin.isPointToPoint() ? origin.window.highest() : hole.last());
        }
    }

    private void requestFromPublisher(final Origin origin, final long first, final long last)
    {
        final Peer peer = peers.find(origin.publisher());
        if (peer != null && peers.isLive(peer))
        {
            advertisedRanges.add(origin, peer.address(), first, last);
            requester.onAdvertised(origin);
        }
    }

    /**
     * Schedules a request for point-to-point messages that the full log rejected, because periodic syncs do not
     * advertise them.
     */
    public void onRejected(final Origin origin, final long first, final long last)
    {
        if (origin.isPointToPoint())
        {
            requestFromPublisher(origin, first, last);
        }
    }

    /**
     * Restarts all loss timers if this node has made first contact with a peer. Returns false if it has no peer yet.
     */
    private boolean checkFirstContact()
    {
        hasSeenPeer = peers.peerCount() > 0;
        for (int i = 0; hasSeenPeer && i < origins.indexLimit(); i++)
        {
            final Origin origin = origins.at(i);
            if (origin != null)
            {
                origin.window.restartLossTimers(clock.nowNs());
            }
        }

        return hasSeenPeer;
    }
}
