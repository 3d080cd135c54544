package io.hearsay.internal.scenario.push;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that every receiver reports a message's publication time according to the origin's clock, whether the
 * message was pushed, relayed or pulled.
 */
class PublicationTimeScenarioTest
{
    private static final int COUNT = 50;

    private final long[] offeredMs = new long[COUNT];

    @Test
    void shouldPreserveTimestampAcrossRelaysRetransmitsAndPulls()
    {
        final SimulatedCluster cluster = new SimulatedCluster(31)
            .link(SimulatedLink.LAN.withLoss(0.1)).zones(2).start(12);
        cluster.run(500 * MS_NS);
        final String pullOnly = cluster.node(11).address();
        cluster.network().filter((from, to, packet) ->
            !to.equals(pullOnly) || WireTap.isProbe(packet) || WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE);
        publish(cluster, 5 * MS_NS);

        cluster.runUntil(cluster::isComplete, 2 * SECOND_NS);

        assertTrue(cluster.messages(CounterDescriptor.MESSAGES_BY_PULL) > COUNT);
        for (int i = 1; i < cluster.nodes().size(); i++)
        {
            assertTimes(cluster.node(i).client().messages());
        }
    }

    @Test
    void shouldPreserveTimestampOfSkewedClock()
    {
        final SimulatedCluster cluster = new SimulatedCluster(32).start(3);
        cluster.run(500 * MS_NS);
        cluster.node(0).clock().skewUs(-400_000);
        publish(cluster, MS_NS);

        cluster.runUntil(cluster::isComplete, SECOND_NS);
        assertTimes(cluster.node(1).client().messages());
        assertTimes(cluster.node(2).client().messages());
    }

    private void publish(final SimulatedCluster cluster, final long intervalNs)
    {
        for (int i = 0; i < COUNT; i++)
        {
            offeredMs[i] = cluster.node(0).clock().microTime() / 1_000;
            cluster.node(0).client().offer("message " + i);
            cluster.run(intervalNs);
        }
    }

    private void assertTimes(final List<ReceivedMessage> messages)
    {
        assertEquals(COUNT, messages.size());
        for (final ReceivedMessage message : messages)
        {
            // Sequence 1 is the publisher's member entry, so application messages start at 2.
            final long afterMs = message.publishedMs() - offeredMs[(int)message.sequence() - 2];
            assertTrue(afterMs == 0 || afterMs == 1, message.sequence() + " was published " + afterMs + " ms later");
        }
    }
}
