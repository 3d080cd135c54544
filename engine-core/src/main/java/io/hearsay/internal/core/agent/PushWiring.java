package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.push.Publisher;
import io.hearsay.internal.core.push.PushOutcome;
import io.hearsay.internal.core.push.Pusher;
import io.hearsay.internal.core.reliability.AckWindows;
import io.hearsay.internal.core.reliability.CongestionWindow;
import io.hearsay.internal.core.reliability.RetransmitBuffer;

/**
 * Creates the components that publish messages and send them to peers, including retransmission and congestion control.
 */
final class PushWiring
{
    final CongestionWindow congestionWindow;
    final RetransmitBuffer retransmitBuffer;
    final Publisher publisher;
    final AckWindows ackWindows;
    final Pusher pusher;

    PushWiring(final NodeComponents node, final ProbeWiring probes, final PullWiring pull)
    {
        congestionWindow = new CongestionWindow(
            node.sender.maxDatagramLength(),
            node.store.log().capacity() / 2,
            node.settings.get(EngineOption.SOCKET_BUFFER_LENGTH) / 4);
        retransmitBuffer = new RetransmitBuffer(
            node.clock, node.localNode, node.topology, node.rtt, node.store, node.peers, node.staleBits, node.sender,
            node.settings, node.counters, node.errorHandler);
        publisher = new Publisher(
            node.clock, node.localNode, node.store, node.peers, node.sender, node.table, node.authenticator,
            node.settings, node.counters, retransmitBuffer, pull.lifecycle, pull.reserve, congestionWindow);
        final PushOutcome pushOutcome = new PushOutcome(
            node.clock, node.rtt, node.peers, node.counters, pull.hotOrigins, retransmitBuffer, congestionWindow,
            probes.pathMtuProber);
        ackWindows = new AckWindows(
            node.settings.getInt(EngineOption.ACK_WINDOWS),
            node.topology.maxFanout(),
            node.sender.bodyLength(node.sender.maxDatagramLength()),
            node.settings.get(EngineOption.ACK_TIMEOUT),
            pushOutcome,
            node.counters);
        pusher = new Pusher(
            node.clock, node.localNode, node.topology, node.rtt, node.store, node.peers, node.sender, node.counters,
            ackWindows, pull.hotOrigins, retransmitBuffer, publisher, congestionWindow);
    }
}
