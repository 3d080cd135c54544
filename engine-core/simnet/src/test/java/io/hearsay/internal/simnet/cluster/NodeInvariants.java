package io.hearsay.internal.simnet.cluster;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.DeliveryDescriptor;

/**
 * Checks that a node's counters stay within their limits and agree with its clients' deliveries. The check runs after
 * each duty cycle, but at most once per millisecond.
 */
final class NodeInvariants
{
    private static final long INTERVAL_NS = 1_000_000;

    private static final CounterDescriptor[] RECEIVE_OUTCOMES =
    {
        CounterDescriptor.MESSAGES_BY_PUSH,
        CounterDescriptor.MESSAGES_BY_PULL,
        CounterDescriptor.DUPLICATES_DROPPED,
        CounterDescriptor.REJECTED_LOG_FULL,
        CounterDescriptor.MESSAGES_REJECTED,
        CounterDescriptor.REJECTED_SIGNATURE,
    };

    private final SimulatedNode node;
    private long nextNs;

    NodeInvariants(final SimulatedNode node)
    {
        this.node = node;
    }

    /** Checks the invariants after a duty cycle if a check is due, and throws an AssertionError on a violation. */
    void onCycle(final long nowNs)
    {
        if (nowNs >= nextNs)
        {
            nextNs = nowNs + INTERVAL_NS;
            check();
        }
    }

    void check()
    {
        checkBounds();
        long outcomes = 0;
        for (final CounterDescriptor outcome : RECEIVE_OUTCOMES)
        {
            outcomes += get(outcome);
        }
        require(
            outcomes == get(CounterDescriptor.PAYLOAD_COPIES),
            "the number of received messages differs from the accepted and dropped total of", outcomes);

        final long published =
            get(CounterDescriptor.MESSAGES_PUBLISHED) + get(CounterDescriptor.MESSAGES_POINT_TO_POINT);
        // Rejected records are subtracted because they may not be valid messages.
        final long used = consumedCount() - get(CounterDescriptor.PUBLICATIONS_REJECTED);
        if (used > 0 && !node.ledger().hasForgeries(node.nodeId()))
        {
            final long offered = node.ledger().offeredCount(node.nodeId()) +
                node.pointToPointLedger().offeredCount(node.nodeId());
            require(used <= offered, "consumed more messages than the offered total of", offered);
        }
        require(
            get(CounterDescriptor.MESSAGES_CONFIRMED) <= published,
            "confirmed more messages than the published total of", published);

        long received = 0;
        for (int i = 0; i < node.clients().size(); i++)
        {
            final SimulatedClient client = node.clients().get(i);
            received += client.receivedCount();
            require(client.closedCount() <= 1, "sent more than one close notification to client", client.id());
            require(client.lostCount(DeliveryDescriptor.GAP_CAUSE_LOST) <= get(CounterDescriptor.GAPS_DECLARED),
                "reported undeclared losses to client", client.id());
        }
        require(
            received <= get(CounterDescriptor.MESSAGES_DELIVERED),
            "counted fewer deliveries than the received total of", received);
    }

    /** Returns the number of messages that the node consumed from its clients' publication rings. */
    long consumedCount()
    {
        return node.messages(CounterDescriptor.MESSAGES_PUBLISHED) +
            node.messages(CounterDescriptor.MESSAGES_POINT_TO_POINT) +
            get(CounterDescriptor.BEST_EFFORT_DROPPED) + get(CounterDescriptor.PUBLICATIONS_REJECTED);
    }

    private void checkBounds()
    {
        final long logLength = get(CounterDescriptor.LOG_LENGTH);
        requireAtMost(CounterDescriptor.LOG_USED, logLength);
        requireAtMost(CounterDescriptor.UNACKED_BYTES, logLength);
        requireAtMost(
            CounterDescriptor.ORIGINS,
            node.settings().get(EngineOption.MAX_ORIGINS) + get(CounterDescriptor.IDS_RENEWED));
        requireAtMost(CounterDescriptor.PEERS_LIVE, EngineOption.MAX_PEERS);
        // Every live peer must have sent at least one packet.
        requireAtMost(CounterDescriptor.PEERS_LIVE, get(CounterDescriptor.PACKETS_RECEIVED));
        requireAtMost(CounterDescriptor.CLIENTS, EngineOption.MAX_CLIENTS);
    }

    private void requireAtMost(final CounterDescriptor descriptor, final EngineOption option)
    {
        requireAtMost(descriptor, node.settings().get(option));
    }

    private void requireAtMost(final CounterDescriptor descriptor, final long limit)
    {
        if (get(descriptor) > limit)
        {
            require(false, descriptor.label() + " is " + get(descriptor) + ", more than", limit);
        }
    }

    private long get(final CounterDescriptor descriptor)
    {
        return node.counter(descriptor);
    }

    private void require(final boolean isTrue, final String description, final long value)
    {
        if (!isTrue)
        {
            throw new AssertionError(node.address() + ": " + description + " " + value);
        }
    }
}
