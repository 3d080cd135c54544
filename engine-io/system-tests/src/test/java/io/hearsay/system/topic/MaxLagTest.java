package io.hearsay.system.topic;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Gap;
import io.hearsay.Hearsay;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.HealthLine;
import io.hearsay.system.fixture.SimulatedFixture;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Verifies in virtual time that the option <code>maxLag</code> isolates the majority from a slow member. */
class MaxLagTest extends SimulatedFixture
{
    private static final Duration MAX_LAG = ofMillis(500);
    private static final String MESSAGE = "x".repeat(5_000);
    private static final int RATE = 200;
    private static final LinkRate THIN = new LinkRate(2_000_000, 20_000);

    private final List<Gap> gaps = new ArrayList<>();
    private Hearsay a;
    private Hearsay b;
    private Hearsay c;
    private GossipClient slowClient;
    private int receivedCount;

    private void start(final int minMembers)
    {
        final UnaryOperator<GossipEngine.Context> options = context -> smallQueue(context).maxLag(MAX_LAG)
            .minMembers(minMembers).option("hearsay.logLength", "2m").option("hearsay.publicationRingLength", "64k");
        a = join("a", options);
        b = join("b", options);
        c = join("c", context -> freezable(options.apply(context)).directory(simulation.directory().resolve("c")));
        b.topic("bulk").subscribe(message -> receivedCount++);
        c.onGap(gaps::add);
        simulation.run(ofSeconds(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"link", "cpu", "reader"})
    void shouldContinueBesideASlowMemberAndConvergeAfterward(final String cause)
    {
        start(1);
        final NearCache<String, String> writer = cacheOf(a);
        final NearCache<String, String> reader = cacheOf(c);
        slowClient = "reader".equals(cause) ? GossipEngine.of(c).newClient() : null;
        if ("link".equals(cause))
        {
            simulation.network().limitHost(host("c").address(), THIN);
        }
        else if ("cpu".equals(cause))
        {
            host("c").limitCpu(ofMillis(1), ofMillis(100), ofSeconds(12));
        }

        publish(4);
        assertFullSpeed(2);
        writer.invalidate("key");
        assertTrue(writer.awaitInvalidations(ofMillis(50)), errors::toString);
        assertNull(reader.getIfPresent("key"));
        assertEquals(2, get(a.table("t").put("key", "value")).memberCount());
        assertTrue(a.health().notices().toString().contains(host("c").address() + " is out of sync"));
        assertTrue(c.health().notices().toString().contains("This node is out of sync"), c.health()::toString);
        nodes.forEach(node -> assertEquals(Hearsay.State.RUNNING, node.state()));
        assertFullSpeed(6);

        CloseHelper.close(slowClient);
        slowClient = null;
        simulation.network().limitHost(host("c").address(), new LinkRate(1_000_000_000, 1_000_000));
        await(() -> "value".equals(c.table("t").get("key")), "the table to converge");
        await(() -> a.health().notices().isEmpty() && c.health().notices().isEmpty(), "the member to return");
        awaitFreshValue(reader);
        assertEquals(3, get(a.topic("bulk").publish("")).memberCount());
        assertTrue(gaps.size() <= 12, () -> gaps.size() + " gaps");
        assertEquals(1, countErrors("Member c at " + host("c").address() + " is out of sync"), errors::toString);
        assertEquals(1, countErrors("This node is out of sync"), errors::toString);
    }

    @Tag("ci")
    @Test
    void shouldLoseNothingForOtherReadersOfANodeWhoseClientHasStopped()
    {
        start(1);
        final AtomicInteger count = new AtomicInteger();
        c.topic("bulk").subscribe(message -> count.incrementAndGet());
        final GossipClient stopped = GossipEngine.of(c).newClient();

        publish(14);
        simulation.run(ofSeconds(1));
        stopped.close();

        assertEquals(List.of(), gaps);
        assertEquals(receivedCount, count.get());
        assertEquals(1, countErrors("has kept the log full"), errors::toString);
    }

    @Test
    void shouldWaitForALaggingMemberThatIsNoLongerAMinority()
    {
        start(1);
        freeze();
        publish(1);
        assertEquals(2, get(a.topic("bulk").publish("")).memberCount());
        b.close();
        simulation.run(ofMillis(100));

        final var receipt = a.topic("bulk").publish("");
        simulation.run(MAX_LAG);
        assertFalse(receipt.isDone());
        release();
        assertEquals(2, get(receipt).memberCount());
    }

    @Test
    void shouldWaitForAMemberThatMinMembersRequires()
    {
        start(3);
        simulation.network().limitHost(host("c").address(), THIN);
        publish(6);

        assertEquals(3, get(a.topic("bulk").publish("")).memberCount());
        assertEquals(List.of(), gaps);
        assertFalse(hasWarning(Warning.Code.MEMBER_LAGGING));
    }

    @ParameterizedTest
    @ValueSource(strings = {"process", "engine", "attached process", "attached engine"})
    void shouldBypassCachesDuringAndAfterAPause(final String paused)
    {
        start(1);
        final Hearsay node = !paused.startsWith("attached") ? c :
            create("service", builder -> builder.attach(GossipEngine.of(c).directory()).errorHandler(errors::add))
                .start();
        simulation.run(ofSeconds(1));
        final NearCache<String, String> writer = cacheOf(a);
        final NearCache<String, String> reader = cacheOf(node);
        if (paused.endsWith("engine"))
        {
            freeze();
        }
        else
        {
            host(node == c ? "c" : "service").suspend(ofSeconds(2));
        }

        writer.invalidate("key");
        assertTrue(writer.awaitInvalidations(ofMillis(1_700)), errors::toString);
        assertNull(reader.getIfPresent("key"));
        release();
        awaitFreshValue(reader);
    }

    @Test
    void shouldKeepUsingTheCachesOfAnIdleNode()
    {
        start(1);
        final NearCache<String, String> cache = cacheOf(c);
        for (int i = 0; i < 500; i++)
        {
            simulation.run(ofMillis(10));
            assertEquals("old", cache.getIfPresent("key"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 8_000})
    void shouldNotSlowDownForAListenerOfAMinority(final int callMs)
    {
        start(1);
        c.topic("bulk").subscribe(message -> host("c").pause(ofMillis(callMs).toNanos()));

        assertFullSpeed(4);
        assertTrue(!gaps.isEmpty() && gaps.size() <= 8, gaps::toString);
        assertFalse(hasWarning(Warning.Code.SLOW_LISTENER));
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSlowDownForListenersThatTheMajorityOrMinMembersRequires(final boolean isMajority)
    {
        start(isMajority ? 1 : 3);
        b.topic("bulk").subscribe(message -> host("b").pause(ofMillis(isMajority ? 20 : 0).toNanos()));
        c.topic("bulk").subscribe(message -> host("c").pause(ofMillis(20).toNanos()));

        assertTrue(publish(8) < 8 * RATE / 2);
        assertEquals(List.of(), gaps);
    }

    @Tag("ci")
    @Test
    void shouldReportAnOverrunListenerOnItsNodeAndOnThePublisher() throws IOException
    {
        start(1);
        c.topic("bulk").subscribe(message -> host("c").pause(ofMillis(20).toNanos()));
        publish(8);

        final String notice = "A listener for topic \"bulk\" has exceeded hearsay.maxLag";
        assertEquals(1, c.health().notices().size());
        assertTrue(c.health().notices().get(0).startsWith(notice), c.health()::toString);
        try (EngineStatus status = EngineStatus.open(GossipEngine.of(c).directory()))
        {
            assertTrue(HealthLine.of(status, 0).contains(notice), HealthLine.of(status, 0));
            assertTrue(status.get(CounterDescriptor.DELIVERY_GAPS) > 0);
        }
        assertEquals(1, countErrors("topic \"bulk\" has exceeded hearsay.maxLag"), errors::toString);
        assertEquals(1, countErrors(host("c").address() + ") cannot keep up with topic \"bulk\""), errors::toString);
        simulation.run(ofSeconds(62));
        assertEquals(List.of(), c.health().notices());
    }

    @Test
    void shouldNotOverrunAListenerForAMemberThatIsStarting()
    {
        start(1);
        b.close();
        for (int i = 0; i < 3_000; i++)
        {
            a.table("t").put("key" + i, "x".repeat(800));
        }
        simulation.run(ofSeconds(1));
        simulation.network().limitHost(host("d").address(), THIN);
        final Hearsay starting = build("d", context -> context.maxLag(MAX_LAG)).start();
        c.topic("bulk").subscribe(message -> host("c").pause(ofMillis(20).toNanos()));
        publish(5);

        assertEquals(Hearsay.State.SYNCING, starting.state());
        assertEquals(List.of(), gaps);
    }

    @Tag("ci")
    @Test
    void shouldNameThePublisherAndTheLagWhenMessagesAreLost()
    {
        start(1);
        simulation.network().limitHost(host("c").address(), THIN);
        publish(10);

        assertTrue(errors.stream().map(Throwable::getMessage).anyMatch(
            text -> text.matches(".*messages or fragments from member a .*out of sync.*")), errors::toString);
    }

    @Test
    void shouldRejectATimeBelowNormalSchedulingDelays()
    {
        final String message = assertThrows(
            IllegalArgumentException.class, () -> create("a", builder -> builder.maxLag(ofMillis(5)))).getMessage();
        assertTrue(message.contains("hearsay.maxLag=5ms is invalid: expected 0, or 50ms to 1h"), message);
    }

    private static NearCache<String, String> cacheOf(final Hearsay node)
    {
        final NearCache<String, String> cache =
            NearCache.create(node, "cache", Caffeine.newBuilder().executor(Runnable::run));
        cache.get("key", key -> "old");
        assertEquals("old", cache.getIfPresent("key"));
        return cache;
    }

    private void awaitFreshValue(final NearCache<String, String> cache)
    {
        await(() ->
        {
            assertEquals("new", cache.get("key", key -> "new"));
            return cache.getIfPresent("key") != null;
        }, "the cache to be used again");
    }

    private long countErrors(final String text)
    {
        return errors.stream().filter(error -> error.toString().contains(text)).count();
    }

    private void assertFullSpeed(final int seconds)
    {
        final int count = publish(seconds);
        assertTrue(count >= 0.95 * RATE * seconds, () -> count + " messages in " + seconds + " s. " + errors);
    }

    /** Offers messages at a constant rate, and returns how many the healthy member has received meanwhile. */
    private int publish(final int seconds)
    {
        final int before = receivedCount;
        for (int i = 0; i < RATE * seconds; i++)
        {
            a.topic("bulk").tryPublish(MESSAGE);
            if (slowClient != null && i % 8 == 0)
            {
                slowClient.poll((buffer, offset, length, header) -> {}, 4);
            }
            simulation.run(ofSeconds(1).dividedBy(RATE));
        }
        return receivedCount - before;
    }
}
