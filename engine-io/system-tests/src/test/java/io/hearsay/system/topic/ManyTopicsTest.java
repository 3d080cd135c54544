package io.hearsay.system.topic;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;

import io.hearsay.BackPressureException;
import io.hearsay.Codec;
import io.hearsay.Gap;
import io.hearsay.GapCause;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.Message;
import io.hearsay.SubscriptionOptions;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageClaim;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.core.counters.LimitCause;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.Host;
import io.hearsay.system.fixture.SimulatedFixture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks in virtual time that a feed runs at the rate of a slow screen, however its topics and listeners are arranged.
 * The screen takes less than the stall rule requires of a node whose receive window has closed.
 */
@Tag("ci")
class ManyTopicsTest extends SimulatedFixture
{
    private static final int LENGTH = 1_000;
    private static final int SCREEN_RATE = 250;
    private static final long DRAW_NS = TimeUnit.SECONDS.toNanos(1) / SCREEN_RATE;
    private static final int OFFERS_PER_MILLISECOND = 5;
    private static final Duration WARM_UP = ofSeconds(10);
    private static final Duration MEASURED = ofSeconds(10);

    private final List<Gap> gaps = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private int sentCount;
    private int drawnCount;
    private long screenFreeNs;
    private long maxFastLatencyNs;
    private int fastCount;
    private boolean isStopped;

    /** The resource that the listeners share. */
    enum Screen
    {
        EXECUTOR, LOCK, ASYNCHRONOUS, PREFIX
    }

    enum Offer
    {
        OFFER, BLOCKING_OFFER, CLAIM, ONE_WAY
    }

    @ParameterizedTest
    @CsvSource({"EXECUTOR,1", "EXECUTOR,50", "EXECUTOR,500", "EXECUTOR,5000", "EXECUTOR,50000", "LOCK,500",
        "ASYNCHRONOUS,50", "ASYNCHRONOUS,5000", "PREFIX,50000"})
    void shouldRunAtTheRateOfTheScreenAndNameIt(final Screen kind, final int topicCount)
    {
        final Hearsay feed = start("feed");
        final Hearsay screen = screen(start("screen"), kind, topicCount);
        publish("feed", feed, i -> i % topicCount);

        assertPaced(feed, screen);
        assertEquals(1, screen.health().notices().stream().filter(text -> text.contains("SLOW_LISTENER")).count());
        assertRecovers(feed, screen);
    }

    @ParameterizedTest
    @EnumSource(names = {"EXECUTOR", "LOCK", "PREFIX"})
    void shouldNotDelayAFastTopicBesideTheSlowOnes(final Screen kind)
    {
        final Hearsay feed = start("feed");
        final Hearsay screen = screen(start("screen"), kind, 2_000);
        final String name = kind == Screen.PREFIX ? "book" : "book.fast";
        screen.topic(name).subscribe(message ->
        {
            fastCount++;
            maxFastLatencyNs = Math.max(maxFastLatencyNs, nowNs() - Long.parseLong(message.value()));
        });
        repeat("feed", 1, ignore -> feed.topic(name).publish(Long.toString(nowNs())) != null);
        publish("feed", feed, i -> i % 2_000);
        simulation.run(WARM_UP);

        fastCount = 0;
        maxFastLatencyNs = 0;
        simulation.run(ofSeconds(5));
        assertEquals(5_000, fastCount, 100);
        assertTrue(maxFastLatencyNs < ofMillis(100).toNanos(), maxFastLatencyNs + " ns");
        assertEquals(List.of(), gaps);
    }

    @Test
    void shouldRunAtTheRateOfTheScreenIfTheTopicsAreSkewed()
    {
        final Hearsay feed = start("feed");
        final Hearsay screen = screen(start("screen"), Screen.EXECUTOR, 5_000);
        final Random random = new Random(1);
        publish("feed", feed, i -> (int)Math.pow(5_000, random.nextDouble()) - 1);

        assertPaced(feed, screen);
    }

    @Test
    void shouldCountAMessageOnceForAllListenersOfItsTopic()
    {
        final Hearsay feed = start("feed");
        final Hearsay screen = start("screen");
        for (int i = 0; i < 5; i++)
        {
            screen(screen, Screen.ASYNCHRONOUS, 500);
        }
        publish("feed", feed, i -> i % 500);
        simulation.run(ofSeconds(25));

        final int sent = sentCount;
        simulation.run(MEASURED);
        assertEquals(SCREEN_RATE / 5.0, (sentCount - sent) / 10.0, SCREEN_RATE / 20.0);
        assertEquals(List.of(), gaps);
    }

    @Test
    void shouldDivideTheRateBetweenTwoPublishers()
    {
        final Hearsay feed = start("feed");
        final Hearsay other = start("other");
        final Hearsay screen = screen(start("screen"), Screen.EXECUTOR, 5_000);
        publish("feed", feed, i -> i % 2_500);
        publish("other", other, i -> 2_500 + i % 2_500);

        assertPaced(feed, screen);
        assertNamesScreen(other, screen);
    }

