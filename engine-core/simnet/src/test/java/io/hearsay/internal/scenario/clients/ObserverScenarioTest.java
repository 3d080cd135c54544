package io.hearsay.internal.scenario.clients;

import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.cluster.ReceivedGap;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests observer clients, which never cause back pressure. A slow observer skips messages and is notified of how many
 * it missed.
 */
class ObserverScenarioTest
{
    private static final int MIN_BUFFER_LENGTH = 64 * 1024;
    private static final int MESSAGES = 6_000;
    private static final int LENGTH = 200;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotDelayPublishersWhenObserverStopsPolling(final boolean isOrdered)
    {
        final SimulatedCluster undisturbed = cluster(isOrdered, SimulatedClient.UNLIMITED);
        final long undisturbedNs = publish(undisturbed);
        final SimulatedCluster cluster = cluster(isOrdered, 0);
        final SimulatedNode node = cluster.node(2);
        final SimulatedClient observer = node.clients().get(1);

        final long elapsedNs = publish(cluster);

        assertEquals(undisturbedNs, elapsedNs);
        assertEquals(
            undisturbed.sum(CounterDescriptor.REJECTED_LOG_FULL), cluster.sum(CounterDescriptor.REJECTED_LOG_FULL));
        final long missed = node.counter(CounterDescriptor.OBSERVERS_MISSED);
        assertTrue(missed > MESSAGES / 2, "Too few messages were missed: " + missed);

        observer.rate(SimulatedClient.UNLIMITED);
        cluster.run(10 * MS_NS);
        assertTrue(cluster.node(0).client().offer("after that"));
        cluster.run(10 * MS_NS);

        final List<ReceivedGap> gaps = observer.gaps();
        assertEquals(1, gaps.size(), gaps.toString());
        assertEquals(DeliveryDescriptor.GAP_CAUSE_SLOW_CONSUMER, gaps.get(0).cause());
        assertEquals(0, gaps.get(0).origin());
        assertEquals(1, gaps.get(0).first());
        assertEquals(missed, gaps.get(0).last());
        assertEquals(2 + 2 * MESSAGES + 1, observer.receivedCount() + missed);
        assertEquals("after that", observer.messages().get(observer.messages().size() - 1).text());
        assertFalse(observer.isClosed());
        cluster.settle(SECOND_NS);
        cluster.assertNoErrors();
    }

    @Test
    void shouldDeliverContiguousMessagesBetweenGapsToSlowObserver()
    {
        final SimulatedCluster cluster = cluster(false, 0);
        final SimulatedClient observer = cluster.node(2).clients().get(1).rate(300_000);

        publish(cluster);
        cluster.settle(10 * SECOND_NS);

        assertTrue(observer.gaps().size() > 1, "The observer was not slow enough to miss messages repeatedly");
        assertTrue(observer.receivedCount() > 50 * observer.gaps().size(),
            observer.gaps().size() + " gaps in " + observer.receivedCount() + " messages");
    }

    @Test
    void shouldNotReportGapsForUnsubscribedTopics()
    {
        final SimulatedCluster cluster = cluster(false, SimulatedClient.UNLIMITED);
        final SimulatedClient observer = cluster.node(2)
            .attach(
                new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).observer(true).onlyTopics(7).rate(0));

        publish(cluster);

        cluster.settle(SECOND_NS);
        assertEquals(0, observer.gaps().size());
    }

    private static long publish(final SimulatedCluster cluster)
    {
        final Traffic traffic = new Traffic(cluster).lengths(LENGTH, LENGTH)
            .from(cluster.node(0).client(), MESSAGES).from(cluster.node(1).client(), MESSAGES);
        return cluster.runUntil(
            () -> traffic.isOffered() && cluster.node(2).client().receivedCount() == 2 + 2 * MESSAGES, 60 * SECOND_NS);
    }

    /** Starts three nodes with one client each, and attaches an additional observer to the last node. */
    private static SimulatedCluster cluster(final boolean isOrdered, final double rate)
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).set(EngineOption.LOG_LENGTH, MIN_BUFFER_LENGTH);
        for (int i = 0; i < 3; i++)
        {
            cluster.add().attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, 8 * MIN_BUFFER_LENGTH));
        }
        cluster.node(2).attach(new SimulatedClient()
            .rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).observer(true).ordered(isOrdered).rate(rate));
        cluster.discoverAll();
        cluster.run(SECOND_NS);
        cluster.node(0).client().offer("first");
        cluster.node(1).client().offer("first");
        cluster.run(SECOND_NS);
        return cluster;
    }
}
