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
 * Tracks which peers have acknowledged each local broadcast, using a bit mask in its log record. In a full mesh, all
 * peers that were live at publication must acknowledge. In larger clusters, a majority of the fanout is sufficient once
 * the message has had time to propagate.
 */
final class AckMasks
{
    /** A peer mask with all bits set, including unassigned bits. */
    static final long ALL_PEERS = -1L;

    private final Topology topology;
    private final RttStats rtt;
    private final MessageLog log;
    private final StalePeerBits staleBits;
    private final AwaitedPeers awaitedPeers;
    private final UnackedStream broadcast;
    /**
     * For each peer bit, the sequence up to which the peer has confirmed all buffered messages. Processing of the
     * peer's next sync starts there.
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

    /** Initializes the set of outstanding ACKs for a record that was just published or extended. */
    void onPublished(final int record)
    {
        if (awaitedPeers.includesAll())
        {
            // Clear the bits of removed peers first, because new peers in this record's mask may have reused them.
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
     * Returns the peers that have not acknowledged a record, as a bit mask. All bits are set if there is no ACK yet or
     * if the record needs only a majority.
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

    /** Resets the confirmed sequences after this node has changed its ID. */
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

    /** Clears the bits of removed peers from all buffered records, because new peers may have reused those bits. */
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
