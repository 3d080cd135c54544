package io.hearsay.internal.simnet.cluster;

import java.util.ArrayDeque;
import java.util.Arrays;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.options.ProtocolParameters.GAP_TIMEOUT_NS;

/**
 * Checks that a node reports messages as lost only if they are known to exist and one of these rules applies:
 * <ul>
 * <li>The messages precede the start position of a stream that is older than the node.</li>
 * <li>The publisher no longer has them, the grace period has passed, and no live peer advertises them.</li>
 * <li>They have been missing for the gap timeout.</li>
 * <li>The publisher has notified the node that it exceeds the lag limit.</li>
 * </ul>
 * The oracle reconstructs the evidence from the received datagrams and the node's clock. In doubtful cases it accepts
 * the gap, because it keeps only recent PullSync packets and cannot know which packets the node rejected.
 */
final class GapOracle
{
    private static final long NEVER = Long.MIN_VALUE;
    private static final long LONG_AGO = Long.MIN_VALUE / 2;
    private static final int MAX_DECLARATIONS = 256;
    private static final int MAX_SAMPLES = 33;

    private final SimulatedNode node;
    private final long graceNs;
    private final int maxSyncs;
    private final long granularityNs;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final ArrayDeque<Sync> syncs = new ArrayDeque<>(1);
    private final Long2ObjectHashMap<SequenceHistory> histories = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<SequenceHistory> unavailable = new Long2ObjectHashMap<>();
    private final Long2LongHashMap firstLost = new Long2LongHashMap(Long.MAX_VALUE);
    private final Long2LongHashMap respondedNs = new Long2LongHashMap(NEVER);
    private final Long2LongHashMap lagNoticesNs = new Long2LongHashMap(NEVER);
    private long[] declarationTimesNs;
    private int declarationCount;
    private long declaredCount;
    private long shortestGraceNs;
    private long liveCount = Long.MAX_VALUE;
    private long liveBefore = Long.MAX_VALUE;

    private record Sync(long atNs, long sender, byte[] packet)
    {
    }

    GapOracle(final SimulatedNode node, final int nodeCount)
    {
        this.node = node;
        graceNs = Math.min(GAP_TIMEOUT_NS, node.settings().get(EngineOption.PROBE_INTERVAL));
        shortestGraceNs = graceNs;
        maxSyncs = Math.max(16, 65_536 / nodeCount);
        granularityNs = nodeCount <= 64 ? 1_000_000 : 250_000_000;
    }

    /** Records a datagram that the node received. */
    void onPacket(final byte[] packet)
    {
        view.wrap(packet);
        if (ClearProtection.endOfBody(packet) <= PacketFlyweight.BODY_OFFSET)
        {
            return;
        }

        final byte type = PacketFlyweight.type(view, 0);
        final long sender = PacketFlyweight.sender(view, 0);
        if (type == PacketFlyweight.PULL_SYNC && ClearProtection.isIntact(packet))
        {
            if (syncs.size() >= maxSyncs)
            {
                syncs.remove();
            }
            syncs.add(new Sync(node.clock().nanoTime(), sender, packet));
            onAdvertised(sender, packet);
            final int record = PacketFlyweight.BODY_OFFSET + StatusFlyweight.DIGEST_COUNT_LENGTH;
            if (firstStatus() > record && record + RangeFlyweight.LENGTH <= packet.length &&
                RangeFlyweight.first(view, record) == RangeFlyweight.LAG &&
                (RangeFlyweight.origin(view, record) & 1) != 0)
            {
                lagNoticesNs.put(sender, node.clock().nanoTime());
            }
        }
        else if (PacketFlyweight.hasBatches(type))
        {
            onMessages(type, ClearProtection.endOfBody(packet));
            if (type == PacketFlyweight.PULL_RESPONSE)
            {
                respondedNs.put(sender, node.clock().nanoTime());
            }
        }
    }

    /**
     * Records the node's counters at the end of a duty cycle.
     *
     * @param declared the total number of messages that the node has declared lost.
     * @param live the current number of live peers.
     */
    void onCycle(final long declared, final long live)
    {
        if (declared != declaredCount)
        {
            declaredCount = declared;
            if (declarationTimesNs == null)
            {
                declarationTimesNs = new long[MAX_DECLARATIONS];
            }
            declarationTimesNs[declarationCount++ % MAX_DECLARATIONS] = node.clock().nanoTime();
            // The engine counts live peers at the start of a duty cycle, so a peer that just recovered is excluded.
            liveCount = Math.min(liveCount, Math.min(live, liveBefore));
            if (!node.agent().state().peers.hasUnreachablePeer())
            {
                shortestGraceNs = graceNs / 2;
            }
        }
        liveBefore = live;
    }

