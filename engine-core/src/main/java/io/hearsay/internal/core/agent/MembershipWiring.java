package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.membership.AddressBook;
import io.hearsay.internal.core.membership.CertificatePolicy;
import io.hearsay.internal.core.membership.MemberSync;
import io.hearsay.internal.core.membership.Members;
import io.hearsay.internal.core.replication.TableSync;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.core.table.TableMaintenance;
import io.hearsay.internal.core.wire.BatchFlyweight;

/** Creates the components that replicate the tables and maintain the cluster membership. */
final class MembershipWiring
{
    final TableMaintenance tableMaintenance;
    final TableSync tableSync;
    final Members members;
    final MemberSync memberSync;
    final AddressBook addressBook;

    MembershipWiring(
        final NodeComponents node,
        final PacketTransport transport,
        final ProbeWiring probes,
        final PullWiring pull,
        final PushWiring push,
        final MemberEntry self)
    {
        tableSync = new TableSync(
            node.clock, node.topology, node.peers, node.sender, node.table, node.tableHealth,
            push.publisher, node.settings, node.counters);
        tableMaintenance = new TableMaintenance(node.table, node.localNode::id, push.streams::isLive, node.counters);
        members = new Members(
            node.clock, node.localNode, node.peers, probes.security, node.settings, node.counters, node.errorHandler,
            transport, push.publisher.newBroadcastOutbox(BatchFlyweight.MEMBER_TOPIC), node.store, self);
        memberSync = new MemberSync(
            node.clock, node.topology, node.sender, node.settings, node.counters, members, push.publisher,
            probes.security);
        pull.syncWriter.memberDigestWriter(memberSync::putDigest);
        addressBook = new AddressBook(
            node.clock, node.localNode, node.peers, node.settings, node.counters, node.errorHandler, transport,
            members);
        if (probes.security instanceof CertificatePolicy certificates)
        {
            certificates.bind(node.clock, node.peers, probes, members);
        }
        else
        {
            // With certificates, a publisher cannot open packets from this node before a handshake.
            pull.ackSender.memberAddresses(addressBook::addressOf);
        }
    }
}
