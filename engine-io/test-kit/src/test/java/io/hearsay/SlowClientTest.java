package io.hearsay;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import org.junit.jupiter.api.Test;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that a slow polling client delays publishers only for a bounded time, and only if it wants their messages. */
class SlowClientTest extends PollingFixture
{
    private final Hearsay a = join("a", PollingFixture::smallLog);
    private final Hearsay b = join("b", PollingFixture::smallLog);
    private final Client publisher = attach(a);
    private final Client healthy = attach(b);

    @Test
    void shouldDisconnectClientThatStopsPolling()
    {
        final Client stalled = attach(b).stall();

        assertEquals(10, deliver(BACKLOG).toSeconds());

        assertDisconnected(stalled);
    }

    @Test
    void shouldDisconnectClientThatPollsTooSlowly()
    {
        final Client slow = attach(b).pollEvery(ofSeconds(15));

        deliver(BACKLOG);

        assertDisconnected(slow);
    }

    @Test
    void shouldDisconnectStalledClientThatReceivesOnlyLocalMessages()
    {
        final Client stalled = attach(a, new ClientContext().deliverLocal(true)).stall();

        deliver(BACKLOG);

        assertDisconnected(stalled);
    }

    @Test
    void shouldPublishQueuedMessagesOfDisconnectedClientBeforeThoseOfItsSuccessor()
    {
        final Client stalled = attach(b).stall();
        int count = 0;
        while (stalled.api.isConnected())
        {
            IntStream.range(0, 20).forEach(i -> publisher.offer(TOPIC));
            count += (int)IntStream.range(0, 20).filter(i -> stalled.offer(TOPIC)).count();
            simulation.run(ofMillis(100));
        }

        attach(b).from(count).publish(TOPIC, 1);
        publisher.awaitReceived(count + 1);

        assertEquals(numbers(0, count + 1), publisher.received);
    }

    @Test
    void shouldSlowDownPublisherForModeratelySlowClient()
    {
        final Client slow = attach(b).pollEvery(ofSeconds(2));

        assertTrue(deliver(BACKLOG).toSeconds() > 10, "The client never caused prolonged back pressure");

        slow.awaitReceived(BACKLOG);
        assertEquals(numbers(0, BACKLOG), slow.received);
    }

    @Test
    void shouldKeepIdleClientThatCausesNoBackPressure()
    {
        final Client idle = attach(b).stall();
        deliver(100);
        simulation.run(ofSeconds(25));

        idle.pollEvery(Duration.ZERO).awaitReceived(100);

        assertEquals(numbers(0, 100), idle.received);
    }

    @Test
    void shouldNotWaitForClientsThatDoNotWantTheMessages()
    {
        final List<Client> idle = List.of(
            attach(a, new ClientContext().topics(OTHER_TOPIC).deliverLocal(true)).stall(),
            attach(b, new ClientContext().topics(OTHER_TOPIC)).stall(),
            attach(b, new ClientContext().topics(OTHER_TOPIC).observer(true)).stall());
        final GossipClient publishOnly = GossipEngine.of(b).newClient(new ClientContext().publishOnly(true));

        assertEquals(0, deliver(BACKLOG).toSeconds());

        assertTrue(publishOnly.isConnected());
        publishOnly.close();
        idle.forEach(client -> client.pollEvery(Duration.ZERO));
        simulation.run(ofSeconds(1));
        for (final Client client : idle)
        {
            assertTrue(client.api.isConnected());
            assertEquals(List.of(), client.received);
            assertEquals(List.of(), client.gaps);
        }
    }

    @Test
    void shouldOvertakeObserverThatStopsPolling()
    {
        final Client observer = attach(b, new ClientContext().observer(true)).stall();

        assertEquals(0, deliver(BACKLOG).toSeconds());

        observer.pollEvery(Duration.ZERO);
        await(() -> observer.received.contains(BACKLOG - 1), "the last message");
        assertEquals(List.of(GapCause.SLOW_CONSUMER), observer.gaps);
        assertEquals(observer.received.stream().sorted().distinct().toList(), observer.received);
        assertTrue(observer.api.isConnected());
    }

    @Test
    void shouldDeliverRunsOfMessagesBetweenGapsToSlowObserver()
    {
        final Client observer = attach(b, new ClientContext().observer(true)).pollEvery(ofMillis(20));

        deliver(4 * BACKLOG);

        assertTrue(observer.gaps.size() > 1, "The observer was not slow enough to miss messages repeatedly");
        assertTrue(observer.received.size() > 20 * observer.gaps.size(), observer.received::toString);
    }

    /** Returns the time that it takes to deliver messages to the healthy client. */
    private Duration deliver(final int count)
    {
        final Duration duration = time(() ->
        {
            publisher.publish(TOPIC, count);
            healthy.awaitReceived(count);
        });
        assertEquals(numbers(0, count), healthy.received);
        return duration;
    }

    private void assertDisconnected(final Client client)
    {
        awaitError("Disconnected a client that polled too slowly");
        assertFalse(client.api.isConnected());
        assertEquals(CloseReason.TOO_SLOW, client.api.closeReason());
    }
}
