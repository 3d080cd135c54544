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
 * In a full mesh, all peers that were live at publication must acknowledge. In larger clusters, a message is pushed to
 * only <code>fanout</code> peers. ACKs from a majority of those peers are sufficient, once they have had time to
 * forward the message through the cluster.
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
     * The sequence up to which each peer has confirmed all messages in the retransmit buffer, indexed by
     * {@link Peer#bit()}. When the peer next advertises the messages that it has, only later sequences need to be
     * checked.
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
            // Clear the ACK mask bits of removed peers before writing this record's mask. A new peer may have reused
            // such a bit, and clearing the bit afterward would end the wait for that peer's ACK.
            clearStaleBits();
            log.buffer().putShort(record + RecordDescriptor.EXPECTED_ACKS_OFFSET, RecordDescriptor.ALL_PEERS);
            log.buffer().putLong(record + RecordDescriptor.HOLDERS_OFFSET, awaitedPeers.live());
        }
    }

    void onAckedBy(final Peer peer, final int record)
    {
        clearStaleBits();
        final UnsafeBuffer logBuffer = log.buffer();
        final long bit = 1L << peer.bit();
        logBuffer.putLong(
            record + RecordDescriptor.HOLDERS_OFFSET, isForAll(record) ? bits(record) & ~bit : bits(record) | bit);
        RecordDescriptor.flags(
            logBuffer, record, RecordDescriptor.flags(logBuffer, record) | RecordDescriptor.CONFIRMED);
    }

    /** Returns true if at least one peer has acknowledged a record. */
    boolean isAny(final int record)
    {
        return RecordDescriptor.is(log.buffer(), record, RecordDescriptor.CONFIRMED);
    }

    /**
     * Returns true if enough peers have acknowledged a record. Unresponsive peers are ignored, unless all peers are
     * unresponsive, which suggests that this node is partitioned.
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

    /** Returns true if a record is old enough for its first recipients to have propagated it through the cluster. */
    boolean isSpread(final int record)
    {
        return broadcast.ageNs(record) >= rtt.spreadNs(topology.rounds());
    }

    /**
     * Returns the peers that have not acknowledged a log record, as a bit mask. Returns a mask with all bits set if no
     * peer has acknowledged the record, or if the record needs ACKs from only a majority of its recipients.
     */
    long unackedPeers(final int record)
    {
        clearStaleBits();
        return isForAll(record) && isAny(record) ? bits(record) : ALL_PEERS;
    }

    /** Returns the sequence up to which a peer has confirmed all buffered messages. */
    long confirmedTo(final Peer peer)
    {
        clearStaleBits();
        return confirmedTo[peer.bit()];
    }

    void confirmedTo(final Peer peer, final long sequence)
    {
        confirmedTo[peer.bit()] = sequence;
    }

    /** Resets the highest confirmed sequence of every peer, because sequences restart when this node changes its ID. */
    void onRenewal()
    {
        Arrays.fill(confirmedTo, 0);
    }

    private long bits(final int record)
    {
        return log.buffer().getLong(record + RecordDescriptor.HOLDERS_OFFSET);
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
                record + RecordDescriptor.HOLDERS_OFFSET, bits(record) & ~staleBits.mask());
        }
        for (long bits = staleBits.mask(); bits != 0; bits &= bits - 1)
        {
            confirmedTo[Long.numberOfTrailingZeros(bits)] = 0;
        }
        staleBits.clear();
    }
}
