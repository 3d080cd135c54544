package io.hearsay.system.client;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.hearsay.GapCause;
import io.hearsay.Hearsay;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.History;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.fixture.PollingFixture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests which messages a polling client receives. */
class ClientDeliveryTest extends PollingFixture
{
    @Test
    void shouldDeliverSubscribedTopicsInOrderUnderLossAndReordering()
    {
        final Client publisher = attach(join("a"));
        final Hearsay b = join("b");
        join("c");
        final Client all = attach(b);
        final Client filtered = attach(b, new ClientContext().topics(99, OTHER_TOPIC, OTHER_TOPIC));
        final Client unrelated = attach(b, new ClientContext().topics(99));
        simulation.network().defaultLink(
            SimulatedLink.LAN.withLoss(0.05).withDuplication(0.05).withReordering(0.2, 2_000_000));

        IntStream.range(0, 500).forEach(i -> publisher.publish(TOPIC, 1).publish(OTHER_TOPIC, 1));
        all.awaitReceived(1_000);
        filtered.awaitReceived(500);

        assertEquals(numbers(0, 1_000), all.received);
        assertEquals(numbers(0, 1_000).stream().filter(number -> number % 2 == 1).toList(), filtered.received);
        assertEquals(List.of(), unrelated.received);
        List.of(all, filtered, unrelated).forEach(client -> assertEquals(List.of(), client.gaps));
    }

    @Test
    void shouldReportGapsRegardlessOfSubscribedTopics()
    {
        final Client publisher = attach(join("a", PollingFixture::smallLog));
        final Hearsay b = join("b");
        join("c", PollingFixture::smallLog);
        final Client unrelated = attach(b, new ClientContext().topics(OTHER_TOPIC));
        separate("a", "b");
        separate("c", "b");
        publisher.publish(TOPIC, BACKLOG);

        simulation.network().heal();
        await(() -> !unrelated.gaps.isEmpty(), "a gap");

        assertEquals(GapCause.LOST, unrelated.gaps.get(0));
        assertEquals(List.of(), unrelated.received);
    }

    @Test
    void shouldDeliverOwnMessagesOnlyToClientsThatOptIn()
    {
        final Hearsay a = join("a");
        final Client remote = attach(join("b"));
        final Client local = attach(a, new ClientContext().deliverLocal(true));
        final Client other = attach(a);

        local.publish(TOPIC, 10).awaitConfirmed();
        other.from(10).publish(TOPIC, 10);
        List.of(local, remote).forEach(client -> client.awaitReceived(20));

        assertEquals(numbers(0, 20), local.received);
        assertEquals(numbers(0, 20), remote.received);
        assertEquals(numbers(0, 10), other.received);
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.BYTES, 10_000})
    void shouldExchangeSimultaneousMessagesBetweenClientsOfOneEngine(final int length)
    {
        final Hearsay a = join("a");
        final List<Client> clients = List.of(attach(a), attach(a));
        final UnsafeBuffer message = new UnsafeBuffer(new byte[length]);

        for (int i = 0; i < 6; i++)
        {
            message.putInt(0, i);
            assertTrue(clients.get(i % 2).api.offer(message, 0, length) > 0);
        }
        clients.forEach(client -> client.awaitReceived(3));

        assertEquals(List.of(1, 3, 5), clients.get(0).received);
        assertEquals(List.of(0, 2, 4), clients.get(1).received);
        clients.forEach(client -> assertEquals(List.of(), client.gaps));
    }

    @Test
    void shouldRejectUnknownFlags()
    {
        final GossipClient client = attach(join("a")).api;
        final UnsafeBuffer message = new UnsafeBuffer(new byte[64]);

        for (final int flags : new int[]{2, 3, 4, 8, -1})
        {
            assertThrows(IllegalArgumentException.class, () -> client.offer(message, 0, 64, TOPIC, flags));
            assertThrows(IllegalArgumentException.class, () ->
                client.offer(message, 0, 64, TOPIC, flags, 1, TimeUnit.NANOSECONDS));
            assertThrows(IllegalArgumentException.class, () -> client.tryClaim(64, TOPIC, flags, client.newClaim()));
        }
    }

    @Test
    void shouldStartAtAttachUnlessHistoryIsRequested()
    {
        final Client publisher = attach(join("a"));
        final Hearsay b = join("b");
        publisher.publish(TOPIC, 100).awaitConfirmed();

        final Client live = attach(b);
        final Client withHistory = attach(b, new ClientContext().history(History.inMemory()));
        publisher.publish(TOPIC, 10);
        live.awaitReceived(10);
        withHistory.awaitReceived(110);

        assertEquals(numbers(100, 110), live.received);
        assertEquals(numbers(0, 110), withHistory.received);
    }

    @Test
    void shouldPublishMessagesOfClientsThatAttachAndCloseUnderLoad()
    {
        final Hearsay a = join("a", PollingFixture::smallLog);
        final Hearsay b = join("b", PollingFixture::smallLog);
        final Client remote = attach(b);
        final Client resident = attach(a, new ClientContext().topics(TOPIC));

        for (int i = 0; i < 20; i++)
        {
            final Client temporary = attach(a).stall();
            remote.publish(TOPIC, 50);
            temporary.from(50 * i).publish(OTHER_TOPIC, 50).close();
            remote.awaitReceived(50 * (i + 1));
        }
        resident.awaitReceived(1_000);

        assertEquals(numbers(0, 1_000), remote.received);
        assertEquals(numbers(0, 1_000), resident.received);
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldReportGapForMessagesThatJournalRetentionHasDeleted()
    {
        final Path journal = simulation.directory().resolve("journal-b");
        final Client publisher = attach(join("a", context -> smallLog(context)
            .journal(simulation.directory().resolve("journal-a")).option("hearsay.journalAge", "5s")));
        join("c", PollingFixture::smallLog);
        final Hearsay b = join("b", context -> context.journal(journal));
        publisher.publish(TOPIC, 1).awaitConfirmed();
        close(b);
        publisher.publish(TOPIC, 2 * BACKLOG).awaitConfirmed();
        simulation.run(ofSeconds(20));

        final Client restarted = attach(build("b", context -> context.journal(journal)).start());
        publisher.publish(TOPIC, 1);
        await(() -> restarted.received.contains(2 * BACKLOG + 1), "the last message");

        assertEquals(List.of(GapCause.LOST), restarted.gaps.stream().distinct().toList());
        assertEquals(numbers(restarted.received.get(0), 2 * BACKLOG + 2), restarted.received);
    }
}