    /**
     * Checks a gap notification that a client received.
     *
     * @param gap the reported gap.
     * @param isPrompt true if the client polls without a rate limit, so that the gap must be recent.
     * @throws AssertionError if the gap was not justified at any of the times at which the node declared a loss.
     */
    void check(final ReceivedGap gap, final boolean isPrompt)
    {
        if (declarationCount > MAX_DECLARATIONS && !isPrompt)
        {
            return; // The gap may belong to a loss declaration that this oracle no longer stores.
        }

        firstLost.put(gap.origin(), Math.min(firstLost.get(gap.origin()), gap.first()));
        final long length = gap.last() - gap.first() + 1;
        final long step = Math.max(1, length / (MAX_SAMPLES - 1));
        for (long sequence = gap.first(); sequence <= gap.last(); sequence += step)
        {
            require(gap.origin(), sequence);
        }
        require(gap.origin(), gap.last());
    }

    private void require(final long origin, final long sequence)
    {
        String newest = "the node never counted a loss";
        for (int i = declarationCount - 1; i >= Math.max(0, declarationCount - MAX_DECLARATIONS); i--)
        {
            final String violation = violation(origin, sequence, declarationTimesNs[i % MAX_DECLARATIONS]);
            if (violation == null)
            {
                return;
            }
            if (i == declarationCount - 1)
            {
                newest = violation;
            }
        }
        throw new AssertionError(node.address() + " declared " + Long.toHexString(origin) + "/" + sequence +
            " lost without justification: " + newest);
    }

    private String violation(final long origin, final long sequence, final long atNs)
    {
        final long missingNs = firstNs(histories, origin, sequence);
        if (missingNs == LONG_AGO)
        {
            return null; // The message has been missing for longer than the gap timeout.
        }
        if (missingNs == NEVER || missingNs > atNs)
        {
            return "no later message was received, and no peer advertised this message";
        }
        if (lagNoticesNs.get(origin) >= missingNs - 1_000_000_000L)
        {
            return null;
        }
        // A publisher's message is also unavailable if its MAC predates the node's admission.
        if (atNs - missingNs >= GAP_TIMEOUT_NS || precedesStart(origin, sequence) ||
            node.counter(CounterDescriptor.REJECTED_SIGNATURE) > 0)
        {
            return null;
        }

        final long unavailableNs = firstNs(unavailable, origin, sequence);
        if (unavailableNs == NEVER || unavailableNs != LONG_AGO && unavailableNs > atNs)
        {
            return "the publisher did not report the message as unavailable";
        }
        // One grace period covers all holes of a repair.
        final long graceStartNs = firstNs(unavailable, origin, firstLost.get(origin));
        if (liveCount > 1 && graceStartNs != LONG_AGO && atNs - graceStartNs < shortestGraceNs &&
            trailingCount(origin, graceStartNs) < liveCount)
        {
            return "other peers had only " + (atNs - graceStartNs) + " ns to advertise the message";
        }

        final int advertisers = hasAcceptedAllSyncs() ? advertiserCount(origin, sequence, atNs) : 0;
        return advertisers > 0 ? advertisers + " live peers still advertise the message" : null;
    }

    /** Counts the peers that have sent a status without the first lost message since a given time. */
    private int trailingCount(final long origin, final long sinceNs)
    {
        final LongHashSet trailing = new LongHashSet();
        final long sequence = firstLost.get(origin);
        for (final Sync sync : syncs)
        {
            view.wrap(sync.packet);
            final int end = sync.atNs >= sinceNs ? ClearProtection.endOfBody(sync.packet) : 0;
            for (int at = firstStatus(); at + StatusFlyweight.LENGTH <= end; at += StatusFlyweight.LENGTH)
            {
                if (StatusFlyweight.origin(view, at) == origin &&
                    (StatusFlyweight.first(view, at) > sequence || StatusFlyweight.highest(view, at) < sequence))
                {
                    trailing.add(sync.sender);
                }
            }
        }
        return trailing.size();
    }

    private boolean precedesStart(final long id, final long sequence)
    {
        final Origin origin = node.agent().state().store.origins().find(id);
        if (node.counter(CounterDescriptor.ORIGINS_EVICTED) > 0)
        {
            return origin == null || sequence <= origin.window.base();
        }
        return origin != null && sequence <= origin.window.base() &&
            node.others().stream().noneMatch((other) -> other.ids().contains(id) && node.joinedBefore(other));
    }

    /** Returns true if the node's counters show that it has not discarded any PullSync. */
    private boolean hasAcceptedAllSyncs()
    {
        return node.counter(CounterDescriptor.SYNC_RECORDS_IGNORED) == 0 &&
            node.counter(CounterDescriptor.PEERS_CONTESTED) == 0 &&
            node.counter(CounterDescriptor.PEERS_EVICTED) == 0 &&
            node.counter(CounterDescriptor.PEERS_MOVED) == 0 &&
            node.counter(CounterDescriptor.REJECTED_OVER_LIMIT) == 0 &&
            node.counter(CounterDescriptor.REJECTED_NOT_AUTHENTIC) == 0;
    }

