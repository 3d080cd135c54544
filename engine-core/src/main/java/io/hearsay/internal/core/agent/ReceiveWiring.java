package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.receive.Acceptor;
import io.hearsay.internal.core.receive.AckReceiver;
import io.hearsay.internal.core.receive.IdRenewal;
import io.hearsay.internal.core.receive.OriginGate;
import io.hearsay.internal.core.receive.PacketDispatcher;
import io.hearsay.internal.core.receive.PacketReceiver;
import io.hearsay.internal.core.receive.Rejections;
import io.hearsay.internal.core.receive.Releaser;
import io.hearsay.internal.core.receive.StreamLeases;
import io.hearsay.internal.core.receive.SyncReceiver;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Creates the components that validate, dispatch and acknowledge incoming packets.
 */
final class ReceiveWiring
{
    final IdRenewal idRenewal;
    final PacketReceiver packetReceiver;
    final OriginGate originGate;
    final Releaser releaser;

    ReceiveWiring(
        final NodeComponents node,
        final PacketTransport transport,
        final PacketProtection protection,
        final ProbeWiring probes,
        final PullWiring pull,
        final PushWiring push,
        final MembershipWiring membership,
        final long clockOffsetUs)
    {
        idRenewal = new IdRenewal(
            node.clock, node.localNode, node.store.origins(), node.peers, node.sender, node.random, node.counters,
            node.errorHandler, push.streams, pull.lifecycle, pull.advertiser, probes.security, transport,
            clockOffsetUs);
        releaser = new Releaser(
            node.clock, node.store, node.counters, membership.members.list(), node.entryReceiver, membership.tableSync,
            membership.memberSync, pull.responder, pull.ackSender);
        final Acceptor acceptor = new Acceptor(
            node.clock, node.localNode, node.store, releaser, node.counters, pull.lifecycle, pull.startPositions,
            pull.requester, pull.ackSender);
        originGate = node.authenticator == null ? null : new OriginGate(
            node.clock, node.localNode, node.store.origins(), node.peers, node.counters, node.authenticator, acceptor,
            probes.security::requestCredential);
        final StreamLeases leases = new StreamLeases(node.clock, node.settings.get(EngineOption.PEER_TIMEOUT));
        final SyncReceiver syncReceiver = new SyncReceiver(
            node.clock, node.localNode, node.rtt, node.store.origins(), node.sender, node.table, node.counters,
            pull.lifecycle, pull.startPositions, pull.requester, pull.syncWriter, membership.tableSync,
            membership.memberSync, leases,
            pull.suspicions);
        final AckReceiver ackReceiver = new AckReceiver(
            node.clock, node.localNode, node.rtt, node.peers, node.sender, node.settings, node.counters,
            push.ackWindows, push.streams, probes.pathMtuProber, probes.multicastProber);
        final PacketDispatcher dispatcher = new PacketDispatcher(
            node.localNode, node.peers, node.counters, acceptor, originGate, probes.security, pull.ackSender,
            ackReceiver, syncReceiver, pull.responder, membership.memberSync, leases, push.relay);
        final Rejections rejections =
            new Rejections(node.peers, node.counters, node.errorHandler, transport, protection);
        packetReceiver = new PacketReceiver(
            node.clock, node.localNode, node.store.origins(), node.peers, node.counters, protection, rejections,
            dispatcher, idRenewal, probes.security, probes.prober,
            pull.advertiser);
    }
}