    @ParameterizedTest
    @EnumSource(names = {"EXECUTOR", "PREFIX"})
    void shouldPaceAttachedNodes(final Screen kind)
    {
        final Hearsay feedEngine = start("feed", builder -> builder.directory(directory("feed")));
        final Hearsay screenEngine = start("screen", builder -> builder.directory(directory("screen")));
        screen(attach("screen"), kind, 5_000);
        publish("feed-client", attach("feed"), i -> i % 5_000);

        assertPaced(feedEngine, screenEngine);
    }

    @ParameterizedTest
    @CsvSource({"OFFER,EXECUTOR,1", "OFFER,EXECUTOR,5000", "BLOCKING_OFFER,PREFIX,5000", "CLAIM,EXECUTOR,1",
        "CLAIM,PREFIX,5000", "ONE_WAY,EXECUTOR,1"})
    void shouldPaceAPollingPublisherWithoutLoss(final Offer offer, final Screen kind, final int topicCount)
    {
        final Hearsay feed = start("feed");
        start("bystander");
        final Hearsay screen = screen(start("screen"), kind, topicCount);
        final GossipClient client = GossipEngine.of(feed).newClient(new ClientContext().topics(1));
        final long screenId = screen.self().nodeId();
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[LENGTH]);
        final MessageClaim claim = client.newClaim();
        repeat("feed", OFFERS_PER_MILLISECOND, i ->
        {
            final TopicName name = TopicName.of("book." + i % topicCount);
            name.putPrefix(buffer, 0);
            final long result = switch (offer)
            {
                case OFFER -> client.offer(buffer, 0, LENGTH, name.number());
                case BLOCKING_OFFER ->
                    client.offer(buffer, 0, LENGTH, name.number(), GossipClient.RELIABLE, 1, TimeUnit.DAYS);
                case CLAIM -> client.tryClaim(LENGTH, name.number(), GossipClient.RELIABLE, claim);
                case ONE_WAY -> client.offerTo(screenId, buffer, 0, LENGTH, name.number());
            };
            if (result > 0 && offer == Offer.CLAIM)
            {
                claim.buffer().putBytes(0, buffer, 0, LENGTH);
                claim.commit();
            }
            sentCount += result > 0 ? 1 : 0;
            return result > 0;
        });

