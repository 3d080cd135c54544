package io.hearsay.internal.simnet.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.rings.DeliveryDescriptor;

/**
 * Records every point-to-point message in a {@link SimulatedCluster}. Fails immediately if a client receives a
 * duplicate or a message for another node, or if a client receives a message out of order.
 */
public final class PointToPointLedger
{
    private final DeliveryLedger broadcasts;
    /** Maps every ID that a node has used to the ID with which the node started. */
    private final Map<Long, Long> firstIds = new HashMap<>();
    private final Map<Route, Offers> offers = new HashMap<>();
    private final Map<Route, Map<SimulatedClient, Account>> accounts = new HashMap<>();

    PointToPointLedger(final DeliveryLedger broadcasts)
    {
        this.broadcasts = broadcasts;
    }

    /** A sender and a receiver, identified by the node IDs with which they started. */
    private record Route(long from, long to)
    {
    }

    /** Returns the number of point-to-point messages offered on a node, counting each fragment separately. */
    public long offeredCount(final long from)
    {
        return offers.entrySet().stream()
            .filter((entry) -> entry.getKey().from == from).mapToLong((entry) -> entry.getValue().fragmentCount).sum();
    }

    /** Registers a point-to-point message that a scripted peer sends. */
    public void onOffered(final long from, final long to, final int topic, final byte[] payload)
    {
        onOffered(from, to, topic, payload, true);
    }

    void onOffered(
        final long from, final long to, final int topic, final byte[] payload, final boolean isDestinationRunning)
    {
        final Offers known = offers.computeIfAbsent(route(from, to), (key) -> new Offers());
        known.count++;
        known.fragmentCount += broadcasts.fragmentsOf(payload).size();
        known.toStoppedNodeCount += isDestinationRunning ? 0 : 1;
        known.contents.merge(new Content(topic, payload), 1, Integer::sum);
    }

    /** Checks a point-to-point message or fragment that a client received. */
    void onReceived(final SimulatedClient client, final ReceivedMessage message)
    {
        final Route route = route(message.origin(), client.node().nodeId());
        require(offers.containsKey(route), client, "received a message that was not sent to its node", message);
        final Account account = account(client, message);
        final long sequence = message.sequence() - Origin.MAX_SEQUENCE;
        // Sequences restart when either node changes its ID.
        if (client.node().ids().size() == 1 && message.origin() == route.from)
        {
            require(account.received.add(sequence, sequence), client, "received a message twice", message);
            require(sequence > account.last, client, "received a message out of order", message);
            account.last = sequence;
        }
    }

    /** Checks a complete message, after any reassembly, against the offered messages. */
    void onComplete(final SimulatedClient client, final ReceivedMessage message)
    {
        final Offers known = offers.get(route(message.origin(), client.node().nodeId()));
        final Content content = new Content(message.topic(), message.payload());
        require(
            known.contents.containsKey(content), client, "received a message that was not sent to its node", message);
        final Account account = account(client, message);
        final int copies = account.contents.merge(content, 1, Integer::sum);
        require(copies <= known.contents.get(content), client, "received more copies than were sent", message);
        account.receivedCount++;
    }

    private Account account(final SimulatedClient client, final ReceivedMessage message)
    {
        return accounts.computeIfAbsent(route(message.origin(), client.node().nodeId()), (key) -> new HashMap<>())
            .computeIfAbsent(client, (key) -> new Account());
    }

    void onId(final long id, final long firstId)
    {
        firstIds.put(id, firstId);
    }

    private Route route(final long from, final long to)
    {
        return new Route(firstIds.getOrDefault(from, from), firstIds.getOrDefault(to, to));
    }

    /** Checks that a sender is not notified of more undeliverable messages than it sent. */
    void onUndeliverable(final SimulatedNode from, final long to)
    {
        final Offers known = offers.get(route(from.nodeId(), to));
        final long reported = from.clients().stream().mapToLong((sender) -> sender.undeliverableCount(to)).sum();
        if (known != null && reported > known.count)
        {
            throw new AssertionError(from.address() + " reported that " + Long.toHexString(to) + " did not receive " +
                reported + " messages, but sent " + known.count);
        }
    }

