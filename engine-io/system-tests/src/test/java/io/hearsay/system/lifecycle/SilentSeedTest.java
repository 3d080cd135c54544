package io.hearsay.system.lifecycle;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.ClearCause;
import io.hearsay.Hearsay;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.metrics.StatusPage;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the addresses that discovery lists, but at which no member responds, on nodes that have other members. */
class SilentSeedTest extends SimulatedFixture
{
    private final List<String> addresses =
        List.of(simulation.newAddress(), simulation.newAddress(), simulation.newAddress(), simulation.newAddress());
    private final SimulatedHost[] hosts = new SimulatedHost[addresses.size()];

    @Test
    void shouldReportAClusterWhoseHalvesHaveNeverMet()
    {
        simulation.network().partition(addresses.subList(0, 2), addresses.subList(2, 4));
        final Hearsay node = start(0, 4);
        List.of(1, 2, 3).forEach(index -> start(index, 4));
        final NearCache<String, String> cache = cache(node);
        simulation.run(ofSeconds(28));
        assertEquals(0, silentSeeds(node));

        simulation.run(ofSeconds(52));
        assertEquals(2, silentSeeds(node));
        final String notice = node.health().notices().get(0);
        assertTrue(notice.contains(addresses.get(2)) && notice.contains(addresses.get(3)), notice);
        assertFalse(notice.contains(addresses.get(0)) || notice.contains(addresses.get(1)), notice);
        assertTrue(new StatusPage(GossipEngine.of(node).directory(), hosts[0]).status().text().contains(notice));
        assertEquals(4, clears(cache), "Expected clears after 30, 35, 45 and 65 s.");

        simulation.network().heal();
        await(() -> node.members().size() == 4 && node.health().notices().isEmpty(), "the halves to merge");
        simulation.run(ofSeconds(2));
        final long clears = clears(cache);
        assertTrue(clears > 4);
        simulation.run(ofSeconds(40));
        assertEquals(clears, clears(cache));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepCachingAndInvalidatingBesideARetiredSeed(final boolean isAttached)
    {
        final Hearsay owner = start(0, 3);
        final Hearsay node = isAttached ? attach(owner) : owner;
        final NearCache<String, String> other = cache(start(1, 3));
        final NearCache<String, String> cache = cache(node);
        simulation.run(ofSeconds(50));
        assertEquals(3, clears(cache));
        assertTrue(node.health().notices().get(0).contains(addresses.get(2)), node.health()::toString);
        assertEquals(Hearsay.State.RUNNING, node.state());

        cache.get("key", key -> "old");
        other.get("key", key -> "old");
        assertEquals("old", cache.get("key", key -> "new"));
        cache.invalidate("key");
        assertTrue(Node.of(node).invalidations().await(LONG));
        assertEquals("new", other.get("key", key -> "new"));
    }

    @Test
    void shouldNotClearCachesForASeedThatHasLeft()
    {
        final Hearsay witness = start(0, 2);
        final Hearsay seed = start(1, 2);
        simulation.run(ofSeconds(3));
        seed.close();
        simulation.run(ofSeconds(3));
        final Hearsay newcomer = start(2, 2);
        final List<NearCache<String, String>> caches = List.of(cache(witness), cache(newcomer));
        simulation.run(ofSeconds(40));

        assertEquals(List.of(1L, 1L), List.of(silentSeeds(witness), silentSeeds(newcomer)));
        caches.forEach(cache -> assertEquals(0, clears(cache)));
    }

    @Test
    void shouldClearCachesOnOneScheduleForASeedThatHasFailed()
    {
        final Hearsay node = start(0, 3);
        List.of(1, 2, 3).forEach(index -> start(index, 3));
        final NearCache<String, String> cache = cache(node);
        simulation.run(ofSeconds(3));
        kill(2);
        simulation.run(ofSeconds(10));
        final NearCache<String, String> lateCache = cache(attach(node));
        simulation.run(ofSeconds(50));

        assertEquals(1, silentSeeds(node));
        assertEquals(4, clears(cache), "Expected clears at the failure, and 5, 15 and 35 s later.");
        assertEquals(2, clears(lateCache), "Expected clears about 10 and 30 s after attaching.");
    }

    @Test
    void shouldReportAndClearOnANodeThatStartsDuringAPartitionWithAllSeedsOnItsSide()
    {
        IntStream.range(0, 4).forEach(index -> start(index, 1));
        simulation.run(ofSeconds(3));
        simulation.network().partition(addresses.subList(0, 2), addresses.subList(2, 4));
        simulation.run(ofSeconds(15));
        kill(1);
        final Hearsay restarted = start(1, 1);
        final NearCache<String, String> cache = cache(restarted);
        simulation.run(ofSeconds(55));

        assertEquals(0, silentSeeds(restarted));
        assertTrue(restarted.health().notices().get(0).contains("lost contact with 2 of 4 members"));
        assertEquals(2, clears(cache), "Expected clears after about 10 and 30 s.");
    }

    @Test
    void shouldNotClearSoonOnANodeThatStartsLongAfterAFailure()
    {
        IntStream.range(0, 3).forEach(index -> start(index, 1));
        simulation.run(ofSeconds(3));
        kill(2);
        simulation.run(ofSeconds(120));
        final Hearsay newcomer = start(3, 1);
        final NearCache<String, String> cache = cache(newcomer);
        simulation.run(ofSeconds(100));
        assertEquals(0, clears(cache));
        assertEquals(List.of(), newcomer.health().notices());

        simulation.run(ofSeconds(30));
        assertEquals(1, clears(cache));
    }

    @Test
    void shouldIgnoreItsOwnAddressAndTheAddressesOfMemberRecords()
    {
        simulation.network().link(addresses.get(0), addresses.get(0), SimulatedLink.LAN.withLoss(1));
        final Hearsay node = start(0, 2);
        List.of(1, 2).forEach(index -> start(index, 2));
        simulation.run(ofSeconds(3));
        kill(2);
        simulation.run(ofSeconds(45));

        assertEquals(0, silentSeeds(node));
        assertEquals(List.of(), node.health().notices());
    }

    private Hearsay start(final int index, final int seedCount)
    {
        final String seeds = String.join(",", addresses.subList(0, seedCount));
        hosts[index] = simulation.newHost("n" + index, addresses.get(index), seeds, Map.of());
        final Hearsay node = hosts[index].call(() -> Hearsay.builder().errorHandler(errors::add).build().start());
        nodes.add(node);
        return node;
    }

    private Hearsay attach(final Hearsay owner)
    {
        final Hearsay node = hosts[0].call(() ->
            Hearsay.builder().attach(GossipEngine.of(owner).directory()).errorHandler(errors::add).build().start());
        nodes.add(node);
        return node;
    }

    private void kill(final int index)
    {
        nodes.remove(index);
        hosts[index].kill();
    }

    private static NearCache<String, String> cache(final Hearsay node)
    {
        return NearCache.create(node, "prices", Caffeine.newBuilder().executor(Runnable::run));
    }

    private static long clears(final NearCache<String, String> cache)
    {
        return cache.stats().clears().getOrDefault(ClearCause.MEMBER_FAILURE, 0L);
    }

    private static long silentSeeds(final Hearsay node)
    {
        return GossipEngine.of(node).counter("silent-seeds");
    }
}
