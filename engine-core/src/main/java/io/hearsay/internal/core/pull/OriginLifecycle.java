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
 * Manages the life cycle of origins (per-publisher message streams). This class creates origins, decides when their
 * missing messages count as lost, and evicts idle origins. It checks a few origins each millisecond in round-robin
 * order.
 */
public final class OriginLifecycle
{
    private static final int ORIGINS_PER_SCAN = 64;

    /**
     * The minimum number of sequence numbers by which a new receive window extends below the first message received
     * from a publisher. The network can reorder packets, so messages with those lower numbers may still be in flight.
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
     * Resets the state that tracks delivery of this node's messages to clients. Called after the node ID has changed,
     * because the new ID may be assigned a table slot that still has an evicted publisher's delivery state.
     */
    public void onRenewal()
    {
        originHandler.onReset(localNode.origin().index());
    }

    /**
     * Marks this node as restarted rather than newly joined. Called after the node has restored its state from the
     * journal. A newly joined node may skip old messages. A restarted node must instead recover all messages published
     * during its downtime, even from publishers that it has never seen.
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
     * Finds or creates the receive state for a publisher, like {@link #findOrAdd}, when a peer advertises that
     * publisher's messages. If this node later fails to fetch the advertised messages, their loss is reported to
     * clients.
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
     * @param last the highest sequence number of the messages for which the stream is needed.
     * @return the stream, or null if there is no space for a new stream. Also returns null if the stream was evicted
     *     after it had already reached <code>last</code>.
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
     * Returns true if a receive window probably starts at too high a sequence number. This can happen if the start was
     * chosen from messages that a peer listed as available but that never arrived. That start is considered wrong when
     * a peer later lists only messages below it.
     */
    private boolean isBaseImplausible(final Origin origin, final long last)
    {
        return last <= origin.window.base() && origin.window.isAdvertisedOnly() && joinHistory > 0 &&
            !advertisedRanges.isAnyRequestable(origin);
    }

    /**
     * Handles a pushed (unrequested) message whose sequence number is below the receive window for its publisher.
     * <p>
     * If none of the publisher's messages has arrived before, the window may be based only on sequence numbers that
     * peers advertised. Such a window is unreliable, and is reset to include the message.
     * <p>
     * An established window is extended backward only if the message came directly from the publisher, which shows that
     * the message is recent.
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
     * Handles messages that were published before this node became a trusted member. A publisher attaches one MAC per
     * trusted member, so these messages have no MAC that this node can verify. If this node joined the cluster
     * recently, it skips these messages and all earlier messages from the same publisher.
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
                // Prevent later advertisements from moving the start of the receive window back. Moving it back would
                // make this node request the old messages that it has just skipped.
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
        // Undo this receive window's contribution to the count of skipped messages, because the window is about to be
        // initialized again.
        counters.add(CounterDescriptor.HISTORY_SKIPPED, -origin.window.base());
        originHandler.onReset(origin.index());
        begin(origin, first, known, history, isAdvertised);
    }

    /**
     * Initializes the receive window for a publisher. Normally, every message from sequence number 1 onward must be
     * received or reported as lost. If this node has only just joined the cluster, it tries to recover at most
     * <code>history</code> earlier messages. It then does not report missing messages before <code>first</code> as
     * lost.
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
     * Requests missing messages directly from their publisher when no peer has advertised them. The messages must have
     * been missing for at least a millisecond.
     * <p>
     * For a point-to-point stream, the request covers all missing messages. For a broadcast stream, the request covers
     * only a range that is missing at the very start of the receive window.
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
