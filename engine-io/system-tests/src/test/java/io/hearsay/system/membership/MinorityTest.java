package io.hearsay.system.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Hearsay;
import io.hearsay.NotConfirmedException;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests what a node does while it reaches fewer than half of the members, and which members count. */
class MinorityTest extends HostsFixture
{
    private static final Duration DETECTION = ofSeconds(7);

    @Test
    void shouldFailTheReceiptsOfANodeThatIsCutOffAndReportItsWritesAtClose()
    {
        startCluster(5);

        cutOff(4);
        final String failure = assertFails(NotConfirmedException.class, write(4)).getMessage();
        simulation.run(ofSeconds(90));

        assertContains(failure, "4 of 5 members are missing", "hearsay members forget");
        assertContains(node(4).health().notices(), "4 of 5 members are missing", "hearsay members forget");
        assertEquals(1, warnings(4, Warning.Code.MINORITY).size());
        assertEquals(Hearsay.State.RUNNING, node(4).state());
        assertEquals("from 4", node(4).table("limits").get("EURUSD"));
        assertEquals(List.of("n0"), oldestNames());
        assertEquals(4, get(write(0)).memberCount());
        close(4);
        assertContains(warnings(4, Warning.Code.CLOSED_UNACKNOWLEDGED), "may be lost: 1.");
    }

