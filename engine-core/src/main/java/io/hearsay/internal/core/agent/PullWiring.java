package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.pull.AdvertisedRanges;
import io.hearsay.internal.core.pull.HotOrigins;
import io.hearsay.internal.core.pull.LossDetector;
import io.hearsay.internal.core.pull.OrderReserve;
import io.hearsay.internal.core.pull.OriginLifecycle;
import io.hearsay.internal.core.pull.PullRequester;
import io.hearsay.internal.core.pull.PullResponder;
import io.hearsay.internal.core.pull.SyncWriter;

/**
 * Creates the anti-entropy components, which advertise stored messages, request missing messages and serve requests
 * from peers.
 */
final class PullWiring
{
    final AdvertisedRanges advertisedRanges;
    final OrderReserve reserve;
    final PullRequester requester;
    final OriginLifecycle lifecycle;
    final SyncWriter syncWriter;
    final HotOrigins hotOrigins;
    final PullResponder responder;

    PullWiring(final NodeComponents node)
    {
        advertisedRanges =
            new AdvertisedRanges(node.counters, node.peers, AdvertisedRanges.capacity(node.store.origins().capacity()));
        reserve = new OrderReserve(node.clock, node.topology, node.rtt, node.store, node.settings, advertisedRanges);
        requester = new PullRequester(
            node.clock, node.rtt, node.store, node.peers, node.sender, node.settings, node.counters, advertisedRanges,
            reserve);
        final LossDetector lossDetector = new LossDetector(
            node.clock, node.topology, node.rtt, node.store, node.peers, node.counters, advertisedRanges,
            node.authenticator != null, node.settings);
        lifecycle = new OriginLifecycle(
            node.clock, node.localNode, node.store, node.peers, node.settings, node.counters, advertisedRanges,
            requester, lossDetector);
        syncWriter =
            new SyncWriter(node.clock, node.store.ranges(), node.peers, node.sender, node.table, node.counters);
        hotOrigins = new HotOrigins(
            node.clock, node.topology, node.rtt, node.store.origins(), node.peers, node.sender, node.counters,
            syncWriter);
        responder = new PullResponder(
            node.clock, node.localNode, node.store, node.peers, node.sender, node.settings, node.counters, syncWriter);
    }
}
