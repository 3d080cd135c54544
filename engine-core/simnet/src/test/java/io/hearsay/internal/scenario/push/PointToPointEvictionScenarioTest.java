package io.hearsay.internal.scenario.push;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.node.OriginLifecycle;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Tests point-to-point streams that resume after either node has evicted the stream, its tombstone or the peer. */
@Tag("ci")
class PointToPointEvictionScenarioTest
{
    /** The last piece of state that a node has evicted. */
    enum Evicted
    {
        NOTHING, STREAM, TOMBSTONE
    }

    private final SimulatedCluster cluster = new SimulatedCluster(1).set(EngineOption.LOG_LENGTH, 65_536)
        .set(EngineOption.PEER_TIMEOUT, 200 * MS_NS).set(EngineOption.DELIVERY_TIMEOUT, 200 * MS_NS)
        .start(3).awaitMembers();
    private final SimulatedNode sender = cluster.node(0);
    private final SimulatedNode destination = cluster.node(1);
    private final long streamId = OriginTable.pointToPointId(sender.nodeId(), destination.nodeId());

    @ParameterizedTest
    @CsvSource({
        "NOTHING, STREAM, false", "NOTHING, TOMBSTONE, false", "NOTHING, NOTHING, true", "NOTHING, STREAM, true",
        "STREAM, NOTHING, false", "STREAM, STREAM, false", "STREAM, TOMBSTONE, false",
        "STREAM, NOTHING, true", "STREAM, STREAM, true",
        "TOMBSTONE, NOTHING, false", "TOMBSTONE, STREAM, false", "TOMBSTONE, TOMBSTONE, false",
        "TOMBSTONE, NOTHING, true", "TOMBSTONE, STREAM, true", "TOMBSTONE, TOMBSTONE, true"})
    void shouldDeliverOnceWithoutGap(final Evicted atSender, final Evicted atDestination, final boolean evictsPeer)
    {
        destination.attach(new SimulatedClient());
        send(destination, "first");
        evict(sender, atSender);
        evict(destination, atDestination);
        if (evictsPeer)
        {
            evictPeer();
        }

        send(destination, "second");
        send(destination, "third");

        assertReceived(destination, "first", "second", "third");
        assertEquals(List.of(), sender.client().gaps());
    }

    /** Without any record of the destination's position, neither node can rule out a loss. */
    @Test
    void shouldReportGapWhenDestinationEvictsTombstoneAndSenderEvictsPeer()
    {
        send(destination, "first");
        evict(sender, Evicted.STREAM);
        evict(destination, Evicted.TOMBSTONE);
        evictPeer();

        send(destination, "second");

        assertEquals(List.of("first", "second"), texts(destination.client()));
        assertEquals(1, destination.client().gaps().size());
    }

    @Test
    void shouldNotReportGapToNewDestinationAfterTombstoneEviction()
    {
        send(destination, "first");
        evict(sender, Evicted.TOMBSTONE);
        final SimulatedNode other = cluster.restart(2);
        other.attach(new SimulatedClient());
        cluster.run(SECOND_NS);

        send(other, "hello");

        assertReceived(other, "hello");
    }

    @Test
    void shouldResumeAboveVeryLongStreamToAnotherNode()
    {
        destination.attach(new SimulatedClient());
        send(destination, "first");
        final OriginTable origins = sender.agent().state().store.origins();
        final Origin longStream = origins.addPointToPoint(sender.nodeId(), 7, true, 0);
        longStream.window.extendTo(Origin.MAX_SEQUENCE + (1L << 39));
        origins.evict(longStream, 0);
        evict(sender, Evicted.TOMBSTONE);

        send(destination, "second");

        assertReceived(destination, "first", "second");
    }

    @Test
    void shouldReportUndeliverableWhenRestartedStreamLosesMessage()
    {
        send(destination, "first");
        evict(sender, Evicted.TOMBSTONE);
        cluster.network().filter((from, to, packet) -> !to.equals(destination.address()));

        sender.client().offerTo(destination, "lost");
        cluster.run(SECOND_NS);

        assertEquals(1, sender.client().undeliverableCount(destination.nodeId()));
    }

    /** Sends a message and waits until it is confirmed. */
    private void send(final SimulatedNode to, final String text)
    {
        cluster.mark();
        sender.client().offerTo(to, text);
        cluster.runUntil(() -> sender.since(CounterDescriptor.MESSAGES_CONFIRMED) > 0, SECOND_NS);
        cluster.run(10 * MS_NS);
    }

    private void evict(final SimulatedNode node, final Evicted evicted)
    {
        final MessageStore store = node.agent().state().store;
        if (evicted != Evicted.NOTHING)
        {
            // Messages to the node itself displace the stream's records from this log only.
            for (int i = 0; i < 80; i++)
            {
                node.client().offerTo(node.nodeId(), 1, new byte[1_000]);
                cluster.run(MS_NS / 10);
            }
            cluster.runUntil(() -> store.origins().find(streamId) == null, 2 * OriginLifecycle.LINGER_NS);
        }
        if (evicted == Evicted.TOMBSTONE)
        {
            for (int id = 1; id <= ProtocolParameters.ORIGIN_TOMBSTONES; id++)
            {
                store.origins().addTombstone(id, 1, node.agent().state().clock.nowNs());
            }
            assertEquals(0, store.origins().tombstone(streamId));
        }
    }

    /** Removes the failed destination from the sender's peer table, as a long partition would. */
    private void evictPeer()
    {
        cluster.network().filter((from, to, packet) -> !from.equals(destination.address()));
        cluster.runUntil(() -> sender.counter(CounterDescriptor.PEERS_LIVE) == 1, SECOND_NS);
        sender.agent().state().peers.removeIf((id) -> id == destination.nodeId());
        cluster.network().filter(null);
        cluster.runUntil(() -> sender.counter(CounterDescriptor.PEERS_LIVE) == 2, 5 * SECOND_NS);
    }

    private static void assertReceived(final SimulatedNode node, final String... texts)
    {
        for (final SimulatedClient client : node.clients())
        {
            assertEquals(List.of(texts), texts(client));
            assertEquals(List.of(), client.gaps());
        }
    }

    /** Returns the received texts without the messages that filled the log. */
    private static List<String> texts(final SimulatedClient client)
    {
        return client.texts().stream().filter((text) -> text.length() < 1_000).toList();
    }
}
