package io.hearsay.internal.scenario.pull;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.options.ProtocolParameters.GAP_TIMEOUT_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/**
 * Tests origins that reappear after they were evicted from a full origin table. Such an origin causes neither
 * duplicates nor unreported loss.
 */
class OriginEvictionScenarioTest
{
    private static final int MAX_ORIGINS = 8;
    private static final long FAKE_ORIGIN = 0x6057L;

    private final SimulatedCluster cluster = new SimulatedCluster(4).set(EngineOption.LOG_LENGTH, 65_536)
        .set(EngineOption.MAX_ORIGINS, MAX_ORIGINS).start(1);
    private final SimulatedNode node = cluster.node(0);
    private final ScriptedPeer publisher = ScriptedPeers.add(cluster, "10.8.0.1:1", FAKE_ORIGIN);

    @Test
    void shouldRejectOldMessagesOfEvictedOrigin()
    {
        ScriptedPeers.expectMessages(cluster, FAKE_ORIGIN, 4);
        push(publisher, 1, 3);
        evictFakeOrigin();

        push(publisher, 2, 1);
        publisher.advertise(node.address(), FAKE_ORIGIN, 1, 3);
        cluster.run(SECOND_NS);
        assertEquals(1, node.counter(CounterDescriptor.DUPLICATES_DROPPED));
        assertEquals(0, node.sent(PacketFlyweight.PULL_REQUEST));

        push(publisher, 4, 1);
        publisher.advertise(node.address(), FAKE_ORIGIN, 1, 4);
        cluster.run(GAP_TIMEOUT_NS + SECOND_NS);
        assertEquals(List.of(1L, 2L, 3L, 4L), received(node.client()));
        assertEquals(List.of(), node.client().gaps());
    }

    @Test
    void shouldReportMessagesMissedWhileOriginWasEvicted()
    {
        node.attach(new SimulatedClient());
        ScriptedPeers.expectMessages(cluster, FAKE_ORIGIN, 4);
        push(publisher, 1, 1);
        evictFakeOrigin();

        push(publisher, 4, 1);
        cluster.run(GAP_TIMEOUT_NS + SECOND_NS);

        for (final SimulatedClient client : node.clients())
        {
            assertEquals(List.of(1L, 4L), received(client));
            assertEquals(1, client.gaps().size());
            assertEquals(2, client.gaps().get(0).first());
            assertEquals(3, client.gaps().get(0).last());
        }
    }

    private void evictFakeOrigin()
    {
        for (int i = 1; i <= MAX_ORIGINS; i++)
        {
            ScriptedPeers.expectMessages(cluster, FAKE_ORIGIN + i, 1);
            push(ScriptedPeers.add(cluster, "10.8.1." + i + ":1", FAKE_ORIGIN + i), 1, 1);
        }
        assertNull(node.agent().state().store.origins().find(FAKE_ORIGIN));
    }

    private void push(final ScriptedPeer peer, final long first, final int count)
    {
        peer.send(node.address(), peer.messages(PacketFlyweight.PUSH_MESSAGE, peer.nodeId(), first, count));
        cluster.run(10 * MS_NS);
    }

    private static List<Long> received(final SimulatedClient client)
    {
        return client.messages().stream().filter((message) -> message.origin() == FAKE_ORIGIN)
            .map(ReceivedMessage::sequence).toList();
    }
}
