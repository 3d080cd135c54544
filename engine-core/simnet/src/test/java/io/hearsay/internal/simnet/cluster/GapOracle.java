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
    private static final int MAX_RISES = 256;
    private static final int MAX_LOOKED_AT = 33;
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
    private final Long2ObjectHashMap<Trail> trails = new Long2ObjectHashMap<>();
    private final Long2LongHashMap respondedNs = new Long2LongHashMap(NEVER);
    private final LongHashSet parted = new LongHashSet();
    private long[] riseNs;
    private int riseCount;
    private long declaredCount;
    private long forgottenNs = NEVER;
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
            parted.add(PacketFlyweight.sender(view, 0));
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
                forgottenNs = syncs.remove().atNs;
            }
            syncs.add(new Sync(node.clock().nanoTime(), sender, packet));
            onNamed(sender, packet);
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
        trails.computeIfAbsent(origin, (key) -> new Trail())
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
            riseNs = riseNs == null ? new long[MAX_RISES] : riseNs;
            riseNs[riseCount++ % MAX_RISES] = node.clock().nanoTime();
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
        if (riseCount > MAX_RISES && !isPrompt)
        {
            return; // The gap may belong to a loss declaration that this oracle no longer stores.
        }

        final long length = gap.last() - gap.first() + 1;
        final long step = Math.max(1, length / (MAX_LOOKED_AT - 1));
        for (long sequence = gap.first(); sequence <= gap.last(); sequence += step)
        {
            require(gap.origin(), sequence);
        }
        require(gap.origin(), gap.last());
    }

    private void require(final long origin, final long sequence)
    {
        String newest = "the node never counted a loss";
        for (int i = riseCount - 1; i >= Math.max(0, riseCount - MAX_RISES); i--)
        {
            final String objection = objection(origin, sequence, riseNs[i % MAX_RISES]);
            if (objection == null)
            {
                return;
            }
            newest = i == riseCount - 1 ? objection : newest;
        }
        throw new AssertionError(node.address() + " declared " + Long.toHexString(origin) + "/" + sequence +
            " lost without justification: " + newest);
    }

    private String objection(final long origin, final long sequence, final long atNs)
    {
        final Trail trail = trails.get(origin);
        final long missingNs = trail == null ? NEVER : trail.firstNsAbove(sequence);
        if (missingNs == LONG_AGO)
        {
            return null; // The message has been missing for longer than the gap timeout.
        }
        if (missingNs == NEVER || missingNs > atNs)
        {
            return "no later message was received, and the origin did not advertise this message";
        }
        if (atNs - missingNs >= gapTimeoutNs - gapTimeoutNs / GAP_STEPS ||
            forgottenNs != NEVER && forgottenNs >= missingNs)
        {
            return null;
        }

        final LongHashSet deniers = new LongHashSet();
        final LongHashSet claimers = new LongHashSet();
        hear(origin, sequence, atNs, deniers, claimers);
        final int rounds = (int)Math.ceil(Math.log(liveCount + 1)) + 3;
        final long needed = Math.max(1, Math.min(liveCount, rounds));
        if (deniers.size() < needed)
        {
            return deniers.size() + " of " + needed + " live peers reported the message as unavailable";
        }
        if (!claimers.isEmpty() && isClaimCertain())
        {
            return claimers.size() + " live peers still advertise the message";
        }
        if (!deniers.contains(origin) && atNs - missingNs < ackTimeoutNs)
        {
            return "the message was missing for only " + (atNs - missingNs) + " ns";
        }

        return null;
    }

    /** Returns true if the node's counters show that it has not discarded any range that a peer advertised. */
    private boolean isClaimCertain()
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
    private void hear(
        final long origin,
        final long sequence,
        final long atNs,
        final LongHashSet deniers,
        final LongHashSet claimers)
    {
        final Set<List<Long>> heard = new HashSet<>();
        for (final Sync sync : syncs)
        {
            view.wrap(sync.packet);
            final boolean isAccepted = sync.atNs <= atNs && ClearProtection.isIntact(sync.packet) &&
                heard.add(List.of(sync.sender, PacketFlyweight.packetNumber(view, 0)));
            final int word = !isAccepted ? 0 : statement(sync.packet, origin, sequence);
            if (word < 0)
            {
                deniers.add(sync.sender);
                claimers.remove(sync.sender);
            }
            else if (word > 0 && atNs - sync.atNs < peerTimeoutNs / 2 && respondedNs.get(sync.sender) < sync.atNs &&
                !parted.contains(sync.sender))
            {
                claimers.add(sync.sender);
            }
        }
    }

    /** Returns 1 if a PullSync advertises a sequence, -1 if it shows the sequence as unavailable, and 0 otherwise. */
    private int statement(final byte[] packet, final long origin, final long sequence)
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
    private void onNamed(final long sender, final byte[] packet)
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
        Trail trail = trails.get(origin);
        if (trail == null)
        {
            trail = new Trail();
            trails.put(origin, trail);
        }
        trail.onArrived(sequence, node.clock().nanoTime(), granularityNs, gapTimeoutNs);
    }

    /** The history of the highest sequence received from one origin. Timestamps may be rounded down. */
    private static final class Trail
    {
        private long[] timesNs = new long[1];
        private long[] highests = new long[1];
        private int count;
        private boolean isCut;

        void onArrived(final long sequence, final long nowNs, final long granularityNs, final long keptNs)
        {
            if (count > 0 && sequence <= highests[count - 1])
            {
                return;
            }
            if (count > 0 && nowNs - timesNs[count - 1] < granularityNs)
            {
                highests[count - 1] = sequence;
                return;
            }

            if (count == timesNs.length)
            {
                forget(nowNs - keptNs - granularityNs);
            }
            if (count == timesNs.length)
            {
                timesNs = Arrays.copyOf(timesNs, 2 * count);
                highests = Arrays.copyOf(highests, 2 * count);
            }
            timesNs[count] = nowNs;
            highests[count++] = sequence;
        }

        long firstNsAbove(final long sequence)
        {
            for (int i = 0; i < count; i++)
            {
                if (highests[i] > sequence)
                {
                    return i == 0 && isCut ? LONG_AGO : timesNs[i];
                }
            }

            return NEVER;
        }

        /** Discards the entries that are older than a given time, except for the newest such entry. */
        private void forget(final long beforeNs)
        {
            int from = 0;
            while (from + 1 < count && timesNs[from + 1] - beforeNs < 0)
            {
                from++;
            }
            isCut |= from > 0;
            count -= from;
            System.arraycopy(timesNs, from, timesNs, 0, count);
            System.arraycopy(highests, from, highests, 0, count);
        }
    }
}
