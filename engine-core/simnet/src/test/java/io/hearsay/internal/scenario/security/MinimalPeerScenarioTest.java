package io.hearsay.internal.scenario.security;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.table.TableSummary;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.core.wire.TableSyncFlyweight;
import io.hearsay.internal.scenario.support.MinimalPeer;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import io.hearsay.internal.simnet.cluster.TableClient;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs an independent peer beside a node with one table entry, first as a minimal member and then as an attacker. */
class MinimalPeerScenarioTest
{
    private static final String ADDRESS = "10.9.0.1:7400";
    private static final Map<String, String> VALUES = Map.of("EURUSD", "1");
    private static final int BITS_OFFSET = 16;

    private final SimulatedCluster cluster = new SimulatedCluster(1).start(1);
    private final SimulatedNode node = cluster.node(0);
    private final MinimalPeer peer = new MinimalPeer(cluster, ADDRESS, 77);

    @BeforeEach
    void writeEntry()
    {
        new TableClient(cluster, 0).unchecked().put("EURUSD", "1");
        cluster.run(3 * SECOND_NS);
    }

    @Test
    void shouldBeFoundAndCountedByNodeThatJoinsLater()
    {
        peer.describe("minimal", false).join(node);
        cluster.run(SECOND_NS);
        final SimulatedNode later = cluster.add();
        final SimulatedClient client = later.attach(new SimulatedClient());
        later.discover(node.address());
        cluster.run(SECOND_NS);
        client.offer("hello");
        cluster.runUntil(client::isConfirmed, 100 * MS_NS);

        assertEquals(3, client.memberCount());
        assertEquals(List.of("hello"), peer.texts());
        assertEquals(VALUES, TableClient.values(later));
        cluster.assertNoErrors();
    }

    @Test
    void shouldFinishInitialSyncIfOnlyPeerHasNoTables()
    {
        peer.describe("minimal", false);
        final SimulatedNode restarted = cluster.restart(0);
        restarted.discover(ADDRESS);

        cluster.runUntil(() -> restarted.agent().state().table.isComplete(), 3 * SECOND_NS);
        assertEquals(2, restarted.counter(CounterDescriptor.MEMBERS));
    }

    @Test
    void shouldListPeerThatSendsNoRecord()
    {
        peer.join(node);
        cluster.run(3 * SECOND_NS);

        assertEquals(2, node.counter(CounterDescriptor.MEMBERS));
        assertEquals(ADDRESS, node.agent().members().entryOf(77).get(MemberEntry.ADDRESS));
        assertEquals(2, node.client().memberEvents().size());
    }

    @Test
    void shouldKeepValuesIfEmptySummaryClaimsRecentHorizon()
    {
        respondWith(request -> ByteBuffer.allocate(BITS_OFFSET + 1 + (Long.BYTES << request[BITS_OFFSET]))
            .put(BITS_OFFSET, request[BITS_OFFSET]).array());

        assertEquals(1, node.counter(CounterDescriptor.TABLE_SYNCS));
        assertEquals(VALUES, TableClient.values(node));
    }

    @Test
    void shouldNameMemberWhoseSummaryDeletesValues()
    {
        respondWith(request -> ByteBuffer.wrap(request)
            .put(BITS_OFFSET + 1, new byte[Long.BYTES << request[BITS_OFFSET]]).array());

        assertEquals(Map.of(), TableClient.values(node));
        assertEquals(1, node.counter(CounterDescriptor.TABLE_SYNC_DELETIONS));
        assertEquals(
            List.of("Deleted 1 table keys, which member m at " + ADDRESS + " has reported as removed."), node.events());
    }

    @Test
    void shouldTurnToAnotherPeerIfSessionOnlyTrickles()
    {
        final SimulatedNode joiner = cluster.add();
        final List<Integer> sessions = new ArrayList<>();
        peer.describe("m", true).join(joiner).onSync(
            (sender, message) -> sessions.add(TableSyncFlyweight.session(message, 0)));
        cluster.run(10 * MS_NS);
        peer.sendTableDigest(joiner.nodeId(), 1);
        cluster.run(10 * MS_NS);
        assertFalse(sessions.isEmpty());

        joiner.discover(node.address());
        for (int i = 0; i < 70; i++)
        {
            final int session = sessions.get(sessions.size() - 1);
            send(peer, joiner, part(TableSyncFlyweight.SUMMARY, session, 10_000, i, new byte[1]));
            peer.sendTableDigest(joiner.nodeId(), 1);
            cluster.run(100 * MS_NS);
        }

        assertEquals(VALUES, TableClient.values(joiner));
        assertTrue(joiner.agent().state().table.isComplete());
    }

