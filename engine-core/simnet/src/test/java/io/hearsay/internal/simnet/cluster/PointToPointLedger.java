package io.hearsay.internal.simnet.cluster;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.rings.DeliveryDescriptor;

/**
 * Knows every message to a single node in a {@link SimulatedCluster}, and fails at once if a client gets one that is
 * for another node, one twice, or, if it is ordered, one out of order.
 */
public final class PointToPointLedger
{
    private final DeliveryLedger broadcasts;
    /** First id of each life of a node, by all its ids. */
    private final Map<Long, Long> firstIds = new HashMap<>();
    private final Map<Way, Offers> offers = new HashMap<>();
    private final Map<Way, Map<SimulatedClient, Account>> accounts = new HashMap<>();

    PointToPointLedger(final DeliveryLedger broadcasts)
    {
        this.broadcasts = broadcasts;
    }

    /** From one life of a node to another, by their first ids. */
    private record Way(long from, long to)
    {
    }

    private record Content(int topic, ByteBuffer payload)
    {
    }

    /** Number of messages that clients of a node offered to single nodes. A long one counts as many as it has parts. */
    public long offeredCount(final long from)
    {
        return offers.entrySet().stream()
            .filter((entry) -> entry.getKey().from == from).mapToLong((entry) -> entry.getValue().partCount).sum();
    }

    /** Number of messages of a node that a client of another one got. */
    public long receivedCount(final SimulatedClient client, final long from)
    {
        final Account account =
            accounts.getOrDefault(new Way(from, client.node().nodeId()), Map.of()).get(client);
        return account == null ? 0 : account.receivedCount;
    }

    /** A message was offered; for a test that speaks for a node of its own. */
    public void onOffered(final long from, final long to, final int topic, final byte[] payload)
    {
        onOffered(from, to, topic, payload, true);
    }

    void onOffered(final long from, final long to, final int topic, final byte[] payload, final boolean isThere)
    {
        final Offers known = offers.computeIfAbsent(way(from, to), (key) -> new Offers());
        known.count++;
        known.partCount += broadcasts.partsOf(payload).size();
        known.vainCount += isThere ? 0 : 1;
        known.contents.merge(new Content(topic, ByteBuffer.wrap(payload)), 1, Integer::sum);
    }

    /** A client got a message, or a part of one. */
    void onReceived(final SimulatedClient client, final ReceivedMessage message)
    {
        final Way way = way(message.origin(), client.node().nodeId());
        require(offers.containsKey(way), client, "got what nobody sent to it", message);
        final Account account = account(client, message);
        final long sequence = message.sequence() - Origin.MAX_SEQUENCE;
        if (client.node().ids().size() == 1 && message.origin() == way.from) // else sequences begin again
        {
            require(account.received.add(sequence, sequence), client, "got a message twice", message);
            require(!client.isOrdered() || sequence > account.last, client, "got out of order", message);
            account.last = sequence;
        }
    }

    /** A client has all of a message. */
    void onWhole(final SimulatedClient client, final ReceivedMessage message)
    {
        final Offers known = offers.get(way(message.origin(), client.node().nodeId()));
        final Content content = new Content(message.topic(), ByteBuffer.wrap(message.payload()));
        require(known.contents.containsKey(content), client, "got what nobody sent to it", message);
        final Account account = account(client, message);
        final int copies = account.contents.merge(content, 1, Integer::sum);
        require(copies <= known.contents.get(content), client, "got more copies than were sent", message);
        account.receivedCount++;
    }

    private Account account(final SimulatedClient client, final ReceivedMessage message)
    {
        return accounts.computeIfAbsent(way(message.origin(), client.node().nodeId()), (key) -> new HashMap<>())
            .computeIfAbsent(client, (key) -> new Account());
    }

    void onId(final long id, final long firstId)
    {
        firstIds.put(id, firstId);
    }

    private Way way(final long from, final long to)
    {
        return new Way(firstIds.getOrDefault(from, from), firstIds.getOrDefault(to, to));
    }

