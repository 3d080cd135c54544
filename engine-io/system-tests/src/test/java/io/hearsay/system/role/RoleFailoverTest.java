package io.hearsay.system.role;

import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.Topic;
import io.hearsay.internal.simnet.LinkRate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Scripted faults. The {@link RoleChecker} fails each of these tests if two candidates ever hold the role. */
class RoleFailoverTest
{
    private RoleCluster cluster;

    @AfterEach
    void closeCluster()
    {
        cluster.close();
    }

    /** The first candidate holds the role, even if it is not the oldest. */
    private void start(final int size, final String holder, final String... others)
    {
        cluster = new RoleCluster(1, size);
        cluster.stand(holder);
        cluster.awaitHolder(holder, ofSeconds(1));
        cluster.stand(others);
        cluster.assertKeeps(holder, ofSeconds(1));
    }

    @Test
    void shouldFailOverRightAfterAClose()
    {
        start(3, "n0", "n1", "n2");

        cluster.role("n0").close();
        cluster.awaitHolder("n1", ofMillis(20));
        cluster.node("n1").close();
        cluster.awaitHolder("n2", ofMillis(20));
        assertEquals(List.of(), cluster.errors);
    }

    @Test
    void shouldFailOverRightAfterAKill()
    {
        start(3, "n0", "n1", "n2");

        cluster.kill("n0");
        cluster.awaitHolder("n1", ofMillis(200));
        cluster.kill("n1");
        cluster.awaitHolder("n2", ofMillis(200));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldFailOverAfterTheHostVanishes(final int size)
    {
        start(size, "n0", "n1");

        cluster.vanish("n0");
        cluster.awaitHolder("n1", ofSeconds(8));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldNotReturnTheRoleToAHolderThatHasPaused(final int size)
    {
        start(size, "n0", "n1");

        cluster.host("n0").suspend(ofSeconds(9));
        cluster.awaitHolder("n1", ofSeconds(8));
        cluster.assertKeeps("n1", ofSeconds(15));
        cluster.checker.checkAgreement();
        cluster.checker.verify();
    }

    @Test
    void shouldKeepTheRoleThroughAShortPauseAndRegainItAfterALongOne()
    {
        start(1, "n0");

        cluster.host("n0").suspend(ofSeconds(1));
        cluster.assertKeeps("n0", ofSeconds(5));
        cluster.host("n0").suspend(ofSeconds(4));
        cluster.run(ofSeconds(4));
        assertFalse(cluster.role("n0").isHeld());
        cluster.awaitHolder("n0", ofSeconds(6));
    }

    @ParameterizedTest
    @ValueSource(strings = {"in", "out", "both"})
    void shouldStepDownBeforeTheMajorityReplacesAPartitionedHolder(final String direction)
    {
        start(3, "n0", "n1", "n2");

        isolateFirst(3, direction);
        cluster.awaitHolder("n1", ofSeconds(9));
        cluster.assertKeeps("n1", ofSeconds(5));
        cluster.network.heal();
        cluster.assertKeeps("n1", ofSeconds(15));
    }

    @Test
    @Tag("ci")
    void shouldRenewAndEndTheLeaseInAClusterWithRelays()
    {
        start(40, "n0", "n1", "n39");
        cluster.assertKeeps("n0", ofSeconds(8));

        isolateFirst(40, "out");
        cluster.awaitHolder("n1", ofSeconds(15));
    }

    private void isolateFirst(final int size, final String direction)
    {
        IntStream.range(1, size).mapToObj(cluster::address).forEach(other ->
        {
            if (!direction.equals("in"))
            {
                cluster.network.block(cluster.address(0), other);
            }
            if (!direction.equals("out"))
            {
                cluster.network.block(other, cluster.address(0));
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepTheRoleWhileABrokenLinkHidesTheHolder(final boolean isHolderOlder)
    {
        final String holder = isHolderOlder ? "n0" : "n1";
        final String other = isHolderOlder ? "n1" : "n0";
        start(3, holder, other);

        cluster.breakLink(0, 1);
        cluster.assertKeeps(holder, ofSeconds(80));
        assertEquals(holder, cluster.role(other).holder().orElseThrow().name());

        cluster.role(holder).close();
        cluster.awaitHolder(other, ofSeconds(8));
    }

    @Test
    void shouldElectOneOfTwoCandidatesThatCannotSeeEachOther()
    {
        start(3, "n2", "n0", "n1");
        cluster.breakLink(0, 1);
        cluster.assertKeeps("n2", ofSeconds(7));

        cluster.role("n2").close();
        cluster.run(ofSeconds(15));

        assertEquals(1, cluster.checker.holders().size());
        assertEquals(2, cluster.checker.termCount());
    }

    @Test
    void shouldKeepTheRoleWhileOtherMembersFail()
    {
        start(5, "n1", "n0");

        cluster.vanish("n4");
        cluster.host("n0").suspend(ofSeconds(9));
        cluster.assertKeeps("n1", ofSeconds(20));
        cluster.role("n1").close();
        cluster.awaitHolder("n0", ofMillis(20));
    }

    @Test
    @Tag("ci")
    void shouldKeepTheRoleWhileASlowMemberCausesBackPressure()
    {
        start(3, "n0", "n1");
        cluster.network.limitHost(cluster.address(2), new LinkRate(1_000_000, 64_000));
        final Topic<String> topic = cluster.node("n0").topic("prices");
        final long term = cluster.role("n0").term();

        int rejectedCount = 0;
        for (int i = 0; i < 1_500; i++)
        {
            rejectedCount += topic.tryPublish("x".repeat(60_000)) ? 0 : 1;
            cluster.assertKeeps("n0", ofMillis(10));
        }

        assertTrue(rejectedCount > 0);
        assertEquals(term, cluster.role("n0").term());
    }

    @Test
    void shouldLeaveTheRoleToTheHigherTermAfterAnEvenSplit()
    {
        start(4, "n0", "n2");

        cluster.checker.hasMajority(false);
        cluster.cutOff(0, 1);
        cluster.run(ofSeconds(15));
        assertEquals(List.of("n0", "n2"), cluster.checker.holders());
        assertTrue(cluster.role("n2").term() > cluster.role("n0").term());

        cluster.network.heal();
        cluster.assertKeeps("n2", ofSeconds(10));
    }

    @Test
    void shouldRaiseTheTermOnAHolderWhoseClockIsBehind()
    {
        start(3, "n0");
        cluster.host("n1").clock().jumpUs(-40_000_000);
        cluster.role("n0").close();
        cluster.run(ofSeconds(10));

        cluster.stand("n1");
        cluster.awaitHolder("n1", ofSeconds(6));

        assertEquals(cluster.role("n0").term() + 1, cluster.role("n1").term());
    }

    @Test
    void shouldElectOneOfTheProcessesThatShareAnEngine()
    {
        start(3, "n2");
        List.of("a", "b", "c", "d").forEach(name ->
        {
            cluster.attach(name, "n0");
            cluster.stand(name);
            cluster.run(ofMillis(500));
        });

        cluster.role("n2").resign();
        cluster.awaitHolder("a", ofMillis(20));
        cluster.node("a").close();
        cluster.awaitHolder("b", ofMillis(20));
        cluster.kill("b");
        cluster.awaitHolder("c", ofMillis(200));
        cluster.host("c").suspend(ofSeconds(15));
        cluster.awaitHolder("d", ofSeconds(12));
        cluster.assertKeeps("d", ofSeconds(15));
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "close", "pause"})
    void shouldStepDownWithTheSharedEngine(final String fault)
    {
        cluster = new RoleCluster(1, 3);
        cluster.attach("a", "n0");
        cluster.stand("a");
        cluster.awaitHolder("a", ofSeconds(1));
        cluster.stand("n1");
        cluster.run(ofSeconds(1));

        switch (fault)
        {
            case "kill" -> cluster.kill("n0");
            case "close" -> cluster.node("n0").close();
            default -> cluster.host("n0").suspend(ofSeconds(9));
        }

        cluster.awaitHolder("n1", fault.equals("pause") ? ofSeconds(8) : ofMillis(200));
        if (!fault.equals("pause"))
        {
            cluster.start(0);
        }
        cluster.assertKeeps("n1", ofSeconds(15));
        cluster.role("n1").close();
        cluster.awaitHolder("a", ofMillis(20));
    }
}
