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
 * Which peers have each held message to everyone, as bits in its record. Enough are all that were live when it was
 * published; in a cluster that is not direct, a majority of as many as a push goes to, once the others had time to get
 * it.
 */
final class Holders
{
    /** All bits, including those that no peer has. */
    static final long ALL_PEERS = -1L;

    private final Topology topology;
    private final RttStats rtt;
    private final MessageLog log;
    private final StalePeerBits staleBits;
    private final AwaitedPeers awaitedPeers;
    private final HeldStream everyone;
    /** Per bit of a peer: it has all held messages up to this sequence, so its next sync is read from there on. */
    private final long[] confirmedTo = new long[Long.SIZE];

    Holders(
        final Topology topology,
        final RttStats rtt,
        final MessageLog log,
        final StalePeerBits staleBits,
        final AwaitedPeers awaitedPeers,
        final HeldStream everyone)
    {
        this.topology = topology;
        this.rtt = rtt;
        this.log = log;
        this.staleBits = staleBits;
        this.awaitedPeers = awaitedPeers;
        this.everyone = everyone;
    }

    /** A record was published, or grew. */
    void onPublished(final int record)
    {
        if (awaitedPeers.includesAll())
        {
            clearForgotten(); // else this record would lose the bits of peers that took over those of others
            log.buffer().putShort(record + RecordDescriptor.EXPECTED_ACKS_OFFSET, RecordDescriptor.ALL_PEERS);
            log.buffer().putLong(record + RecordDescriptor.HOLDERS_OFFSET, awaitedPeers.live());
        }
    }

    void onHeldBy(final Peer peer, final int record)
    {
        clearForgotten();
        final UnsafeBuffer logBuffer = log.buffer();
        final long bit = 1L << peer.bit();
        logBuffer.putLong(
            record + RecordDescriptor.HOLDERS_OFFSET, isForAll(record) ? bits(record) & ~bit : bits(record) | bit);
        RecordDescriptor.flags(
            logBuffer, record, RecordDescriptor.flags(logBuffer, record) | RecordDescriptor.CONFIRMED);
    }

    /** Whether at least one peer is known to have a record. */
    boolean isAny(final int record)
    {
        return RecordDescriptor.is(log.buffer(), record, RecordDescriptor.CONFIRMED);
    }

    /**
     * Whether enough peers have a record. One that no longer answers is not awaited. But if no peer answers, it is this
     * node that is cut off, and all live ones are.
     */
    boolean isEnough(final int record)
    {
        if (!isAny(record) || !isForAll(record) && !isSpread(record))
        {
            return false;
        }

        clearForgotten();
        final int bodyLength = RecordDescriptor.length(log.buffer(), record) - RecordDescriptor.BODY_OFFSET;
        final long answering = awaitedPeers.answering(bodyLength);
        if (isForAll(record))
        {
            final long awaited = answering == 0 ? awaitedPeers.live() : answering;
            return awaited != 0 && (bits(record) & awaited) == 0;
        }

        final int asked = Math.min(topology.fanout(), Long.bitCount(answering));
        return Long.bitCount(bits(record)) >= asked / 2 + 1;
    }

    /** Whether a record is so old that the peers which got its push had time to pass it on. */
    boolean isSpread(final int record)
    {
        return everyone.ageNs(record) >= rtt.spreadNs(topology.rounds());
    }

    /** Peers that still lack a record, as bits: all if none is known to have it, or if it is not held for all. */
    long lacking(final int record)
    {
        clearForgotten();
        return isForAll(record) && isAny(record) ? bits(record) : ALL_PEERS;
    }

    /** Sequence up to which a peer is known to have everything. */
    long confirmedTo(final Peer peer)
    {
        clearForgotten();
        return confirmedTo[peer.bit()];
    }

    void confirmedTo(final Peer peer, final long sequence)
    {
        confirmedTo[peer.bit()] = sequence;
    }

    /** This node continues under another id. */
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

    /** Clear the bits of forgotten peers before any is used, since another peer may have one by now. */
    private void clearForgotten()
    {
        if (staleBits.mask() == 0)
        {
            return;
        }

        for (int record = everyone.first(); record != HeldStream.NONE; record = everyone.next(record))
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