    /**
     * Counts the live peers whose latest status advertises a sequence. An advertisement is ignored if it precedes the
     * grace period, or if the peer has since sent a pull response.
     */
    private int advertiserCount(final long origin, final long sequence, final long atNs)
    {
        final LongHashSet advertisers = new LongHashSet();
        final LongHashSet excluded = new LongHashSet();
        for (final Sync sync : syncs)
        {
            view.wrap(sync.packet);
            final int end = sync.atNs <= atNs ? ClearProtection.endOfBody(sync.packet) : 0;
            for (int at = firstStatus(); at + StatusFlyweight.LENGTH <= end; at += StatusFlyweight.LENGTH)
            {
                if (StatusFlyweight.origin(view, at) != origin || sync.sender == origin)
                {
                    continue;
                }
                final long position = StatusFlyweight.start(view, at);
                if (sequence < StatusFlyweight.first(view, at) || position >= 0 && sequence > position)
                {
                    excluded.add(sync.sender);
                }
                else if (sequence <= StatusFlyweight.highest(view, at) && atNs - sync.atNs < graceNs &&
                    respondedNs.get(sync.sender) < sync.atNs && isAvailableAt(sync.sender, origin, sequence))
                {
                    advertisers.add(sync.sender);
                }
            }
        }
        advertisers.removeAll(excluded);
        return advertisers.size();
    }

    /** Returns true if a peer is live and has not evicted a message since advertising it. */
    private boolean isAvailableAt(final long id, final long origin, final long sequence)
    {
        final Peer peer = node.agent().state().peers.find(id);
        return peer != null && node.agent().state().peers.isLive(peer) && node.others().stream()
            .filter((other) -> other.agent().nodeId() == id).map((other) -> other.agent().state().store)
            .allMatch((store) -> store.origins().find(origin) == null ||
                store.index().get(store.origins().find(origin).index(), sequence) >= 0);
    }

    private int firstStatus()
    {
        return StatusFlyweight.firstStatus(view, PacketFlyweight.BODY_OFFSET);
    }

    private void onAdvertised(final long sender, final byte[] packet)
    {
        final int end = ClearProtection.endOfBody(packet);
        for (int at = firstStatus(); at + StatusFlyweight.LENGTH <= end; at += StatusFlyweight.LENGTH)
        {
            final long origin = StatusFlyweight.origin(view, at);
            record(histories, origin, StatusFlyweight.highest(view, at) + 1);
            if (origin == sender)
            {
                record(unavailable, origin, StatusFlyweight.first(view, at));
            }
        }
    }

    private void onMessages(final byte type, final int end)
    {
        final int body = PacketFlyweight.firstBatch(view, 0);
        if (!PacketValidator.isBodyValid(type, view, body, end - body))
        {
            return;
        }

        int at = body;
        while (at < end)
        {
            record(
                histories,
                BatchFlyweight.origin(view, at),
                BatchFlyweight.firstSequence(view, at) + BatchFlyweight.count(view, at));
            at = PacketValidator.endOfBatch(view, at, end);
        }
    }

    /** Records that the sequences below {@code limit} now belong to a history. */
    private void record(final Long2ObjectHashMap<SequenceHistory> byOrigin, final long origin, final long limit)
    {
        byOrigin.computeIfAbsent(origin, (key) -> new SequenceHistory())
            .onArrived(limit, node.clock().nanoTime(), granularityNs, GAP_TIMEOUT_NS);
    }

    private static long firstNs(
        final Long2ObjectHashMap<SequenceHistory> byOrigin, final long origin, final long sequence)
    {
        final SequenceHistory history = byOrigin.get(origin);
        return history == null ? NEVER : history.firstNsAbove(sequence);
    }

    /** The history of an increasing sequence limit of one origin. Timestamps may be rounded down. */
    private static final class SequenceHistory
    {
        private long[] timesNs = new long[1];
        private long[] highestSequences = new long[1];
        private int count;
        private boolean isTruncated;

        void onArrived(final long sequence, final long nowNs, final long granularityNs, final long keptNs)
        {
            if (count > 0 && sequence <= highestSequences[count - 1])
            {
                return;
            }
            if (count > 0 && nowNs - timesNs[count - 1] < granularityNs)
            {
                highestSequences[count - 1] = sequence;
                return;
            }

            if (count == timesNs.length)
            {
                evictBefore(nowNs - keptNs - granularityNs);
            }
            if (count == timesNs.length)
            {
                timesNs = Arrays.copyOf(timesNs, 2 * count);
                highestSequences = Arrays.copyOf(highestSequences, 2 * count);
            }
            timesNs[count] = nowNs;
            highestSequences[count++] = sequence;
        }

        long firstNsAbove(final long sequence)
        {
            for (int i = 0; i < count; i++)
            {
                if (highestSequences[i] > sequence)
                {
                    return i == 0 && isTruncated ? LONG_AGO : timesNs[i];
                }
            }

            return NEVER;
        }

        /** Discards the entries that are older than a given time, except for the newest such entry. */
        private void evictBefore(final long beforeNs)
        {
            int from = 0;
            while (from + 1 < count && timesNs[from + 1] - beforeNs < 0)
            {
                from++;
            }
            isTruncated |= from > 0;
            count -= from;
            System.arraycopy(timesNs, from, timesNs, 0, count);
            System.arraycopy(highestSequences, from, highestSequences, 0, count);
        }
    }
}
