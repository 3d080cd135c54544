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
 * Creates origins (per-publisher message streams), runs loss detection on their missing messages, and evicts idle
 * origins. A few origins are checked each millisecond in round-robin order.
 */
public final class OriginLifecycle
{
    private static final int ORIGINS_PER_SCAN = 64;

    /**
     * The minimum number of earlier messages that a new receive window covers, counting back from the first message
     * received. The network can reorder packets, so those earlier messages may still be in flight.
     */
    private static final long MIN_HISTORY = 64;

    /**
     * The assumed limit on reordering, in messages. The first message to arrive from a publisher may have overtaken up
     * to this many earlier messages.
     */
    private static final int MAX_IN_FLIGHT = 1 << 18;

    /**
     * The duration of the join phase, as a multiple of <code>syncInterval</code>. During this phase, a new node fetches
     * only the recent messages of each publisher that it discovers. The phase is long enough for the node to discover
     * almost every publisher.
     */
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
        // If the node has a journal, postpone loss detection until first contact with a peer. Restoring the journal may
        // reveal missing messages, which must not be declared lost before any peer could have supplied them.
        hasSeenPeer = store.journal() == null;
        gapStepNs = Formulas.gapStepNs(settings.get(EngineOption.GAP_TIMEOUT));
    }

    public void originHandler(final OriginHandler handler)
    {
        originHandler = handler;
    }

    /**
     * Resets the delivery state for this node's messages after the node ID has changed. The new ID may reuse the table
     * slot of an evicted publisher, and must not inherit that publisher's state.
     */
    public void onRenewal()
    {
        originHandler.onReset(localNode.origin().index());
    }

    /**
     * Stops this node from skipping old messages as a newly joined node would. Called after the node has restored its
     * state from the journal. A restarted node must recover everything published during its downtime, including the
     * messages of publishers that it has never seen.
     */
    public void onRestored()
    {
        joinedNs = 0;
    }

    /**
     * Finds or creates the {@link Origin} that tracks the publisher of the received messages.
     *
     * @return the origin, or null if the origin table is full. Also returns null if the messages are duplicates from an
     *     origin that has been evicted.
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
     * Finds or creates the state of a publisher whose messages a peer has advertised, like {@link #findOrAdd}. Also
     * marks the advertised messages as required, so that clients are notified of a gap if the messages cannot be
     * recovered.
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
     * Returns a point-to-point stream from or to this node, creating the stream if necessary.
     *
     * @return the stream, or null if the origin table has no space for it. Also returns null instead of recreating an
     *     evicted stream that had already reached sequence number <code>last</code>.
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
     * Returns true if a receive window probably starts at too high a sequence number. Two conditions must hold. First,
     * the window's start was based only on messages that a peer advertised but that never arrived. Second, the messages
     * now being advertised all lie below that start.
     */
    private boolean isBaseImplausible(final Origin origin, final long last)
    {
        return last <= origin.window.base() && origin.window.isAdvertisedOnly() && joinHistory > 0 &&
            !advertisedRanges.isAnyRequestable(origin);
    }

    /**
     * Handles a pushed message whose sequence number is below the receive window.
     * <p>
     * If the window's start is based only on peers' advertisements, the window is reset to include the message. Any
     * other window is extended backward, but only for a message that came directly from its publisher and is therefore
     * known to be recent.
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
            // The receive window now includes older messages that were counted as skipped. Subtract them from the
            // counter.
            counters.add(CounterDescriptor.HISTORY_SKIPPED, origin.window.base() - base);
            originHandler.onBaseMoved(origin);
        }
    }

    /**
     * Extends the receive window backward to include all of an authenticated batch that starts below the window. The
     * batch must be stored whole: its MACs cover all of its messages, so peers could not verify a partial copy.
     */
    public void onBatchAcrossBase(final Origin origin, final long first, final long last)
    {
        final long base = origin.window.base();
        if (last > base && origin.window.nextMissing(base + 1) == base + 1 && origins.holes().freeCount() > 0)
        {
            origin.window.addHistory(first - 1, clock.nowNs());
            // The receive window now includes older messages that were counted as skipped. Subtract them from the
            // counter.
            counters.add(CounterDescriptor.HISTORY_SKIPPED, first - 1 - base);
        }
    }

    /**
     * Handles messages that were published before this node was added to the trust list. Such messages carry no MAC for
     * this node and cannot be authenticated. If this node has joined recently, it skips these messages and all earlier
     * messages of the same origin.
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
                // Make the start of the receive window final. If a later advertisement could reset the window, this
                // node would again request the messages that it has just skipped.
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
        // The receive window is about to be reset, so subtract the messages that it skipped from the history-skipped
        // counter.
        counters.add(CounterDescriptor.HISTORY_SKIPPED, -origin.window.base());
        originHandler.onReset(origin.index());
        begin(origin, first, known, history, isAdvertised);
    }

    /**
     * Initializes the receive window for a publisher. Normally, every message from sequence number 1 onward must be
     * received or reported as lost. If this node has joined recently, the window covers only recent messages, and
     * messages before <code>first</code> may be skipped without a loss report.
     *
     * @param first the lowest sequence number that this node has received or seen advertised.
     * @param known the sequence number that the publisher is known to have reached.
     * @param history the maximum number of messages to recover, counting back from <code>known</code>.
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
     * Requests messages directly from their publisher if they have been missing for at least a millisecond and no peer
     * has advertised them. In a point-to-point stream, this applies to all missing messages. In a broadcast stream, it
     * applies only to missing messages at the very start of the receive window.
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
     * Schedules a pull request for point-to-point messages that did not fit into the log. Periodic anti-entropy covers
     * only broadcasts and would never trigger this request.
     */
    public void onRejected(final Origin origin, final long first, final long last)
    {
        if (origin.isPointToPoint())
        {
            requestFromPublisher(origin, first, last);
        }
    }

    /**
     * Returns true if this node has made its first contact with a peer. On first contact, also restarts the timeouts
     * for declaring missing messages lost, because until now there was no peer to request the messages from.
     */
    private boolean checkFirstContact()
    {
        hasSeenPeer = peers.peerCount() > 0;
        for (int i = 0; hasSeenPeer && i < origins.indexLimit(); i++)
        {
            final Origin origin = origins.at(i);
            if (origin != null)
            {
                origin.window.holes().restartLossTimers(clock.nowNs());
            }
        }

        return hasSeenPeer;
    }
}
