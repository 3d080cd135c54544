package io.hearsay.internal.simnet.cluster;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.simnet.SimulatedNetwork;

/**
 * Waits until the clients of a {@link SimulatedCluster} have received all required messages, and checks that the
 * counters agree with the deliveries.
 * <p>
 * For each running origin, a client must receive every message from a start sequence onward, or a gap notification in
 * its place. A node that is at least as old as the origin starts at the first message. Any other node starts no later
 * than the first message that was delivered or reported as lost. If no partition or pause occurred, it also receives
 * the messages that were published after both nodes had joined and the origin had assigned the start position.
 */
final class ConvergenceCheck
{
    /** The time within which newly started nodes are expected to discover each other. */
    private static final long JOIN_NS = 200_000_000;

    private static final long INTERVAL_NS = 10_000_000;

    private final SimulatedCluster cluster;
    private boolean isDisturbed;

    ConvergenceCheck(final SimulatedCluster cluster)
    {
        this.cluster = cluster;
    }

    /** Implements {@link SimulatedCluster#settle}. */
    long settle(final long maxDurationNs)
    {
        final SimulatedNetwork network = cluster.network();
        network.heal();
        network.filter(null);
        cluster.nodes().forEach((node) -> node.clients().forEach(SimulatedClient::resume));
        final long startNs = network.nowNs();
        String outstanding = firstProblem();
        while (outstanding != null && network.nowNs() - startNs < maxDurationNs)
        {
            cluster.run(INTERVAL_NS);
            outstanding = firstProblem();
        }
        checkInvariants();
        if (outstanding != null)
        {
            throw cluster.failure(
                "The cluster did not converge within " + maxDurationNs / 1_000 + " µs: " + outstanding, null);
        }

        return network.nowNs() - startNs;
    }

    private void checkInvariants()
    {
        try
        {
            cluster.nodes().stream().filter(SimulatedNode::isRunning).forEach(node -> node.invariants().check());
        }
        catch (final AssertionError error)
        {
            throw cluster.failure(error.getMessage(), error);
        }
    }

    /** Describes the first outstanding delivery or counter mismatch, or returns null if the cluster has converged. */
    private String firstProblem()
    {
        final String outstanding = outstanding();
        final String outstandingPointToPoint =
            outstanding == null ? cluster.pointToPointLedger().outstanding(cluster.nodes()) : null;
        if (outstanding != null || outstandingPointToPoint != null)
        {
            return outstanding == null ? outstandingPointToPoint : outstanding;
        }

        for (final SimulatedNode node : cluster.nodes())
        {
            if (node.isRunning())
            {
                final String mismatch = counterMismatch(node);
                if (mismatch != null)
                {
                    return mismatch;
                }
            }
        }

        return null;
    }

    /** Describes the first outstanding broadcast delivery, or returns null if there is none. */
    private String outstanding()
    {
        isDisturbed = cluster.isDisturbed();
        final List<SimulatedNode> origins = cluster.nodes().stream()
            .filter((node) -> node.isRunning() && node.counter(CounterDescriptor.MESSAGES_PUBLISHED) > 0).toList();
        for (final SimulatedNode node : cluster.nodes())
        {
            final String outstanding = node.isRunning() ? outstandingAt(node, origins) : null;
            if (outstanding != null)
            {
                return node.address() + " " + outstanding;
            }
        }

        return null;
    }

    private String outstandingAt(final SimulatedNode node, final List<SimulatedNode> origins)
    {
        final DeliveryLedger ledger = cluster.ledger();
        final long offered =
            ledger.offeredCount(node.nodeId()) + cluster.pointToPointLedger().offeredCount(node.nodeId());
        final long consumed = node.invariants().consumedCount();
        if (consumed < offered && !ledger.hasForgeries(node.nodeId()) &&
            node.counter(CounterDescriptor.PUBLICATIONS_ABANDONED) == 0 && !hasCrashedClient(node))
        {
            return "consumed only " + consumed + " of " + offered + " messages from its clients";
        }

        for (final SimulatedClient client : node.clients())
        {
            // A slow observer learns only how many messages it missed, so only its totals can be checked.
            final boolean isServed = !client.isClosed() && !client.isDead() && missedCount(client) == 0;
            for (int i = 0; isServed && i < origins.size(); i++)
            {
                final SimulatedNode origin = origins.get(i);
                final long published = publishedFor(client, origin);
                final long first = firstRequired(client, origin);
                final long outstanding = ledger.nextOutstanding(client, origin.nodeId(), first, published);
                if (outstanding <= published)
                {
                    return "has not delivered to client " + client.id() + " message " + outstanding + " of " +
                        published +
                        " of " +
                        origin.address();
                }
                final long fragment =
                    hasPublishedAllFragments(origin) ? ledger.incomplete(client, origin.nodeId(), published) : 0;
                if (fragment > 0)
                {
                    return "delivered to client " + client.id() + " some fragments of message " + fragment + " of " +
                        origin.address() +
                        " but neither the rest nor a gap";
                }
            }
        }

        return null;
    }