    @Test
    void shouldRefuseComparisonWithTooManyBuckets()
    {
        final List<Byte> responses = new ArrayList<>();
        peer.join(node).onSync((sender, message) -> responses.add(TableSyncFlyweight.type(message, 0)));
        cluster.run(10 * MS_NS);
        send(peer, node, new byte[]{TableSyncFlyweight.COMPARE, 0, 0, 0, 1, 13});
        cluster.run(100 * MS_NS);

        assertEquals(List.of(TableSyncFlyweight.REFUSED), responses);
    }

    @Test
    void shouldLimitMemoryOfAllSummariesTogether()
    {
        final List<Byte> responses = new ArrayList<>();
        for (int i = 0; i < 8; i++)
        {
            final MinimalPeer requester = new MinimalPeer(cluster, "10.9.1." + i + ":7400", 100 + i).join(node);
            requester.onSync((sender, message) -> responses.add(TableSyncFlyweight.type(message, 0)));
            cluster.run(10 * MS_NS);
            send(requester, node, part(TableSyncFlyweight.REQUEST, 1, TableSummary.MAX_LENGTH, 0, new byte[100]));
        }
        cluster.run(100 * MS_NS);

        assertEquals(7, responses.stream().filter(type -> type == TableSyncFlyweight.REFUSED).count());
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    void shouldNameAndDisplaceRequestersThatOnlyTrickle(final boolean restartsSession, final boolean holdsMemory)
    {
        final List<MinimalPeer> requesters = IntStream.range(0, holdsMemory ? 2 : 8).mapToObj(
            i -> new MinimalPeer(cluster, "10.9.1." + i + ":7400", 100 + i).describe("m" + i, false).join(node))
            .toList();
        final int total = holdsMemory ? TableSummary.MAX_LENGTH - node.agent().state().table.maxSummaryLength() : 1_000;
        cluster.run(SECOND_NS);
        for (int i = 0; i < 80; i++)
        {
            final byte[] part = part(TableSyncFlyweight.REQUEST, restartsSession ? i : 1, total, i, new byte[1]);
            requesters.forEach(requester -> send(requester, node, part));
            cluster.run(100 * MS_NS);
            if (i == 0)
            {
                cluster.add().discover(node.address());
            }
        }

        assertEquals(VALUES, TableClient.values(cluster.node(1)));
        assertTrue(node.events().stream().anyMatch(event -> event.matches("Refused a table sync.*m1 at 10.9.1.1.*")));
    }

    /** Makes the node start a session, and responds with a summary that is derived from the node's, and no entries. */
    private void respondWith(final UnaryOperator<byte[]> forge)
    {
        peer.describe("m", true).join(node).onSync((sender, message) ->
        {
            final int session = TableSyncFlyweight.session(message, 0);
            if (TableSyncFlyweight.type(message, 0) == TableSyncFlyweight.COMPARE)
            {
                // The second refusal of a comparison leads to a session.
                send(peer, node, ByteBuffer.allocate(TableSyncFlyweight.BODY_OFFSET)
                    .put(TableSyncFlyweight.REFUSED).putInt(session).array());
                return;
            }

            final byte[] request = new byte[message.capacity() - TableSyncFlyweight.PART_OFFSET];
            message.getBytes(TableSyncFlyweight.PART_OFFSET, request);
            final byte[] summary = forge.apply(request);
            send(peer, node, part(TableSyncFlyweight.SUMMARY, session, summary.length, 0, summary));
            send(peer, node,
                ByteBuffer.allocate(TableSyncFlyweight.END_LENGTH).put(TableSyncFlyweight.END).putInt(session).array());
        });
        cluster.run(SECOND_NS);
        peer.sendTableDigest(node.nodeId(), 1);
        cluster.run(SECOND_NS);
        assertEquals(0, node.counter(CounterDescriptor.TABLE_SYNCS));
        peer.sendTableDigest(node.nodeId(), 1);
        cluster.run(SECOND_NS);
    }

    private static void send(final MinimalPeer from, final SimulatedNode to, final byte[] message)
    {
        from.sendTo(to.nodeId(), BatchFlyweight.TABLE_SYNC_TOPIC, message);
    }

    private static byte[] part(final byte type, final int session, final int total, final int offset, final byte[] data)
    {
        return ByteBuffer.allocate(TableSyncFlyweight.PART_OFFSET + data.length)
            .put(type).putInt(session).putInt(total).putInt(offset).put(data).array();
    }
}
