package io.hearsay.system.lifecycle;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.Codec;
import io.hearsay.GapCause;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.fixture.PollingFixture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests graceful shutdown. Messages offered before the shutdown must be delivered or reported as lost, and the other
 * nodes must learn of the departure immediately.
 */
class GracefulCloseTest extends PollingFixture
{
    @Test
    void shouldDeliverMessagesOfferedImmediatelyBeforeClose()
    {
        closeUnderLoss(8);
    }

    @Tag("long")
    @Test
    void shouldDeliverMessagesOfferedImmediatelyBeforeEachOfManyCloses()
    {
        closeUnderLoss(200);
    }

    private void closeUnderLoss(final int closeCount)
    {
        final List<Client> subscribers = List.of(attach(join("a")), attach(join("b")));
        simulation.network().defaultLink(SimulatedLink.LAN.withLoss(0.05));
        int total = 0;
        for (int i = 0; i < closeCount; i++)
        {
            final int count = 1 << i % 8;
            final Hearsay node = build("c", context -> context).start();
            attach(node).from(total).publish(TOPIC, count);
            close(node);

            total += count;
            for (final Client subscriber : subscribers)
            {
                subscriber.awaitReceived(total);
                assertEquals(numbers(0, total), subscriber.received);
            }
        }
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldNotWaitForOrListAMemberThatHasLeft()
    {
        final Client publisher = attach(join("a"));
        join("b");
        final Hearsay c = join("c");
        simulation.network().defaultLink(SimulatedLink.LAN.withReordering(0.2, 50_000_000));
        attach(c).publish(TOPIC, 200);

        close(c);

        assertEquals(0, time(() -> publisher.publish(TOPIC, 1).awaitConfirmed()).toSeconds());
        simulation.run(ofMillis(100)); // Reordered datagrams from the departed node arrive during this interval.
        nodes.forEach(node -> assertEquals(2, node.members().stream().filter(Member::isPresent).count()));
    }

    /** Unacknowledged messages may fill only half of the log, so some are still in the client's ring. */
    @Test
    void shouldReportAllMessagesAsLostIfNoPeerEverJoined()
    {
        host("absent seed");
        final Hearsay a = build("a", PollingFixture::smallLog).start();
        final Client client = attach(a);
        long offered = 0;
        for (int i = 0; i < 10; i++)
        {
            offered += IntStream.range(0, 100).filter(number -> client.offer(TOPIC)).count();
            simulation.run(ofMillis(500));
        }

        close(a);

        awaitError("lost: " + offered + ".");
    }

    @Test
    void shouldCloseImmediatelyAfterAllPeersHaveFailed()
    {
        final Hearsay a = join("a");
        kill(join("b"));
        simulation.run(ofSeconds(6));
        attach(a).publish(TOPIC, 10);

        assertEquals(0, time(() -> close(a)).toSeconds());
    }

    @Test
    void shouldNotReportLossOfMessagesThatAReturningPeerHasFetched()
    {
        final Hearsay a = join("a");
        final Client subscriber = attach(join("b"));
        separate("a", "b");
        simulation.run(ofSeconds(6));
        attach(a).publish(TOPIC, 10);
        simulation.run(ofMillis(10));
        simulation.network().heal();
        simulation.run(ofSeconds(2));

        close(a);

        assertEquals(numbers(0, 10), subscriber.received);
        assertFalse(errors.toString().contains("lost: "), errors::toString);
    }

    @Test
    void shouldReportLossOfMessagesThatAreUnconfirmedAtCloseTimeout()
    {
        final Hearsay a = join("a", context -> context.option("hearsay.closeTimeout", "1s"));
        join("b");
        simulation.network().block(host("a").address(), host("b").address());
        attach(a).publish(TOPIC, 10);

        assertEquals(1, time(() -> close(a)).toSeconds());

        awaitError("lost: 10.");
    }

    @Test
    void shouldPublishTheQueueOfAnAttachedNodeBeforeItsEngineCloses()
    {
        final Hearsay a = join("a");
        final Client subscriber = attach(join("b"));
        final Hearsay attached = create("a", builder -> builder.attach(GossipEngine.of(a).directory())).start();
        IntStream.range(0, 350).forEach(i -> attached.topic("bulk", Codec.bytes()).publish(new byte[5_000]));

        close(a);

        subscriber.awaitReceived(350);
        assertEquals(List.of(), subscriber.gaps);
    }

    /** Several topics can queue more than the ring holds, and the engine that stays knows only of the ring. */
    @Test
    void shouldReportGapForTheQueueThatAnAttachedNodeAbandons()
    {
        final Hearsay a = join("a");
        final Client subscriber = attach(join("b"));
        simulation.network().link(
            host("a").address(), host("b").address(), SimulatedLink.LAN.withBandwidth(1_500_000, 64_000));
        final Hearsay attached = create("a", builder ->
            builder.attach(GossipEngine.of(a).directory()).errorHandler(errors::add)).start();
        IntStream.range(0, 1_500).forEach(i -> attached.topic("t" + i % 8, Codec.bytes()).tryPublish(new byte[5_000]));

        close(attached);

        await(() -> subscriber.gaps.equals(List.of(GapCause.LOST)), "the gap");
    }

    @Test
    void shouldPassItsBacklogToTheMajorityBesideASlowMember()
    {
        final Hearsay a = join("a");
        final List<Client> subscribers = List.of(attach(join("healthy")), attach(join("slow")));
        simulation.network().link(
            host("a").address(), host("slow").address(), SimulatedLink.LAN.withBandwidth(1_500_000, 64_000));
        IntStream.range(0, 350).forEach(i -> a.topic("bulk", Codec.bytes()).publish(new byte[5_000]));

        close(a);

        await(() -> subscribers.stream().allMatch(client -> client.received.size() == 350), "all messages");
        subscribers.forEach(client -> assertEquals(List.of(), client.gaps));
    }

    /** The slow links keep accepted messages in the publisher's ring or queue until the timeout expires. */
    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"typed, 1500", "typed, 1900", "attached, 1500", "attached, 1900", "polling, 1500", "polling, 1900"})
    void shouldReportGapForMessagesAbandonedAtCloseTimeout(final String api, final int kilobits)
    {
        final Hearsay a = join("a");
        final List<Client> subscribers = List.of(attach(join("b")), attach(join("c")));
        List.of("b", "c").forEach(name -> simulation.network().link(
            host("a").address(), host(name).address(), SimulatedLink.LAN.withBandwidth(kilobits * 1_000L, 64_000)));
        final Hearsay publisher = api.equals("attached") ?
            create("a", builder -> builder.attach(GossipEngine.of(a).directory())).start() : a;
        final byte[] payload = new byte[5_000];
        try (GossipClient client = GossipEngine.of(a).newClient())
        {
            for (int i = 0; i < 350; i++)
            {
                if (api.equals("polling"))
                {
                    await(() -> client.offer(new UnsafeBuffer(payload), 0, payload.length, TOPIC) > 0, "space");
                }
                else
                {
                    publisher.topic("bulk", Codec.bytes()).publish(payload);
                }
            }
            close(a);
        }
        simulation.run(ofSeconds(15));

        for (final Client subscriber : subscribers)
        {
            assertTrue(subscriber.received.size() < 350, "The timeout did not expire.");
            assertFalse(subscriber.gaps.isEmpty(), "No gap followed " + subscriber.received.size() + " messages.");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeliverJournaledBacklogAtCloseOrNotifyTheClient(final boolean isStalled)
    {
        final Client publisher = attach(join("a"));
        final Hearsay b = join("b", context -> context.journal(simulation.directory().resolve("journal")));
        final Client client = attach(b).stall();
        publisher.publish(TOPIC, 500).awaitConfirmed();
        if (!isStalled)
        {
            client.pollEvery(ofMillis(100));
        }

        close(b);

        assertEquals(isStalled ? CloseReason.SLOW_CONSUMER : CloseReason.ENGINE_CLOSED, client.api.closeReason());
        assertEquals(isStalled, !errors.isEmpty(), errors::toString);
        if (!isStalled)
        {
            client.awaitReceived(500);
        }
    }

    @Test
    void shouldReportABacklogToAClientThatHasAlreadyNoticedTheClose()
    {
        final Client publisher = attach(join("a"));
        final Hearsay b = join("b", context -> context.journal(simulation.directory().resolve("journal")));
        final List<Throwable> reported = new ArrayList<>();
        final ClientContext context = new ClientContext().deliveryRingLength(64 * 1024).errorHandler(reported::add);
        try (GossipClient client = GossipEngine.of(b).newClient(context))
        {
            publisher.publish(TOPIC, 500).awaitConfirmed();
            close(b);
            assertEquals(CloseReason.SLOW_CONSUMER, client.closeReason());
        }

        assertEquals(1, reported.size(), reported::toString);
        assertTrue(reported.get(0).getMessage().contains(CloseReason.SLOW_CONSUMER.explanation()));
    }
}
