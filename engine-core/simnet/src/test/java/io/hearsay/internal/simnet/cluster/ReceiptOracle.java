package io.hearsay.internal.simnet.cluster;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks the delivery receipts of one node's clients: a confirmed message must be on every peer that has been live and
 * in sync since the message was published. The oracle reads the message log and the peer table, but not the engine's
 * receipt state.
 */
final class ReceiptOracle
{
    private final SimulatedNode node;
    private final Map<PublishingClient, ArrayDeque<Offer>> offered = new IdentityHashMap<>();
    private final Map<PublishingClient, ArrayDeque<Published>> published = new IdentityHashMap<>();
    /** Maps each live peer to the number of the peer table scan since which it has been continuously live. */
    private Map<Peer, Long> live = new IdentityHashMap<>();
    private long peerScan;
    private long publishedPeerScan;
    private long originId;
    private long highest;

    ReceiptOracle(final SimulatedNode node)
    {
        this.node = node;
    }

    /** Records a reliable message that a client offered. */
    void onOffered(final PublishingClient client, final int topic, final byte[] payload)
    {
        final List<byte[]> fragments = node.ledger().fragmentsOf(payload);
        for (final byte[] fragment : fragments)
        {
            offered.computeIfAbsent(client, (key) -> new ArrayDeque<>()).add(new Offer(
                new Content(topic, fragment),
                client.publication().producerPosition(),
                fragments.size() > 1));
        }
    }

    void beforeCycle()
    {
        if (offered.isEmpty() && published.isEmpty())
        {
            return;
        }

        final NodeComponents state = node.agent().state();
        originId = state.localNode.id();
        highest = state.localNode.origin().window.highest();
        peerScan();
        publishedPeerScan = peerScan;
    }

    /** Updates the set of live peers from the peer table. */
    private void peerScan()
    {
        peerScan++;
        final NodeComponents state = node.agent().state();
        int count = 0;
        int knownCount = 0;
        for (int i = 0; i < state.peers.candidateCount(); i++)
        {
            final Peer peer = state.peers.candidatePeer(i);
            if (peer != null && peer.broadcastProgress().isInSync())
            {
                count++;
                knownCount += live.containsKey(peer) ? 1 : 0;
            }
        }
        if (count == knownCount && count == live.size())
        {
            return;
        }

        final Map<Peer, Long> now = new IdentityHashMap<>();
        for (int i = 0; i < state.peers.candidateCount(); i++)
        {
            final Peer peer = state.peers.candidatePeer(i);
            if (peer != null && peer.broadcastProgress().isInSync())
            {
                now.put(peer, live.getOrDefault(peer, peerScan));
            }
        }
        live = now;
    }

    void afterCycle()
    {
        if (offered.isEmpty() && published.isEmpty())
        {
            return;
        }

        peerScan();
        final Map<Content, Long> sequences = offered.isEmpty() ? Map.of() : publishedNow();
        for (final var entry : offered.entrySet())
        {
            final PublishingClient client = entry.getKey();
            final ArrayDeque<Offer> offers = entry.getValue();
            while (!offers.isEmpty() && (offers.peek().position <= client.publication().consumerPosition() ||
                offers.peek().isFragment && sequences.containsKey(offers.peek().content)))
            {
                final Offer offer = offers.poll();
                final Long sequence = sequences.get(offer.content);
                if (sequence != null && sequence > 0)
                {
                    published.computeIfAbsent(client, (key) -> new ArrayDeque<>()).add(new Published(
                        node.agent().nodeId(), sequence, offer.position, publishedPeerScan));
                }
            }
        }
        offered.values().removeIf(ArrayDeque::isEmpty);
        for (final var entry : published.entrySet())
        {
            final PublishingClient client = entry.getKey();
            final ArrayDeque<Published> messages = entry.getValue();
            while (!messages.isEmpty() &&
                messages.peek().position <= Math.max(client.confirmedPosition(), client.unconfirmedPosition()))
            {
                final Published message = messages.poll();
                if (message.position > client.unconfirmedPosition())
                {
                    check(client, message);
                }
            }
        }
        published.values().removeIf(ArrayDeque::isEmpty);
    }