    /** A client was told that a node did not get some of its messages. */
    void onUndeliverable(final SimulatedNode from, final long to)
    {
        final Offers known = offers.get(way(from.nodeId(), to));
        final long told = from.clients().stream().mapToLong((sender) -> sender.undeliverableCount(to)).sum();
        if (known != null && told > known.count)
        {
            throw new AssertionError(from.address() + " was told that " + Long.toHexString(to) + " did not get " +
                told + " messages, but sent " + known.count);
        }
    }

    /** The gap is in what a node sent to the client's node alone. */
    void onGap(final SimulatedClient client, final ReceivedGap gap)
    {
        accounts.computeIfAbsent(way(gap.origin(), client.node().nodeId()), (key) -> new HashMap<>())
            .computeIfAbsent(client, (key) -> new Account()).lostCount += gap.last() - gap.first() + 1;
    }

    /**
     * The first thing that a running node owes to another one: a message that neither came nor was reported, to the
     * client that sent it or to those that should have got it. Null if there is none.
     */
    String owed(final List<SimulatedNode> nodes)
    {
        final List<SimulatedNode> running = new ArrayList<>(nodes);
        running.removeIf((node) -> !node.isRunning() || node.clients().isEmpty() || node.ids().size() > 1);
        for (final SimulatedNode from : running)
        {
            final String untold = untold(from);
            if (untold != null)
            {
                return untold;
            }
            for (final SimulatedNode to : running)
            {
                final Offers known = offers.get(new Way(from.nodeId(), to.nodeId()));
                final SimulatedClient client = to.client();
                if (known == null || client.isClosed() || client.isDead() || client.topics() != null ||
                    from.clients().stream().anyMatch(PointToPointLedger::mayMissReports))
                {
                    continue;
                }

                final Account account =
                    accounts.getOrDefault(new Way(from.nodeId(), to.nodeId()), Map.of()).get(client);
                final long told = from.clients().stream()
                    .mapToLong((sender) -> sender.undeliverableCount(to.nodeId())).sum();
                final long arrived = account == null ? 0 : account.receivedCount + account.lostCount;
                if (arrived + told < known.count)
                {
                    return to.address() + " got " + arrived + " of " + known.count + " messages that " +
                        from.address() + " sent to it alone, which was told of " + told;
                }
            }
        }

        return null;
    }

    /** What a node was not told yet of messages that were for a node that had ended before. */
    private String untold(final SimulatedNode from)
    {
        for (final Map.Entry<Way, Offers> entry : offers.entrySet())
        {
            final long to = entry.getKey().to;
            final long told = from.clients().stream().mapToLong((sender) -> sender.undeliverableCount(to)).sum();
            if (entry.getKey().from == from.nodeId() && told < entry.getValue().vainCount &&
                from.clients().stream().noneMatch(PointToPointLedger::mayMissReports))
            {
                return from.address() + " was told of " + told + " of " + entry.getValue().vainCount +
                    " messages to a node that had ended, " + Long.toHexString(to);
            }
        }

        return null;
    }

    private static boolean mayMissReports(final SimulatedClient client)
    {
        return client.isClosed() || client.isDead() || client.topics() != null && client.topics().length == 0 ||
            client.lostCount(DeliveryDescriptor.GAP_CAUSE_SLOW_CONSUMER) > 0;
    }

    private static void require(
        final boolean isTrue, final SimulatedClient client, final String what, final ReceivedMessage message)
    {
        if (!isTrue)
        {
            throw new AssertionError("client " + client.id() + " of " + client.node().address() + " " + what + ": " +
                Long.toHexString(message.origin()) + "/" + (message.sequence() - Origin.MAX_SEQUENCE));
        }
    }

    /** What was sent from one node to another. */
    private static final class Offers
    {
        private final Map<Content, Integer> contents = new HashMap<>();
        private long count;
        private long partCount;
        /** Offered when the receiver had ended. */
        private long vainCount;
    }

    /** What one client got of that. */
    private static final class Account
    {
        private final Map<Content, Integer> contents = new HashMap<>();
        private final SequenceSet received = new SequenceSet();
        private long receivedCount;
        private long lostCount;
        private long last;
    }
}
