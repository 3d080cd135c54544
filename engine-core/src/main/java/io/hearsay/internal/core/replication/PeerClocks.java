package io.hearsay.internal.core.replication;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;

/** Reads the clocks of other nodes, to which the deadlines in their table entries refer. */
public record PeerClocks(CycleClock clock, PeerTable peers)
{
    private static final long MAX_DIFFERENCE_US = 1_000_000;
    private static final long NO_READING = Long.MIN_VALUE;

    /**
     * Returns the current time of a batch's publisher in microseconds since the epoch. A publisher that is not a peer
     * and was not one recently is assumed to agree with this node. The time cannot precede the batch's publication.
     */
    long nowUs(final long publisherId, final DirectBuffer buffer, final int batch)
    {
        return Math.max(clockUs(publisherId, clock.nowUs()), BatchFlyweight.publishedMs(buffer, batch) * 1_000);
    }

    /**
     * Returns true if this node has no reading of the clock of a batch's publisher, and that clock may differ from its
     * own. An old batch cannot be distinguished from a batch whose publisher's clock is behind.
     */
    boolean isUnknown(final long publisherId, final DirectBuffer buffer, final int batch)
    {
        return Math.abs(BatchFlyweight.publishedMs(buffer, batch) * 1_000 - clock.nowUs()) > MAX_DIFFERENCE_US &&
            clockUs(publisherId, NO_READING) == NO_READING;
    }

    private long clockUs(final long nodeId, final long defaultUs)
    {
        final Peer peer = peers.find(nodeId);
        return peer != null && peer.hasTimestamp() ? peer.clockUs(clock.nowNs()) :
            peers.formerClocks().clockUs(nodeId, clock.nowNs(), defaultUs);
    }
}
