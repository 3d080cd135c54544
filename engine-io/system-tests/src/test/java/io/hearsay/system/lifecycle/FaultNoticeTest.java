package io.hearsay.system.lifecycle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.metrics.StatusPage;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that health names the members that delay a node's operations, and the members that the node has lost. */
@Tag("ci")
class FaultNoticeTest extends SimulatedFixture
{
    private static final List<String> HEALTHY = List.of("first", "second", "third");

    @ParameterizedTest
    @ValueSource(strings = {"loss", "inbound loss", "delay", "pauses"})
    void shouldNameOnlyTheMemberForWhichReceiptsWait(final String fault)
    {
        HEALTHY.forEach(this::join);
        join("faulty");
        final Hearsay node = nodes.get(0);
        switch (fault)
        {
            case "loss" -> links(SimulatedLink.LAN.withLoss(0.6), SimulatedLink.LAN.withLoss(0.6));
            case "inbound loss" -> links(SimulatedLink.LAN.withLoss(0.8), SimulatedLink.LAN);
            case "delay" -> links(SimulatedLink.LAN.withDelay(3_000 * MS_NS, 3_000 * MS_NS), SimulatedLink.LAN);
            default -> host("faulty").limitCpu(ofSeconds(1), ofSeconds(3), ofSeconds(60));
        }

        final List<String> atSlowReceipts = new ArrayList<>();
        for (int i = 0; i < 600; i++)
        {
            final long startNs = simulation.network().nowNs();
            node.topic("orders").publish("order".repeat(100)).whenComplete((receipt, failure) ->
            {
                if (simulation.network().nowNs() - startNs > ofSeconds(1).toNanos())
                {
                    atSlowReceipts.add(node.health().notices().toString());
                }
            });
            simulation.run(ofMillis(100));
        }
        assertFalse(atSlowReceipts.isEmpty());
        atSlowReceipts.forEach(notices -> assertTrue(notices.contains("or more for faulty"), notices));

        links(SimulatedLink.LAN, SimulatedLink.LAN);
        simulation.run(ofSeconds(15));
        assertEquals(List.of(), node.health().notices());
    }

    @Test
    void shouldNotNameAMemberAfterALocalPause()
    {
        HEALTHY.forEach(this::join);
        join("faulty");
        links(SimulatedLink.LAN.withLoss(1), SimulatedLink.LAN);
        nodes.get(0).topic("orders").publish("order");
        simulation.run(ofMillis(10));
        host("first").suspend(ofSeconds(2));
        simulation.run(ofSeconds(2));
        links(SimulatedLink.LAN, SimulatedLink.LAN);
        simulation.run(ofSeconds(2));

        assertEquals(List.of(), nodes.get(0).health().notices());
    }

    @Test
    void shouldNameTheMemberOfASlowRequest()
    {
        final Hearsay caller = join("caller");
        get(join("server").endpoint("name").serve(request -> new CompletableFuture<>()).ready());
        assertFails("no response", request(caller, "server", "name", "", ofMillis(200)));
        simulation.run(ofSeconds(2));

        final String notice = caller.health().notices().get(0);
        assertTrue(notice.startsWith("Requests to server "), notice);
        assertTrue(statusText(caller, "caller").contains(notice));
        simulation.run(ofSeconds(10));
        assertEquals(List.of(), caller.health().notices());
        assertFalse(statusText(caller, "caller").contains(notice));
    }

    @Test
    void shouldReportTheLossOfHalfOfTheMembers()
    {
        Stream.of("a", "b", "c", "d", "e").forEach(this::join);
        simulation.network().partition(addresses("a", "b"), addresses("c", "d", "e"));
        simulation.run(ofSeconds(15));

        final String notice = nodes.get(0).health().notices().get(0);
        assertTrue(notice.contains("3 of 5 members are missing"), notice);
        assertTrue(statusText(nodes.get(0), "a").contains(notice));
        assertFalse(nodes.get(2).health().toString().contains(" of 5 members"));
        simulation.network().heal();
        await(() -> nodes.get(0).health().notices().isEmpty(), "the members to return");
    }

    @Test
    void shouldKeepReportingTheLossIfAMemberRestartsDuringTheSplit()
    {
        Stream.of("a", "b", "c", "d").forEach(this::join);
        simulation.network().group("far", addresses("c", "d"));
        simulation.network().separate("far", SimulatedNetwork.OTHERS);
        simulation.run(ofSeconds(15));

        nodes.remove(1).close();
        build("b-restarted", context -> context).start();
        simulation.run(ofSeconds(15));

        assertTrue(nodes.get(0).health().toString().contains("lost contact with 2 of 4 members"));
        simulation.run(Duration.ofMinutes(2));
        assertTrue(nodes.get(0).health().toString().contains("lost contact with 2 of 4 members"));
        simulation.run(Duration.ofMinutes(60));
        assertFalse(nodes.get(0).health().toString().contains("lost contact"));
    }

    @Test
    void shouldNameAMemberThatOnlyOtherMembersReach()
    {
        Stream.of("a", "b", "c", "d", "e").forEach(this::join);
        simulation.network().block(host("b").address(), host("c").address());
        simulation.run(ofSeconds(25));

        for (int second = 0; second < 60; second++)
        {
            simulation.run(ofSeconds(1));
            assertTrue(nodes.get(1).health().toString().contains("cannot reach c "));
            assertTrue(nodes.get(2).health().toString().contains("cannot reach b "));
            assertEquals(List.of(), nodes.get(3).health().notices());
        }
        simulation.network().heal();
        await(() -> nodes.get(1).health().notices().isEmpty(), "the member to return");
    }

    @Test
    void shouldNotClaimThatOtherMembersReachACrashedMember()
    {
        Stream.of("a", "b", "c").forEach(this::join);
        host("c").kill();
        nodes.remove(2);

        for (int second = 0; second < 30; second++)
        {
            simulation.run(ofSeconds(1));
            assertFalse(nodes.get(0).health().toString().contains("cannot reach"));
        }
    }

    @Test
    void shouldKeepReportingWhileTheOnlySeedIsAlone()
    {
        Stream.of("a", "b").forEach(this::join);
        host("b").vanish();
        nodes.remove(1);
        simulation.run(Duration.ofMinutes(62));

        assertTrue(nodes.get(0).health().toString().contains("lost contact with 1 of 2 members"));
    }

    @Test
    void shouldNotCountFailedMembersThatWereReplacedAtOtherAddresses()
    {
        final Hearsay node = join("survivor");
        for (int i = 0; i < 4; i++)
        {
            final Hearsay replica = build("replica" + i, context -> context).start();
            simulation.run(ofSeconds(12));
            assertFalse(node.health().toString().contains("lost contact"), node.health()::toString);
            assertFalse(replica.health().toString().contains("lost contact"), replica.health()::toString);
            nodes.remove(replica);
            host("replica" + i).kill();
            simulation.run(ofSeconds(1));
        }
    }

    private void links(final SimulatedLink inbound, final SimulatedLink outbound)
    {
        for (final String name : HEALTHY)
        {
            simulation.network().link(host(name).address(), host("faulty").address(), inbound);
            simulation.network().link(host("faulty").address(), host(name).address(), outbound);
        }
    }

    private List<String> addresses(final String... names)
    {
        return Stream.of(names).map(name -> host(name).address()).toList();
    }

    private String statusText(final Hearsay node, final String name)
    {
        return new StatusPage(GossipEngine.of(node).directory(), host(name)).status().text();
    }
}
