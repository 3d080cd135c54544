package io.hearsay.system.client;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.hearsay.GapCause;
import io.hearsay.Hearsay;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.system.fixture.PollingFixture;
import org.junit.jupiter.api.Test;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that a slow polling client delays publishers only for a bounded time, and only if it wants their messages. */
class SlowClientTest extends PollingFixture
{
    private final Hearsay a = join("a", PollingFixture::smallLog);
    private final Hearsay b = join("b", PollingFixture::smallLog);
    private final Client publisher = attach(a);
    private final Client healthy = attach(b);

    @Test
    void shouldSkipMessagesOfClientThatStopsPolling()
    {
        final Client stalled = attach(b).stall();

        assertEquals(5, deliver(BACKLOG).toSeconds());

        assertSkips(stalled);
    }

    @Test
    void shouldWaitOnlyOnceForClientsThatStopPollingAtNearlyTheSamePosition()
    {
        attach(b).stall();
        final Client second = attach(b);
        publisher.publish(TOPIC, 10);
        second.awaitReceived(10);
        second.stall();

        final Duration duration = time(() ->
        {
            publisher.publish(TOPIC, BACKLOG);
            healthy.awaitReceived(10 + BACKLOG);
        });

        assertEquals(5, duration.toSeconds());
    }

    @Test
    void shouldSkipMessagesOfClientThatPollsTooSlowly()
    {
        final Client slow = attach(b).pollEvery(ofSeconds(15));

        deliver(BACKLOG);

        assertSkips(slow);
    }

    @Test
    void shouldSkipMessagesOfStalledClientThatReceivesOnlyLocalMessages()
    {
        final Client stalled = attach(a).stall();

        deliver(BACKLOG);

        assertSkips(stalled);
    }

    @Test
    void shouldSlowDownPublisherForModeratelySlowClient()
    {
        final Client slow = attach(b).pollEvery(ofSeconds(1));

        assertTrue(deliver(BACKLOG).toSeconds() > 5, "The client never caused prolonged back pressure");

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
            attach(b, new ClientContext().topics(OTHER_TOPIC).skipWhenSlow(true)).stall());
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
    void shouldNotWaitForClientBecauseOfMessagesThatItPublished()
    {
        publisher.stall();

        assertEquals(0, deliver(BACKLOG).toSeconds());

        publisher.pollEvery(Duration.ZERO);
        simulation.run(ofSeconds(1));
        assertEquals(List.of(), publisher.received);
        assertEquals(List.of(), publisher.gaps);
    }

    @Test
    void shouldNeverWaitForClientThatChoosesToSkip()
    {
        final Client skipping = attach(b, new ClientContext().skipWhenSlow(true)).stall();

        assertEquals(0, deliver(BACKLOG).toSeconds());

        skipping.pollEvery(Duration.ZERO);
        await(() -> skipping.received.contains(BACKLOG - 1), "the last message");
        assertEquals(List.of(GapCause.SLOW_CONSUMER), skipping.gaps);
        assertEquals(skipping.received.stream().sorted().distinct().toList(), skipping.received);
        assertTrue(skipping.api.isConnected());
    }

    @Test
    void shouldDeliverRunsOfMessagesBetweenGapsToClientThatSkips()
    {
        final Client skipping = attach(b, new ClientContext().skipWhenSlow(true)).pollEvery(ofMillis(20));

        deliver(4 * BACKLOG);

        assertTrue(skipping.gaps.size() > 1, "The client was not slow enough to miss messages repeatedly");
        assertTrue(skipping.received.size() > 20 * skipping.gaps.size(), skipping.received::toString);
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

    private void assertSkips(final Client client)
    {
        awaitError("has kept the log full");
        awaitError("publishOnly(true)");
        awaitError("must read a quarter of hearsay.logLength");
        client.pollEvery(Duration.ZERO);
        await(() -> client.received.contains(BACKLOG - 1), "the last message");

        assertEquals(Set.of(GapCause.SLOW_CONSUMER), Set.copyOf(client.gaps));
        assertTrue(client.api.isConnected());
    }
}
