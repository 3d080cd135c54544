package io.hearsay.internal.simnet.cluster;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks that a node declares messages lost only when the gap rules in ENGINE.md allow it. The oracle reconstructs the
 * evidence from the received datagrams and the node's clock, independently of the engine's tables. In doubtful cases it
 * accepts the gap, because it keeps only recent PullSync packets and cannot know which packets the node rejected.
 */
final class GapOracle
{
    private static final long NEVER = Long.MIN_VALUE;
    private static final long LONG_AGO = Long.MIN_VALUE / 2;
    private static final int MAX_DECLARATIONS = 256;
    private static final int MAX_SAMPLES = 33;
    /** Messages that go missing within 1/16 of the gap timeout may be declared lost together. */
    private static final int GAP_STEPS = 16;

    private final SimulatedNode node;
    private final long gapTimeoutNs;
    private final long ackTimeoutNs;
    private final long peerTimeoutNs;
    private final int maxSyncs;
    private final long granularityNs;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final ArrayDeque<Sync> syncs = new ArrayDeque<>(1);
    private final Long2ObjectHashMap<SequenceHistory> histories = new Long2ObjectHashMap<>();
    private final Long2LongHashMap respondedNs = new Long2LongHashMap(NEVER);
    private final LongHashSet departed = new LongHashSet();
    private long[] declarationTimesNs;
    private int declarationCount;
    private long declaredCount;
    private long lastEvictedSyncNs = NEVER;
    private long liveCount = Long.MAX_VALUE;
    private long liveBefore = Long.MAX_VALUE;

    private record Sync(long atNs, long sender, byte[] packet)
    {
    }

    GapOracle(final SimulatedNode node, final int nodeCount)
    {
        this.node = node;
        gapTimeoutNs = node.settings().get(EngineOption.GAP_TIMEOUT);
        ackTimeoutNs = node.settings().get(EngineOption.ACK_TIMEOUT);
        peerTimeoutNs = node.settings().get(EngineOption.PEER_TIMEOUT);
        maxSyncs = Math.max(16, 65_536 / nodeCount);
        granularityNs = nodeCount <= 64 ? 1_000_000 : 250_000_000;
    }