    /** Records a gap in the point-to-point stream to the client's node. */
    void onGap(final SimulatedClient client, final ReceivedGap gap)
    {
        accounts.computeIfAbsent(route(gap.origin(), client.node().nodeId()), (key) -> new HashMap<>())
            .computeIfAbsent(client, (key) -> new Account()).lostCount += gap.last() - gap.first() + 1;
    }

    /**
     * Describes the first point-to-point stream with messages that were neither delivered nor reported as lost to the
     * sender or the receiver. Returns null if there is no such stream.
     */
    String outstanding(final List<SimulatedNode> nodes)
    {
        final List<SimulatedNode> running = new ArrayList<>(nodes);
        running.removeIf((node) -> !node.isRunning() || node.clients().isEmpty() || node.ids().size() > 1);
        for (final SimulatedNode from : running)
        {
            final String unreported = unreported(from);
            if (unreported != null)
            {
                return unreported;
            }
            for (final SimulatedNode to : running)
            {
                final Offers known = offers.get(new Route(from.nodeId(), to.nodeId()));
                final SimulatedClient client = to.client();
                if (known == null || client.isClosed() || client.isDead() || client.isPublishOnly() ||
                    from.clients().stream().anyMatch(PointToPointLedger::mayMissReports))
                {
                    continue;
                }

                final Account account =
                    accounts.getOrDefault(new Route(from.nodeId(), to.nodeId()), Map.of()).get(client);
                final long reported = from.clients().stream()
                    .mapToLong((sender) -> sender.undeliverableCount(to.nodeId())).sum();
                final long arrived = account == null ? 0 : account.receivedCount + account.lostCount;
                if (arrived + reported < known.count)
                {
                    return to.address() + " received " + arrived + " of " + known.count +
                        " point-to-point messages from " +
                        from.address() + ", and " + reported + " were reported as undeliverable";
                }
            }
        }

        return null;
    }

    /** Describes the messages to a stopped node that have not been reported as undeliverable, or returns null. */
    private String unreported(final SimulatedNode from)
    {
        for (final Map.Entry<Route, Offers> entry : offers.entrySet())
        {
            final long to = entry.getKey().to;
            final long reported = from.clients().stream().mapToLong((sender) -> sender.undeliverableCount(to)).sum();
            if (entry.getKey().from == from.nodeId() && reported < entry.getValue().toStoppedNodeCount &&
                from.clients().stream().noneMatch(PointToPointLedger::mayMissReports))
            {
                return from.address() + " reported only " + reported + " of " + entry.getValue().toStoppedNodeCount +
                    " undeliverable messages to the stopped node " + Long.toHexString(to);
            }
        }

        return null;
    }

    private static boolean mayMissReports(final SimulatedClient client)
    {
        return client.isClosed() || client.isDead() || client.isPublishOnly() ||
            client.lostCount(DeliveryDescriptor.GAP_CAUSE_SLOW_CONSUMER) > 0;
    }

    private static void require(
        final boolean isTrue, final SimulatedClient client, final String description, final ReceivedMessage message)
    {
        if (!isTrue)
        {
            throw new AssertionError(
                "Client " + client.id() + " of " + client.node().address() + " " + description + ": " +
                Long.toHexString(message.origin()) + "/" + (message.sequence() - Origin.MAX_SEQUENCE));
        }
    }

    /** The point-to-point messages that one node offered to another. */
    private static final class Offers
    {
        private final Map<Content, Integer> contents = new HashMap<>();
        private long count;
        private long fragmentCount;
        /** The number of messages that were offered after the destination had stopped. */
        private long toStoppedNodeCount;
    }

    /** The point-to-point messages that one client received from one sender. */
    private static final class Account
    {
        private final Map<Content, Integer> contents = new HashMap<>();
        private final SequenceSet received = new SequenceSet();
        private long receivedCount;
        private long lostCount;
        private long last;
    }
}