    /**
     * Maps the content of each message published in this duty cycle to its sequence, or to 0 if the content is not
     * unique.
     */
    private Map<Content, Long> publishedNow()
    {
        final NodeComponents state = node.agent().state();
        final Map<Content, Long> sequences = new HashMap<>();
        final long first = state.localNode.id() == originId ? highest + 1 : 1;
        for (long sequence = first; sequence <= state.localNode.origin().window.highest(); sequence++)
        {
            final int record = state.store.index().get(state.localNode.origin().index(), sequence);
            if (record < 0)
            {
                continue;
            }

            final int batch = record + RecordDescriptor.BODY_OFFSET;
            int entry = batch + BatchFlyweight.HEADER_LENGTH;
            for (long i = BatchFlyweight.firstSequence(state.store.log().buffer(), batch); i < sequence; i++)
            {
                entry += BatchFlyweight.ENTRY_HEADER_LENGTH +
                    BatchFlyweight.entryLength(state.store.log().buffer(), entry);
            }
            final UnsafeBuffer log = state.store.log().buffer();
            final int topicLength = BatchFlyweight.hasTopic(log, entry) ? BatchFlyweight.TOPIC_LENGTH : 0;
            final byte[] payload = new byte[BatchFlyweight.entryLength(log, entry) - topicLength];
            log.getBytes(entry + BatchFlyweight.ENTRY_HEADER_LENGTH + topicLength, payload);
            if (BatchFlyweight.isFragment(state.store.log().buffer(), entry))
            {
                // The engine fills in the fragment's sequence distance after the offer, so the comparison ignores that
                // field.
                Arrays.fill(payload, FragmentFlyweight.DISTANCE_OFFSET, FragmentFlyweight.OFFSET_OFFSET, (byte)0);
            }
            if (BatchFlyweight.topic(state.store.log().buffer(), batch) == BatchFlyweight.TABLE_TOPIC)
            {
                clearVersion(new UnsafeBuffer(payload), BatchFlyweight.isFragment(state.store.log().buffer(), entry));
            }
            sequences.merge(
                new Content(BatchFlyweight.entryTopic(log, batch, entry), payload),
                sequence,
                (a, b) -> 0L);
        }

        return sequences;
    }

    /** Clears the version and the dot of a table entry, which the engine assigns after the offer. */
    private static void clearVersion(final UnsafeBuffer payload, final boolean isFragment)
    {
        if (!isFragment || FragmentFlyweight.offsetInMessage(payload, 0) == 0)
        {
            EntryFlyweight.stamp(payload, isFragment ? FragmentFlyweight.HEADER_LENGTH : 0, 0, 0, 0);
        }
    }

    private void check(final PublishingClient client, final Published message)
    {
        for (final SimulatedNode other : node.others())
        {
            final Peer peer = node.agent().state().peers.find(other.agent().nodeId());
            final boolean isRequired = other.isRunning() && !other.ledger().hasForgeries(other.nodeId()) &&
                live.getOrDefault(peer, Long.MAX_VALUE) <= message.peerScan;
            if (isRequired && isMissing(other, message))
            {
                throw new AssertionError(
                    "Client " + client.id() + " of " + node.address() + " received a confirmation for " +
                    Long.toHexString(message.origin) + "/" + message.sequence + ", but " +
                    other.address() + " has not received that message.");
            }
        }
    }

    private static boolean isMissing(final SimulatedNode other, final Published message)
    {
        final NodeComponents state = other.agent().state();
        final Origin origin = state.store.origins().find(message.origin);
        final boolean isAccepted = origin == null ?
            state.store.origins().tombstone(message.origin) >= message.sequence :
            (message.sequence > origin.window.base() || other.counter(CounterDescriptor.ORIGINS_EVICTED) > 0) &&
            origin.window.nextMissing(message.sequence) > message.sequence;
        return !isAccepted || other.clients().stream()
            .anyMatch((client) -> other.ledger().isReportedLost(client, message.origin, message.sequence));
    }

    /** An offered message or fragment. The position is the end of the complete message in the publication ring. */
    private record Offer(Content content, long position, boolean isFragment)
    {
    }

    private record Published(long origin, long sequence, long position, long peerScan)
    {
    }
}