    @Test
    void shouldConfirmAgainAndCloseSilentlyAfterThePartition()
    {
        startCluster(5);
        cutOff(0, 1);
        assertFails(NotConfirmedException.class, write(0));
        simulation.run(DETECTION);
        assertEquals(List.of("n2"), oldestNames());

        network.heal();
        awaitCluster();
        simulation.run(ofSeconds(2));

        assertEquals(5, get(write(1)).memberCount());
        assertEquals(List.of("n0"), oldestNames());
        close(0);
        assertEquals(List.of(), warnings(0, Warning.Code.CLOSED_UNACKNOWLEDGED));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void shouldHaveANoticeUntilTheTablesHaveCaughtUp(final int minMembers)
    {
        startCluster(3, addresses.get(0), builder -> builder.minMembers(minMembers));
        assertEquals(List.of(), node(0).health().notices());
        cutOff(2);
        simulation.run(ofSeconds(90));
        IntStream.range(0, 1_000).forEach(i -> node(0).table("limits").put("key " + i, " ".repeat(1_000)));
        get(write(0));

        network.heal();
        for (int ms = 0; node(2).table("limits").get("EURUSD") == null; ms++)
        {
            assertFalse(node(2).health().notices().isEmpty(), "The outdated node has no notice.");
            assertTrue(ms < 10_000, "The node does not catch up.");
            simulation.run(ofMillis(1));
        }
        simulation.run(ofSeconds(3));

        assertEquals(List.of(), node(2).health().notices());
    }

    @Test
    void shouldBypassCachesInAMinority()
    {
        startCluster(3);
        final NearCache<String, String> cache =
            NearCache.create(node(2), "prices", Caffeine.newBuilder().executor(Runnable::run));
        cutOff(2);
        simulation.run(ofSeconds(100));

        cache.get("key", key -> "old");

        assertEquals("new", cache.get("key", key -> "new"));
        assertFalse(cache.awaitInvalidations(ofSeconds(1)));
        network.heal();
        awaitCluster();
        simulation.run(ofSeconds(3));
        cache.get("key", key -> "cached");
        assertEquals("cached", cache.get("key", key -> "loaded"));
    }

    @Test
    void shouldKeepTheSurvivorOfTwoWorkingButReportItsWritesAtClose()
    {
        startCluster(2);

        vanish(0);

        assertEquals(1, get(write(1)).memberCount());
        assertEquals(List.of("n1"), oldestNames());
        close(1);
        assertContains(warnings(1, Warning.Code.CLOSED_UNACKNOWLEDGED), "may be lost: 1.");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheSurvivorOfKilledProcessesWorking(final boolean haveFailedBefore)
    {
        startCluster(3);
        if (haveFailedBefore)
        {
            List.of(0, 1).forEach(index -> hosts.get(index).suspend(ofSeconds(60)));
            assertFails(NotConfirmedException.class, write(2));
        }

        kill(0, 1);
        simulation.run(ofMillis(100));

        assertEquals(1, get(write(2)).memberCount());
        assertEquals(List.of("n2"), oldestNames());
        assertFalse(node(2).health().notices().toString().contains("minority"));
    }

    @Test
    void shouldKeepWorkingWhileTheClusterShrinksOneHostAtATime()
    {
        startCluster(4);

        for (int index = 3; index > 0; index--)
        {
            vanish(index);
            assertEquals(index, get(write(0)).memberCount());
            simulation.run(ofSeconds(65));
        }

        assertEquals(List.of(), warnings(0, Warning.Code.MINORITY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"address", "name", "neither"})
    void shouldConfirmAgainOnceAReplacementHasJoined(final String inherited)
    {
        startCluster(inherited.equals("neither") ? 3 : 4);
        vanish(IntStream.range(1, nodes.size()).toArray());
        assertFails(NotConfirmedException.class, write(0));

        final int index = inherited.equals("address") ? 1 : 9;
        start(index, inherited.equals("name") ? "n1" : "new", addresses.get(0), builder -> builder);
        awaitCluster();

        assertEquals(2, get(write(0)).memberCount());
        assertEquals(2, get(write(index)).memberCount());
        await(() -> oldestNames().equals(List.of("n0")), "the survivor to be the oldest");
    }

    @Test
    void shouldCountMembersThatMerelyShareAName()
    {
        for (int index = 0; index < 3; index++)
        {
            final String directory = simulation.directory().resolve("twin-" + index).toString();
            start(index, "twin", addresses.get(0), builder -> builder.directory(Path.of(directory)));
        }
        awaitCluster();
        simulation.run(ofSeconds(15));

        cutOff(2);

        assertFails(NotConfirmedException.class, write(2));
    }

    @Test
    void shouldNotLetANodeThatJoinsAMinorityConfirm()
    {
        startCluster(5);
        cutOff(4, 5);
        simulation.run(ofSeconds(30));

        assertTrue(start(5, addresses.get(4)).awaitInitialSync(LONG));

        assertContains(assertFails(NotConfirmedException.class, write(5)), "4 of 6 members are missing");
        assertEquals(List.of("n0"), oldestNames());
    }

    /** The packets of the seed come from another address, as behind a NAT, but discovery still lists the seed. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldCountAListedSeedThatIsReachedAtAnotherAddress(final int index)
    {
        startCluster(3);
        hosts.get(0).transport().move(addresses.get(10));
        simulation.run(ofSeconds(15));
        network.partition(List.of(addresses.get(1)), List.of(addresses.get(2)));
        simulation.run(ofSeconds(3));

        cutOff(index);

        assertFails(NotConfirmedException.class, write(index));
    }

    @Test
    void shouldCountASeedThatHasMovedToAnUnlistedAddress()
    {
        TestCluster.test(1, cluster ->
        {
            final List<Hearsay> members = Stream.of("seed", "a", "b").map(cluster::join).toList();
            cluster.changeAddress("seed");
            cluster.run(ofSeconds(15));
            cluster.partition("a");

            assertThrows(CompletionException.class, members.get(1).table("limits").put("EURUSD", "1")::join);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportTheWritesOfAMinorityWhenItsLastNodeCloses(final boolean hasWritten)
    {
        startCluster(5);
        get(write(3));
        cutOff(3, 4);
        simulation.run(DETECTION);
        if (hasWritten)
        {
            assertFails(NotConfirmedException.class, write(3));
        }

        close(3);
        close(4);

        assertEquals(List.of(), warnings(3, Warning.Code.CLOSED_UNACKNOWLEDGED));
        assertEquals(hasWritten ? 1 : 0, warnings(4, Warning.Code.CLOSED_UNACKNOWLEDGED).size());
    }

    @Test
    void shouldNotConfirmAloneAfterABriefContact()
    {
        startCluster(3);
        cutOff(2);
        assertFails(NotConfirmedException.class, write(2));
        network.heal();
        while (node(2).members().size() == 1)
        {
            simulation.run(Duration.ofNanos(10_000));
        }

        cutOff(2);

        assertFails(NotConfirmedException.class, write(2));
    }

    @Test
    void shouldStopCountingMembersThatDiscoveryNoLongerLists() throws IOException
    {
        final Path file = Files.write(simulation.directory().resolve("seeds"), addresses.subList(0, 3));
        startCluster(3, "file:" + file, builder -> builder);
        vanish(1, 2);
        assertFails(NotConfirmedException.class, write(0));

        Files.write(file, List.of(addresses.get(0), "10.0.0.2:port"));
        simulation.run(ofSeconds(3));
        assertFails(NotConfirmedException.class, write(0));

        Files.write(file, addresses.subList(0, 1));
        simulation.run(ofSeconds(3));
        assertEquals(1, get(write(0)).memberCount());
    }

    @Test
    void shouldForgetMissingMembersOnEveryReachableNode()
    {
        startCluster(5);
        vanish(2, 3, 4);
        assertFails(NotConfirmedException.class, write(1));
        simulation.run(DETECTION);

        try (GossipClient client = GossipEngine.of(node(0)).newClient())
        {
            assertTrue(((EngineClient)client).forgetMissingMembers() > 0);
            simulation.run(ofMillis(100));
        }

        assertEquals(List.of(2, 2), List.of(get(write(0)).memberCount(), get(write(1)).memberCount()));
        assertEquals(List.of("n0"), oldestNames());
    }

    @Test
    void shouldActAloneWithMinMembersOfOne()
    {
        startCluster(3, addresses.get(0), builder -> builder.minMembers(1));

        cutOff(2);

        assertEquals(1, get(write(2)).memberCount());
        assertEquals(List.of("n0", "n2"), oldestNames());
    }

    @Test
    void shouldBeInAMinorityBelowAnExplicitMinMembers()
    {
        startCluster(3, addresses.get(0), builder -> builder.minMembers(3));

        close(2);
        simulation.run(ofSeconds(1));

        assertEquals(List.of(), oldestNames());
        assertContains(node(0).health().notices(), "1 of the 3 members that hearsay.minMembers requires is missing");
    }
}