        assertPaced(feed, screen);
        final TopicName other = TopicName.of("other");
        final UnsafeBuffer empty = new UnsafeBuffer(new byte[other.prefixLength()]);
        assertTrue(client.offer(empty, 0, other.putPrefix(empty, 0), other.number()) > 0);
        assertRecovers(feed, screen);
        client.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"EXECUTOR", "PREFIX"})
    void shouldNameTheScreenInAFailure(final Screen kind)
    {
        final Hearsay feed = start("feed", builder -> builder.maxBlockTime(Duration.ZERO));
        screen(start("screen"), kind, 5_000);
        publish("feed", feed, i -> i % 5_000);
        simulation.run(ofSeconds(3));

        assertTrue(failures.get(0) instanceof BackPressureException, failures.get(0).toString());
        assertEquals(List.of(), failures.stream().filter(ex -> !ex.getMessage().contains("by member screen")).toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 5_000})
    void shouldReleaseTheFeedIfTheScreenIsBlocked(final int topicCount)
    {
        final Hearsay feed = start("feed");
        final Hearsay screen = start("screen");
        final ScheduledExecutorService executor = host("screen").newScheduler("test");
        for (int i = 0; i < topicCount; i++)
        {
            screen.topic("book." + i, Codec.bytes()).subscribe(message -> block(), executor);
        }
        publish("feed", feed, i -> i % topicCount);
        simulation.run(ofSeconds(20));

        final int sent = sentCount;
        simulation.run(ofSeconds(2));
        assertEquals(2_000 * OFFERS_PER_MILLISECOND, sentCount - sent, 1_000);
        assertEquals(List.of(), failures);
        assertEquals(List.of(GapCause.SLOW_CONSUMER), gaps.stream().map(Gap::cause).distinct().toList());
        assertFalse(screen.health().isHealthy());
    }

    @Test
    void shouldLeaveTheScreenOfAMinorityBehindWithMaxLag()
    {
        final UnaryOperator<HearsayBuilder> options = builder -> builder.maxLag(ofMillis(500));
        final Hearsay feed = start("feed", options);
        start("bystander", options);
        screen(start("screen", options), Screen.EXECUTOR, 5_000);
        publish("feed", feed, i -> i % 5_000);
        simulation.run(WARM_UP);

        assertEquals(10_000 * OFFERS_PER_MILLISECOND, sentCount, 2_500);
        assertEquals(List.of(GapCause.SLOW_CONSUMER), gaps.stream().map(Gap::cause).distinct().toList());
        assertTrue(hasWarning(Warning.Code.LISTENER_OVERRUN) && hasWarning(Warning.Code.MEMBER_LISTENER_IGNORED));
        assertFalse(hasWarning(Warning.Code.NODE_LAGGING), errors::toString);
    }

    private void assertPaced(final Hearsay feed, final Hearsay screen)
    {
        simulation.run(WARM_UP);
        final int sent = sentCount;
        final int drawn = drawnCount;
        for (int i = 0; i < MEASURED.toSeconds(); i++)
        {
            simulation.run(ofSeconds(1));
            assertNamesScreen(feed, screen);
        }

        assertEquals(List.of(), failures);
        assertEquals(List.of(), gaps);
        assertEquals(SCREEN_RATE, (double)(drawnCount - drawn) / MEASURED.toSeconds(), 0.02 * SCREEN_RATE);
        assertEquals(SCREEN_RATE, (double)(sentCount - sent) / MEASURED.toSeconds(), 0.25 * SCREEN_RATE);
    }

    private static void assertNamesScreen(final Hearsay feed, final Hearsay screen)
    {
        assertEquals(LimitCause.LISTENER, LimitCause.of(GossipEngine.of(feed).counter("limit-cause")));
        assertEquals(screen.self().nodeId(), GossipEngine.of(feed).counter("limit-member"));
        final String notices = feed.health().notices().toString();
        assertTrue(notices.contains("slowed down by member screen"), notices);
    }

    private void assertRecovers(final Hearsay feed, final Hearsay screen)
    {
        isStopped = true;
        await(() -> drawnCount == sentCount, "the backlog");
        simulation.run(ofSeconds(5));
        assertEquals(0, GossipEngine.of(feed).counter("limit-cause"));
        assertEquals(List.of(), screen.health().notices());
    }

    private Hearsay start(final String name)
    {
        return start(name, builder -> builder);
    }

    /** The mailboxes have a budget of 4 MiB. */
    private Hearsay start(final String name, final UnaryOperator<HearsayBuilder> options)
    {
        return start(create(name, builder ->
            options.apply(builder.option("hearsay.deliveryRingLength", "512k").errorHandler(errors::add))));
    }

    private Hearsay attach(final String engine)
    {
        final Path directory = directory(engine);
        return start(create(engine + "-client", builder -> builder.attach(directory).errorHandler(errors::add)));
    }

    private Hearsay start(final Hearsay node)
    {
        node.start();
        node.onGap(gaps::add);
        assertTrue(node.awaitInitialSync(LONG));
        simulation.run(ofSeconds(1));
        return node;
    }

    private Path directory(final String name)
    {
        return simulation.directory().resolve(name);
    }

    private Hearsay screen(final Hearsay node, final Screen kind, final int topicCount)
    {
        if (kind == Screen.PREFIX)
        {
            node.topicsWithPrefix("book.", Codec.bytes()).subscribe(this::draw);
            return node;
        }

        final ScheduledExecutorService executor = host("screen").newScheduler("test");
        final SubscriptionOptions options = SubscriptionOptions.defaults();
        for (int i = 0; i < topicCount; i++)
        {
            if (kind == Screen.ASYNCHRONOUS)
            {
                node.topic("book." + i, Codec.bytes()).subscribeAsync(message -> drawOn(executor), options);
            }
            else
            {
                node.topic("book." + i, Codec.bytes())
                    .subscribe(this::draw, kind == Screen.EXECUTOR ? options.executor(executor) : options);
            }
        }
        return node;
    }

    private void draw(final Message<byte[]> message)
    {
        final long endNs = reserveScreen();
        while (nowNs() < endNs)
        {
            Host.CURRENT.get().pause(endNs - nowNs());
        }
        drawnCount++;
    }

    private CompletableFuture<Void> drawOn(final ScheduledExecutorService executor)
    {
        final CompletableFuture<Void> drawn = new CompletableFuture<>();
        executor.schedule(() -> drawn.complete(null), reserveScreen() - nowNs(), TimeUnit.NANOSECONDS);
        return drawn.thenRun(() -> drawnCount++);
    }

    /** Queues for the screen like for a fair lock, and returns the time at which the drawing ends. */
    private long reserveScreen()
    {
        screenFreeNs = Math.max(screenFreeNs, nowNs()) + DRAW_NS;
        return screenFreeNs;
    }

    private void publish(final String hostName, final Hearsay node, final IntUnaryOperator topics)
    {
        repeat(hostName, OFFERS_PER_MILLISECOND, i ->
        {
            final CompletableFuture<?> receipt =
                node.topic("book." + topics.applyAsInt(i), Codec.bytes()).publish(new byte[LENGTH]);
            sentCount += receipt.isCompletedExceptionally() ? 0 : 1;
            receipt.whenComplete((ignore, failure) -> failures.addAll(failure == null ? List.of() : List.of(failure)));
            return !receipt.isCompletedExceptionally();
        });
    }

    /** Runs an action on a new thread up to the given number of times per millisecond, with its count of successes. */
    private void repeat(final String hostName, final int limit, final IntPredicate action)
    {
        final int[] count = {0};
        host(hostName).newScheduler("test").scheduleWithFixedDelay(() ->
        {
            for (int i = 0; i < limit && !isStopped && action.test(count[0]); i++)
            {
                count[0]++;
            }
        }, 0, 1, TimeUnit.MILLISECONDS);
    }

    private long nowNs()
    {
        return simulation.network().nowNs();
    }
}