    /** Records a datagram that the node received. */
    void onPacket(final byte[] packet)
    {
        view.wrap(packet);
        if (packet.length >= PacketFlyweight.BODY_OFFSET && PacketFlyweight.isLeaving(view, 0) &&
            ClearProtection.isIntact(packet))
        {
            departed.add(PacketFlyweight.sender(view, 0));
        }
        if (ClearProtection.endOfBody(packet) <= PacketFlyweight.BODY_OFFSET)
        {
            return;
        }

        final byte type = PacketFlyweight.type(view, 0);
        final long sender = PacketFlyweight.sender(view, 0);
        if (type == PacketFlyweight.PULL_SYNC)
        {
            if (syncs.size() >= maxSyncs)
            {
                lastEvictedSyncNs = syncs.remove().atNs;
            }
            syncs.add(new Sync(node.clock().nanoTime(), sender, packet));
            onAdvertised(sender, packet);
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

    /** Records a message that the node restored from its journal. */
    void onRestored(final long origin, final long sequence)
    {
        histories.computeIfAbsent(origin, (key) -> new SequenceHistory())
            .onArrived(sequence, node.clock().nanoTime(), granularityNs, gapTimeoutNs);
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
            declarationTimesNs = declarationTimesNs == null ? new long[MAX_DECLARATIONS] : declarationTimesNs;
            declarationTimesNs[declarationCount++ % MAX_DECLARATIONS] = node.clock().nanoTime();
            // The engine counts live peers at the start of a duty cycle, so a peer that just recovered is excluded.
            liveCount = Math.min(liveCount, Math.min(live, liveBefore));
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
            newest = i == declarationCount - 1 ? violation : newest;
        }
        throw new AssertionError(node.address() + " declared " + Long.toHexString(origin) + "/" + sequence +
            " lost without justification: " + newest);
    }

    private String violation(final long origin, final long sequence, final long atNs)
    {
        final SequenceHistory history = histories.get(origin);
        final long missingNs = history == null ? NEVER : history.firstNsAbove(sequence);
        if (missingNs == LONG_AGO)
        {
            return null; // The message has been missing for longer than the gap timeout.
        }
        if (missingNs == NEVER || missingNs > atNs)
        {
            return "no later message was received, and the origin did not advertise this message";
        }
        if (atNs - missingNs >= gapTimeoutNs - gapTimeoutNs / GAP_STEPS ||
            lastEvictedSyncNs != NEVER && lastEvictedSyncNs >= missingNs)
        {
            return null;
        }

        final LongHashSet peersWithoutMessage = new LongHashSet();
        final LongHashSet advertisers = new LongHashSet();
        collectAdvertisements(origin, sequence, atNs, peersWithoutMessage, advertisers);
        final int rounds = (int)Math.ceil(Math.log(liveCount + 1)) + 3;
        final long needed = Math.max(1, Math.min(liveCount, rounds));
        if (peersWithoutMessage.size() < needed)
        {
            return peersWithoutMessage.size() + " of " + needed + " live peers reported the message as unavailable";
        }
        if (!advertisers.isEmpty() && hasKeptAllAdvertisements())
        {
            return advertisers.size() + " live peers still advertise the message";
        }
        if (!peersWithoutMessage.contains(origin) && atNs - missingNs < ackTimeoutNs)
        {
            return "the message was missing for only " + (atNs - missingNs) + " ns";
        }

        return null;
    }

    /** Returns true if the node's counters show that it has not discarded any range that a peer advertised. */
    private boolean hasKeptAllAdvertisements()
    {
        return node.counter(CounterDescriptor.ADVERTISED_RANGES_DROPPED) == 0 &&
            node.counter(CounterDescriptor.SYNC_RECORDS_IGNORED) == 0 &&
            node.counter(CounterDescriptor.PEERS_CONTESTED) == 0 &&
            node.counter(CounterDescriptor.PEERS_EVICTED) == 0 &&
            node.counter(CounterDescriptor.PEERS_MOVED) == 0 &&
            node.counter(CounterDescriptor.REJECTED_TOO_OLD) == 0 &&
            node.counter(CounterDescriptor.REJECTED_NOT_AUTHENTIC) == 0 &&
            node.counter(CounterDescriptor.REJECTED_PEERS_FULL) == 0;
    }

    /**
     * Collects the peers that ever reported a sequence as unavailable, and the peers whose latest PullSync advertises
     * it. An advertisement is ignored once it is old, or once the peer has sent a pull response or left.
     */
    private void collectAdvertisements(
        final long origin,
        final long sequence,
        final long atNs,
        final LongHashSet peersWithoutMessage,
        final LongHashSet advertisers)
    {
        final Set<List<Long>> seen = new HashSet<>();
        for (final Sync sync : syncs)
        {
            view.wrap(sync.packet);
            final boolean isAccepted = sync.atNs <= atNs && ClearProtection.isIntact(sync.packet) &&
                seen.add(List.of(sync.sender, PacketFlyweight.packetNumber(view, 0)));
            final int availability = !isAccepted ? 0 : availability(sync.packet, origin, sequence);
            if (availability < 0)
            {
                peersWithoutMessage.add(sync.sender);
                advertisers.remove(sync.sender);
            }
            else if (availability > 0 && atNs - sync.atNs < peerTimeoutNs / 2 &&
                respondedNs.get(sync.sender) < sync.atNs &&
                !departed.contains(sync.sender))
            {
                advertisers.add(sync.sender);
            }
        }
    }

    /** Returns 1 if a PullSync advertises a sequence, -1 if it shows the sequence as unavailable, and 0 otherwise. */
    private int availability(final byte[] packet, final long origin, final long sequence)
    {
        view.wrap(packet);
        final int end = ClearProtection.endOfBody(packet);
        int records = 0;
        long before = 0;
        for (int at = PacketFlyweight.BODY_OFFSET; at + RangeFlyweight.LENGTH <= end; at += RangeFlyweight.LENGTH)
        {
            if (RangeFlyweight.origin(view, at) != origin)
            {
                continue;
            }

            final long first = RangeFlyweight.first(view, at);
            final long last = RangeFlyweight.last(view, at);
            if (sequence >= first && sequence <= last)
            {
                return 1;
            }
            if (sequence < first && sequence > before)
            {
                // A PullSync may omit ranges between its first and second range for an origin.
                return records == 1 ? 0 : -1;
            }
            records++;
            before = last;
        }

        return 0;
    }

    /** Records the sequences that an origin advertises for itself, because those messages certainly exist. */
    private void onAdvertised(final long sender, final byte[] packet)
    {
        final int end = packet.length - ClearProtection.CHECKSUM_LENGTH;
        for (int at = PacketFlyweight.BODY_OFFSET; at + RangeFlyweight.LENGTH <= end; at += RangeFlyweight.LENGTH)
        {
            if (RangeFlyweight.origin(view, at) == sender && ClearProtection.isIntact(packet))
            {
                onHighest(sender, RangeFlyweight.last(view, at) + 1);
            }
        }
    }

    private void onMessages(final byte type, final int end)
    {
        final int body = PacketFlyweight.BODY_OFFSET;
        if (!PacketValidator.isBodyValid(type, view, body, end - body))
        {
            return;
        }

        int at = body;
        while (at < end)
        {
            onHighest(
                BatchFlyweight.origin(view, at),
                BatchFlyweight.firstSequence(view, at) + BatchFlyweight.count(view, at) - 1);
            at = PacketValidator.endOfBatch(view, at, end);
        }
    }

    private void onHighest(final long origin, final long sequence)
    {
        SequenceHistory history = histories.get(origin);
        if (history == null)
        {
            history = new SequenceHistory();
            histories.put(origin, history);
        }
        history.onArrived(sequence, node.clock().nanoTime(), granularityNs, gapTimeoutNs);
    }

    /** The history of the highest sequence received from one origin. Timestamps may be rounded down. */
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
