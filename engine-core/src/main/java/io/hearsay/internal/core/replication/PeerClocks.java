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

    /**
     * Returns the current time of a batch's publisher in microseconds since the epoch. A publisher that is not a peer
     * and was not one recently is assumed to agree with this node. The time cannot precede the batch's publication.
     */
    long nowUs(final long publisherId, final DirectBuffer buffer, final int batch)
    {
        final Peer peer = peers.find(publisherId);
        final long nowUs = peer != null && peer.hasTimestamp() ? peer.clockUs(clock.nowNs()) :
            peers.formerClocks().clockUs(publisherId, clock.nowNs(), clock.nowUs());
        return Math.max(nowUs, BatchFlyweight.publishedMs(buffer, batch) * 1_000);
    }

    /**
     * Returns true if a batch's publisher is not a peer, and its clock may differ from this node's clock. An old batch
     * cannot be distinguished from a batch whose publisher's clock is behind.
     */
    boolean isUnknown(final long publisherId, final DirectBuffer buffer, final int batch)
    {
        if (Math.abs(BatchFlyweight.publishedMs(buffer, batch) * 1_000 - clock.nowUs()) <= MAX_DIFFERENCE_US)
        {
            return false;
        }

        final Peer peer = peers.find(publisherId);
        return peer == null || !peer.hasTimestamp();
    }
}
