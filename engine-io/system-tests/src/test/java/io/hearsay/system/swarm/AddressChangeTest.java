package io.hearsay.system.swarm;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.GapException;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.sim.Simulation;
import io.hearsay.system.check.Subscriber;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Changes the addresses of running nodes. Node 0 is the seed. The checkers add their assertions. */
class AddressChangeTest
{
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepAllMembersWhenAllButTheSeedMoveWhilePublishing(final boolean hasCertificates)
    {
        verify(4, hasCertificates, cluster ->
        {
            publish(cluster, 5);
            IntStream.range(1, 4).forEach(cluster::changeAddress);
            publish(cluster, 60);
            assertNoFailures(cluster);
        });
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReconnectIdleNodesWhenTheSeedMovesWithAnotherNode(final boolean hasCertificates)
    {
        verify(3, hasCertificates, cluster ->
        {
            cluster.changeAddress(0);
            cluster.changeAddress(1);
            cluster.run(ofSeconds(6));
        });
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepAllMembersWhenTwoNodesSwapAddresses(final boolean hasCertificates)
    {
        verify(3, hasCertificates, cluster ->
        {
            final String first = cluster.node(1).host().address();
            final String second = cluster.node(2).host().address();
            publish(cluster, 5);
            cluster.changeAddress(1);
            cluster.changeAddress(2, first);
            cluster.changeAddress(1, second);
            publish(cluster, 60);
            assertNoFailures(cluster);
        });
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReconnectNodesThatMovedWhileTheyWereOffline(final boolean hasCertificates)
    {
        verify(3, hasCertificates, cluster ->
        {
            cluster.network().partition(ofSeconds(90), 1);
            cluster.network().partition(ofSeconds(90), 2);
            publish(cluster, 5);
            cluster.run(ofSeconds(88));
            cluster.changeAddress(1);
            cluster.changeAddress(2);
            cluster.run(ofSeconds(8));
        });
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAdmitNodesThatMoveWhileTheyJoin(final boolean hasCertificates)
    {
        verify(2, hasCertificates, cluster ->
        {
            cluster.scaleUp();
            cluster.run(ofMillis(1));
            cluster.changeAddress(1);
            cluster.changeAddress(2);
            cluster.run(ofSeconds(8));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3_000})
    void shouldAdmitANewNodeAtTheOldAddressWithoutAWarning(final int delayMs)
    {
        verify(3, false, cluster ->
        {
            final String address = cluster.node(1).host().address();
            cluster.changeAddress(1);
            cluster.run(ofMillis(delayMs));
            final Application added = cluster.scaleUpAt(address, cluster.node(0));
            cluster.run(ofSeconds(30));
            for (final Application process : cluster.running())
            {
                // Until the move is announced, the new node regards the moved node as its crashed predecessor.
                final boolean mayStartWithGap = process == added && delayMs == 0;
                assertEquals(List.of(), process.node().errors.stream()
                    .filter(report -> !(mayStartWithGap && report.error() instanceof GapException)).toList());
            }
        });
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldContactANewNodeAtTheOldAddressOfTheSeed(final boolean hasCertificates)
    {
        verify(2, hasCertificates, cluster ->
        {
            final String address = cluster.node(0).host().address();
            cluster.changeAddress(0);
            cluster.run(ofSeconds(10));
            cluster.scaleUpAt(address, null);
            cluster.run(ofSeconds(5));
        });
    }

    @Test
    void shouldRememberTheNewAddressInTheJournal()
    {
        Outcome.of("address change", 1, cluster ->
        {
            cluster.useJournal(0).start(2).run(ofSeconds(2));
            cluster.changeAddress(1);
            cluster.run(ofSeconds(6));
            cluster.kill(0);
            cluster.run(ofSeconds(6));
            cluster.replaceWithoutSeed(0);
            cluster.run(ofSeconds(5));
            assertConnected(cluster);
        }).assertNoViolations();
    }

    @Test
    void shouldReconnectSeedsThatSwapAddresses()
    {
        try (Simulation simulation = Simulation.inline(1))
        {
            final List<String> seeds = Stream.generate(simulation::newAddress).limit(3).toList();
            final List<SimulatedHost> hosts = IntStream.range(0, 3)
                .mapToObj(i -> simulation.newHost("n" + i, seeds.get(i), String.join(",", seeds), Map.of())).toList();
            final List<Hearsay> nodes =
                hosts.stream().map(host -> host.call(() -> Hearsay.builder().build().start())).toList();
            simulation.run(ofSeconds(11));

            hosts.get(1).changeAddress(simulation.newAddress());
            hosts.get(2).changeAddress(seeds.get(1));
            hosts.get(1).changeAddress(seeds.get(2));
            simulation.run(ofSeconds(7));

            nodes.forEach(node -> assertEquals(seeds, addresses(node)));
            assertEquals(seeds.get(2), nodes.get(2).member("n1").orElseThrow().address());
        }
    }

    @Tag("long")
    @Test
    void shouldReconnectALargeClusterInWhichAllButTheSeedMove()
    {
        verify(24, false, cluster ->
        {
            IntStream.range(1, 24).forEach(cluster::changeAddress);
            cluster.run(ofSeconds(10));
        });
    }

    private static void publish(final Cluster cluster, final int rounds)
    {
        for (int i = 0; i < rounds; i++)
        {
            cluster.running().forEach(process -> process.publish(1, 100));
            cluster.run(ofMillis(100));
        }
    }

    private static void assertNoFailures(final Cluster cluster)
    {
        assertEquals(List.of(), cluster.running().stream()
            .flatMap(process -> process.node().listener().events(Subscriber.MemberChange.class).stream())
            .map(Subscriber.MemberChange::event).filter(Member.Event.FAILED::equals).toList());
    }

    private static void assertConnected(final Cluster cluster)
    {
        final List<String> expected =
            cluster.running().stream().map(process -> process.host().address()).sorted().toList();
        cluster.running().forEach(process -> assertEquals(expected, addresses(process.hearsay()), process::toString));
    }

    private static List<String> addresses(final Hearsay node)
    {
        return node.members().stream().map(Member::address).sorted().toList();
    }

    private static void verify(final int size, final boolean hasCertificates, final Consumer<Cluster> script)
    {
        Outcome.of("address change", 1, cluster ->
        {
            if (hasCertificates)
            {
                cluster.useCertificates();
            }
            cluster.start(size).run(ofSeconds(3));
            script.accept(cluster);
            assertConnected(cluster);
            publish(cluster, 1);
        }).assertNoViolations();
    }
}
