package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.publish.Publisher;
import io.hearsay.internal.core.push.ProbeTimer;
import io.hearsay.internal.core.push.PushWriter;
import io.hearsay.internal.core.push.Pusher;
import io.hearsay.internal.core.push.Relay;
import io.hearsay.internal.core.push.RelayControl;
import io.hearsay.internal.core.reliability.AckWindows;
import io.hearsay.internal.core.reliability.OutboundStreams;
import io.hearsay.internal.core.reliability.SlowMemberMonitor;
import io.hearsay.internal.core.security.signing.BroadcastSigner;
import io.hearsay.internal.core.security.signing.BurstSigner;
import io.hearsay.internal.core.security.signing.NoSigner;
import io.hearsay.internal.core.table.TableWriter;

/**
 * Creates the components that publish messages, push them to peers and track their ACKs.
 */
final class PushWiring
{
    final OutboundStreams streams;
    final SlowMemberMonitor monitor;
    final Publisher publisher;
    final BroadcastSigner signer;
    final AckWindows ackWindows;
    final Pusher pusher;
    final Relay relay;
    final ProbeTimer probeTimer;

    PushWiring(final NodeComponents node, final PullWiring pull)
    {
        streams = new OutboundStreams(node.env, node.localNode, node.store, node.peers, node.sender);
        node.peers.handler(streams);
        node.store.liveness(streams::isLive);
        monitor = streams.monitor();
        signer = node.authenticator == null ?
            new NoSigner() : new BurstSigner(node.env, node.store, node.authenticator);
        publisher = new Publisher(
            node.env, node.localNode, node.store, node.sender, new TableWriter(node.table, node.tableHealth), signer,
            streams, pull.lifecycle);
        ackWindows = new AckWindows(node.settings.ackWindowCount(), pull.advertiser::advertise, node.env);
        final PushWriter writer = new PushWriter(node.env, node.store.log(), node.peers, node.sender, ackWindows);
        relay = new Relay(node.env, node.store.origins(), node.peers, node.sender, ackWindows);
        final RelayControl relayControl = new RelayControl(
            node.env, node.topology, node.peers, node.sender, streams.broadcast(), relay, monitor);
        pusher = new Pusher(node.env, node.store, streams, writer, pull.advertiser, monitor, relayControl, signer);
        probeTimer = new ProbeTimer(
            node.env, node.topology, node.peers, node.sender, streams, pull.syncWriter, relayControl);
    }
}
