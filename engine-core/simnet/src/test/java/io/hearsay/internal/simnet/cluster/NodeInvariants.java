package io.hearsay.internal.simnet.cluster;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.spi.ClientPort;

/**
 * What is always true of one node's counters, and of what its clients got: looked at in each of its duty cycles, or
 * once a millisecond if there are more.
 */
final class NodeInvariants
{
    private static final long INTERVAL_NS = 1_000_000;

    private static final CounterDescriptor[] FATES_OF_COPIES =
    {
        CounterDescriptor.MESSAGES_BY_PUSH,
        CounterDescriptor.MESSAGES_BY_PULL,
        CounterDescriptor.DUPLICATES_DROPPED,
        CounterDescriptor.BELOW_BASE,
        CounterDescriptor.REJECTED_LOG_FULL,
        CounterDescriptor.REJECTED_BEYOND_WINDOW,
        CounterDescriptor.REJECTED_ORIGINS_FULL,
        CounterDescriptor.REJECTED_HOLES_FULL,
        CounterDescriptor.REJECTED_LOCAL_ORIGIN,
        CounterDescriptor.REJECTED_ORIGIN_MAC,
    };

    private final SimulatedNode node;
    private long nextNs;

    NodeInvariants(final SimulatedNode node)
    {
        this.node = node;
    }

    /**
     * The node ended a duty cycle.
     *
     * @throws AssertionError if something does not hold.
     */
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
        long fates = 0;
        for (final CounterDescriptor fate : FATES_OF_COPIES)
        {
            fates += get(fate);
        }
        require(fates == get(CounterDescriptor.PAYLOAD_COPIES), "messages received without a fate", fates);

        final long published =
            get(CounterDescriptor.MESSAGES_PUBLISHED) + get(CounterDescriptor.MESSAGES_POINT_TO_POINT);
        final long used = takenCount() - get(CounterDescriptor.PUBLICATIONS_REJECTED); // those may be no messages
        if (used > 0 && !node.ledger().hasForgeries(node.nodeId()))
        {
            final long offered = node.ledger().offeredCount(node.nodeId()) +
                node.directedLedger().offeredCount(node.nodeId());
            require(used <= offered, "took more messages from clients than they offered", offered);
        }
        require(get(CounterDescriptor.MESSAGES_CONFIRMED) <= published, "confirmed more than it published", published);

        long received = 0;
        for (int i = 0; i < node.clients().size(); i++)
        {
            final SimulatedClient client = node.clients().get(i);
            received += client.receivedCount();
            require(client.closedCount() <= 1, "closed a client more than once", client.id());
            require(client.lostCount(DeliveryDescriptor.GAP_CAUSE_LOST) <= get(CounterDescriptor.GAPS_DECLARED),
                "told of more losses than it declared: client", client.id());
            require(
                client.lostCount(DeliveryDescriptor.GAP_CAUSE_SLOW_CONSUMER) <= get(CounterDescriptor.OBSERVERS_MISSED),
                "told of more missed messages than it counted: client", client.id());
            require(!client.isObserver() || client.closedReason() != ClientPort.CLOSED_TOO_SLOW,
                "waited for an observer: client", client.id());
        }
        require(received <= get(CounterDescriptor.MESSAGES_DELIVERED), "clients got more than it delivered", received);
    }

    /**
     * Messages of clients that the node took out of their rings.
     */
    long takenCount()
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
        requireAtMost(CounterDescriptor.ACK_WINDOWS_OPEN, EngineOption.ACK_WINDOWS);
        requireAtMost(
            CounterDescriptor.ORIGINS,
            node.settings().get(EngineOption.MAX_ORIGINS) + get(CounterDescriptor.IDS_RENEWED));
        requireAtMost(CounterDescriptor.PEERS_LIVE, EngineOption.MAX_PEERS);
        requireAtMost(CounterDescriptor.PEERS_LIVE, get(CounterDescriptor.PACKETS_RECEIVED)); // heard from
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

    private void require(final boolean isTrue, final String what, final long value)
    {
        if (!isTrue)
        {
            throw new AssertionError(node.address() + ": " + what + " " + value);
        }
    }
}
