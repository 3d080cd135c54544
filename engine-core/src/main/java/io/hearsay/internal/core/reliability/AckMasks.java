package io.hearsay.internal.core.reliability;

import java.util.Arrays;

import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.node.StalePeerBits;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.peer.Peer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Tracks which peers have acknowledged each locally published broadcast, using a bit mask in the message's log record.
 * <p>
 * In a small cluster (a full mesh), a message is sent directly to all peers. It needs an ACK from every peer that was
 * live when the message was published.
 * <p>
 * In a larger cluster, a message is sent to only <code>fanout</code> peers, which forward it. The message counts as
 * acknowledged once a majority of those peers have sent an ACK and it has had time to spread through the cluster.
 */
final class AckMasks
{
    /** The bit mask that stands for all peers. Every bit is set, even bits that are not assigned to a peer. */
    static final long ALL_PEERS = -1L;

    private final Topology topology;
    private final RttStats rtt;
    private final MessageLog log;
    private final StalePeerBits staleBits;
    private final AwaitedPeers awaitedPeers;
    private final UnackedStream broadcast;
    /**
     * The sequence number up to which each peer has confirmed receiving this node's broadcasts, indexed by
     * {@link Peer#bit()}. It avoids checking the same messages again each time the peer advertises them.
     */
    private final long[] confirmedTo = new long[Long.SIZE];

    AckMasks(
        final Topology topology,
        final RttStats rtt,
        final MessageLog log,
        final StalePeerBits staleBits,
        final AwaitedPeers awaitedPeers,
        final UnackedStream broadcast)
    {
        this.topology = topology;
        this.rtt = rtt;
        this.log = log;
        this.staleBits = staleBits;
        this.awaitedPeers = awaitedPeers;
        this.broadcast = broadcast;
    }

    /** Records which peers must acknowledge a batch. Called when the batch is published or gains more messages. */
    void onPublished(final int record)
    {
        if (awaitedPeers.includesAll())
        {
            // Clear the bits of removed peers from all ACK masks before writing this record's mask. A new peer may have
            // inherited a removed peer's bit. Clearing that bit later would make it appear that the new peer had
            // acknowledged this record.
            clearStaleBits();
            log.buffer().putShort(record + RecordDescriptor.EXPECTED_ACKS_OFFSET, RecordDescriptor.ALL_PEERS);
            log.buffer().putLong(record + RecordDescriptor.ACK_MASK_OFFSET, awaitedPeers.live());
        }
    }

    void onAckedBy(final Peer peer, final int record)
    {
        clearStaleBits();
        final UnsafeBuffer logBuffer = log.buffer();
        final long bit = 1L << peer.bit();
        logBuffer.putLong(
            record + RecordDescriptor.ACK_MASK_OFFSET, isForAll(record) ? bits(record) & ~bit : bits(record) | bit);
        RecordDescriptor.flags(
            logBuffer, record, RecordDescriptor.flags(logBuffer, record) | RecordDescriptor.CONFIRMED);
    }

    /** Returns true if at least one peer has acknowledged a record. */
    boolean isAny(final int record)
    {
        return RecordDescriptor.is(log.buffer(), record, RecordDescriptor.CONFIRMED);
    }

    /**
     * Returns true if enough peers have acknowledged a log record. ACKs from unresponsive peers are not required,
     * unless all peers are unresponsive. In that case, this node itself may be partitioned from the cluster, so it
     * keeps waiting for ACKs.
     */
    boolean isEnough(final int record)
    {
        if (!isAny(record) || !isForAll(record) && !isSpread(record))
        {
            return false;
        }

        clearStaleBits();
        final int bodyLength = RecordDescriptor.length(log.buffer(), record) - RecordDescriptor.BODY_OFFSET;
        final long responsive = awaitedPeers.responsive(bodyLength);
        if (isForAll(record))
        {
            final long awaited = responsive == 0 ? awaitedPeers.live() : responsive;
            return awaited != 0 && (bits(record) & awaited) == 0;
        }

        final int expectedPeers = Math.min(topology.fanout(), Long.bitCount(responsive));
        return Long.bitCount(bits(record)) >= expectedPeers / 2 + 1;
    }

    /**
     * Returns true if a log record's messages were published long enough ago for gossip to have spread them through the
     * cluster.
     */
    boolean isSpread(final int record)
    {
        return broadcast.ageNs(record) >= rtt.spreadNs(topology.rounds());
    }

    /**
     * Returns a bit mask of the peers that may not have acknowledged a log record. The mask identifies individual peers
     * only if the record needs an ACK from every peer and has at least one ACK. In all other cases, every bit is set.
     */
    long unackedPeers(final int record)
    {
        clearStaleBits();
        return isForAll(record) && isAny(record) ? bits(record) : ALL_PEERS;
    }

    /**
     * Returns a peer's cumulative acknowledgment as a sequence number. The peer has confirmed receiving every message
     * in the retransmit buffer up to that number.
     */
    long confirmedTo(final Peer peer)
    {
        clearStaleBits();
        return confirmedTo[peer.bit()];
    }

    void confirmedTo(final Peer peer, final long sequence)
    {
        confirmedTo[peer.bit()] = sequence;
    }

    /**
     * Resets the highest sequence number that each peer has confirmed. Called when this node changes its ID, because
     * its sequence numbers then restart.
     */
    void onRenewal()
    {
        Arrays.fill(confirmedTo, 0);
    }

    private long bits(final int record)
    {
        return log.buffer().getLong(record + RecordDescriptor.ACK_MASK_OFFSET);
    }

    private boolean isForAll(final int record)
    {
        return log.buffer().getShort(record + RecordDescriptor.EXPECTED_ACKS_OFFSET) == RecordDescriptor.ALL_PEERS;
    }

    /**
     * Clears the bits of removed peers from the ACK masks of all unacknowledged records. Otherwise, a new peer that is
     * assigned the same bit would inherit the removed peer's ACK state.
     */
    private void clearStaleBits()
    {
        if (staleBits.mask() == 0)
        {
            return;
        }

        for (int record = broadcast.first(); record != UnackedStream.NONE; record = broadcast.next(record))
        {
            log.buffer().putLong(
                record + RecordDescriptor.ACK_MASK_OFFSET, bits(record) & ~staleBits.mask());
        }
        for (long bits = staleBits.mask(); bits != 0; bits &= bits - 1)
        {
            confirmedTo[Long.numberOfTrailingZeros(bits)] = 0;
        }
        staleBits.clear();
    }
}
