package io.hearsay.system.membership;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.engine.GossipEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that exactly one member is the oldest while a link is broken or a member is degraded. */
class OldestTakeoverTest extends HostsFixture
{
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepOneOldestWhileTheLinkBetweenTheFirstTwoIsBroken(final boolean isOneWay)
    {
        startCluster(5);

        network.block(addresses.get(0), addresses.get(1));
        if (!isOneWay)
        {
            network.block(addresses.get(1), addresses.get(0));
        }
        for (int i = 0; i < 800; i++)
        {
            simulation.run(ofMillis(100));
            assertEquals(List.of("n0"), oldestNames());
        }

        assertEquals(4, node(1).members().size());
        vanish(0);
        simulation.run(ofSeconds(8));
        assertEquals(List.of("n1"), oldestNames());
    }

    @Test
    void shouldNotTakeOverFromAMemberThatItHasNeverReached()
    {
        network.partition(addresses.subList(0, 1), addresses.subList(2, 3));
        startCluster(2);
        final Predicate<Member> isCandidate = member -> !member.name().equals("n1");

        final Hearsay node = start(2, addresses.get(1));
        for (int i = 0; i < 300; i++)
        {
            simulation.run(ofMillis(100));
            assertFalse(node.isOldest(isCandidate));
        }

        assertEquals(Hearsay.State.RUNNING, node.state());
    }

    @Test
    void shouldTakeOverFromAMemberThatOnlyAMinorityReaches()
    {
        startCluster(5);

        network.partition(addresses.subList(0, 1), addresses.subList(1, 4));
        simulation.run(ofSeconds(8));

        assertEquals(List.of("n1"), oldestNames());
    }

    @Test
    void shouldTakeOverRightAfterAKill()
    {
        startCluster(3);

        kill(0);
        simulation.run(ofMillis(100));

        assertEquals(List.of("n1"), oldestNames());
    }

    @Test
    void shouldSkipADegradedMemberWhileAHealthyOneExists()
    {
        startCluster(3);
        assertTrue(node(1).members().stream().allMatch(Member::isReady));

        degrade(0);
        await(() -> !node(1).members().get(0).isReady(), "the announcement");
        assertEquals(List.of("n1"), oldestNames());

        degrade(1);
        degrade(2);
        simulation.run(ofSeconds(2));
        assertEquals(List.of("n0"), oldestNames());

        release();
        await(() -> node(1).members().stream().allMatch(Member::isReady), "the recovery");
        assertEquals(List.of("n0"), oldestNames());
    }

    @Test
    void shouldShowAnEngineWithoutAnOwnerAsReady()
    {
        startCluster(1);

        final GossipEngine engine = simulation.newHost("engine", addresses.get(1), addresses.get(0), Map.of())
            .call(() -> GossipEngine.launch(new GossipEngine.Context()));
        try (engine)
        {
            await(() -> node(0).member("engine").filter(Member::isReady).isPresent(), "the engine's state");
        }
    }

    private void degrade(final int index)
    {
        final Hearsay node = node(index);
        node.endpoint("block").serveSync(request -> block());
        simulation.run(ofMillis(100));
        request(node, "n" + index, "block", "", NEVER);
        await(() -> node.state() == Hearsay.State.DEGRADED, "the blocked handler");
    }
}
