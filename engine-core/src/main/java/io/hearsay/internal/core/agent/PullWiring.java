package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.node.OriginLifecycle;
import io.hearsay.internal.core.probe.Suspicions;
import io.hearsay.internal.core.pull.Advertiser;
import io.hearsay.internal.core.pull.GapWarnings;
import io.hearsay.internal.core.pull.PullRequester;
import io.hearsay.internal.core.pull.PullResponder;
import io.hearsay.internal.core.pull.StartPositions;
import io.hearsay.internal.core.pull.SyncWriter;
import io.hearsay.internal.core.reliability.AckSender;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Creates the components that acknowledge, advertise, request and serve messages.
 */
final class PullWiring
{
    final AckSender ackSender;
    final OriginLifecycle lifecycle;
    final GapWarnings gapWarnings;
    final StartPositions startPositions;
    final PullRequester requester;
    final SyncWriter syncWriter;
    final Advertiser advertiser;
    final Suspicions suspicions;
    final PullResponder responder;

    PullWiring(final NodeComponents node, final PacketTransport transport)
    {
        ackSender = new AckSender(
            node.env, node.localNode, node.topology, node.store, node.peers, node.sender,
            transport::receiveBufferLength);
        lifecycle = new OriginLifecycle(node.env, node.localNode, node.store);
        gapWarnings = new GapWarnings(node.env, node.credentials != null);
        startPositions = new StartPositions(
            node.env, node.store, node.peers, ackSender, gapWarnings, node.authenticator != null);
        syncWriter = new SyncWriter(node.env, node.localNode, node.store, node.peers, node.sender, node.table);
        advertiser = new Advertiser(node.env, node.rtt, node.store.origins(), node.peers, node.sender, syncWriter);
        requester = new PullRequester(
            node.env, node.topology, node.store, node.peers, node.sender, ackSender, advertiser, gapWarnings);
        lifecycle.addHandler(startPositions);
        lifecycle.addHandler(requester);
        suspicions = new Suspicions(node.env, node.localNode, node.peers, node.sender, syncWriter);
        responder = new PullResponder(node.env, node.localNode, node.store, node.peers, node.sender, syncWriter);
    }
}