    /** Returns true if the node published all fragments of every fragmented message. */
    private static boolean hasPublishedAllFragments(final SimulatedNode origin)
    {
        return origin.counter(CounterDescriptor.IDS_RENEWED) == 0 &&
            origin.counter(CounterDescriptor.PUBLICATIONS_ABANDONED) == 0 &&
            origin.counter(CounterDescriptor.PUBLICATIONS_REJECTED) == 0;
    }

    private long firstRequired(final SimulatedClient client, final SimulatedNode origin)
    {
        final SimulatedNode node = client.node();
        final long published = origin.counter(CounterDescriptor.MESSAGES_PUBLISHED);
        long first = cluster.ledger().lowest(client, origin.nodeId(), published + 1);
        if (node.predates(origin) && node.counter(CounterDescriptor.ORIGINS_EVICTED) == 0)
        {
            first = 1;
        }
        else if (!isDisturbed)
        {
            final long joinedNs = Math.max(Math.max(node.startNs(), origin.startNs()), client.attachedNs()) + JOIN_NS;
            final Peer member = origin.agent().state().peers.find(node.agent().nodeId());
            final long assigned = member == null ? 0 : member.broadcastProgress().start();
            first = Math.min(first, Math.max(assigned, origin.publishedBefore(joinedNs)) + 1);
        }

        return client.attachedNs() == node.startNs() ?
            first : Math.max(first, origin.publishedBefore(client.attachedNs() + JOIN_NS) + 1);
    }

    private String counterMismatch(final SimulatedNode node)
    {
        final long accepted =
            node.messages(CounterDescriptor.MESSAGES_BY_PUSH) + node.messages(CounterDescriptor.MESSAGES_BY_PULL) -
            node.counter(CounterDescriptor.MESSAGES_DISCARDED);
        final long declared = node.counter(CounterDescriptor.GAPS_DECLARED);
        long received = 0;
        for (final SimulatedClient client : node.clients())
        {
            received += client.receivedCount();
            final boolean receivesAll = client.attachedNs() == node.startNs() && !client.isPublishOnly() &&
                !client.deliversLocal() && !client.isClosed() && !client.isDead();
            final long reported = client.lostCount(DeliveryDescriptor.GAP_CAUSE_LOST) + missedCount(client);
            final long local = cluster.ledger().publishedByOthers(client);
            if (receivesAll && accepted + local + declared != client.receivedCount() + reported)
            {
                return node.address() + " accepted " + accepted + " remote and " + local +
                    " local messages and declared " + declared + " lost, but client " +
                    client.id() + " received " + client.receivedCount() + " messages and gap notifications for " +
                    reported;
            }
        }

        final long delivered = node.counter(CounterDescriptor.MESSAGES_DELIVERED);
        return received != delivered && !hasCrashedClient(node) ?
            node.address() + " delivered " + delivered + " messages, but its clients received " + received : null;
    }

    /**
     * Returns the number of messages that an origin published. Returns 0 if the client has seen none of them and all
     * were published under a previous node ID, which a new node may never discover.
     */
    private long publishedFor(final SimulatedClient client, final SimulatedNode origin)
    {
        final DeliveryLedger ledger = cluster.ledger();
        final long published = origin.counter(CounterDescriptor.MESSAGES_PUBLISHED);
        final boolean isUnknown =
            ledger.accountedCount(client, origin.nodeId()) == 0 && ledger.isOfFormerId(origin.nodeId(), published);
        return isUnknown ? 0 : published;
    }

    private static long missedCount(final SimulatedClient client)
    {
        return client.lostCount(DeliveryDescriptor.GAP_CAUSE_SLOW_CONSUMER);
    }

    private static boolean hasCrashedClient(final SimulatedNode node)
    {
        return node.clients().stream().anyMatch(SimulatedClient::isDead);
    }
}
