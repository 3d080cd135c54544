package io.hearsay.internal.core.agent;

import java.util.function.Predicate;

import io.hearsay.internal.core.membership.AddressBook;
import io.hearsay.internal.core.membership.MemberLookup;
import io.hearsay.internal.core.membership.MemberSync;
import io.hearsay.internal.core.membership.Members;
import io.hearsay.internal.core.membership.TrustListDistributor;
import io.hearsay.internal.core.replication.InternalPublisher;
import io.hearsay.internal.core.replication.TableSync;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.core.table.TableMaintenance;

/** Creates the components that replicate the tables and maintain the cluster membership. */
final class MembershipWiring
{
    final TableMaintenance tableMaintenance;
    final TableSync tableSync;
    final Members members;
    final MemberSync memberSync;
    final MemberLookup memberLookup;
    final AddressBook addressBook;
    /** This component is null if all nodes encrypt with the shared cluster key. */
    final TrustListDistributor trustListDistributor;

    MembershipWiring(
        final NodeComponents node,
        final PacketTransport transport,
        final ProbeWiring probes,
        final PullWiring pull,
        final PushWiring push,
        final MemberEntry self,
        final Predicate<ClientPort> attachInternal,
        final Members.Listener onMemberEvent)
    {
        final InternalPublisher internalPublisher = new InternalPublisher(node.topology, attachInternal);
        tableSync = new TableSync(
            node.clock, node.localNode, node.topology, node.peers, node.sender, node.table, node.tableHealth,
            push.publisher, node.settings, node.counters);
        tableMaintenance = new TableMaintenance(node.table, node.localNode::id, push.streams::isLive, node.counters);
        members = new Members(
            node.clock, node.localNode, node.peers, node.keys, node.settings, node.counters, node.errorHandler,
            transport, internalPublisher, self, onMemberEvent);
        memberSync =
            new MemberSync(node.clock, node.sender, node.settings, node.counters, members, internalPublisher);
        pull.syncWriter.memberDigestWriter(memberSync::putDigest);
        memberLookup = new MemberLookup(node.clock, node.localNode, node.store, node.peers, members, memberSync);
        addressBook = new AddressBook(
            node.clock, node.localNode, node.peers, node.settings, node.counters, node.errorHandler, transport,
            members);
        if (probes.keyExchange == null)
        {
            // With identities, a publisher cannot open packets from this node until packets have passed both ways.
            pull.ackSender.memberAddresses(addressBook::addressOf);
        }
        trustListDistributor = probes.keyExchange == null ? null :
            new TrustListDistributor(
                node.clock, node.localNode, node.topology, node.peers, node.table, node.keys, node.random,
                node.errorHandler, probes.keyExchange, members, internalPublisher);
    }
}
