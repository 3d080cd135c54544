package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.membership.AddressBook;
import io.hearsay.internal.core.membership.AdmissionEnforcer;
import io.hearsay.internal.core.membership.MemberSync;
import io.hearsay.internal.core.membership.Members;
import io.hearsay.internal.core.membership.RecordVerifier;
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
    /** Is null unless the cluster uses certificates. */
    final AdmissionEnforcer admissionEnforcer;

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
            node.clock, node.localNode, node.peers, node.credentials, node.settings, node.counters, node.errorHandler,
            transport, push.publisher.newBroadcastOutbox(BatchFlyweight.MEMBER_TOPIC), node.store, self);
        memberSync = new MemberSync(
            node.clock, node.topology, node.sender, node.settings, node.counters, members, push.publisher,
            node.credentials == null ? null :
                new RecordVerifier(node.clock, node.peers, node.credentials, probes.credentialExchange));
        pull.syncWriter.memberDigestWriter(memberSync::putDigest);
        addressBook = new AddressBook(
            node.clock, node.localNode, node.peers, node.settings, node.counters, node.errorHandler, transport,
            members);
        if (probes.keyExchange == null)
        {
            // With certificates, a publisher cannot open packets from this node before a handshake.
            pull.ackSender.memberAddresses(addressBook::addressOf);
        }
        admissionEnforcer = node.credentials == null ? null : new AdmissionEnforcer(
            node.clock, node.peers, node.credentials, probes.keyExchange, probes.credentialExchange, members);
    }
}
