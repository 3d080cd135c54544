package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.hearsay.Member;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.check.History;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Subscriber;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests events that coincide with the start or the end of a node. The checkers add their assertions. */
@Tag("ci")
class StartAndStopTest
{
    @Test
    void shouldReachAllMembersBeforeBecomingReady()
    {
        verify(cluster ->
        {
            final Application joining = cluster.start(3).scaleUp();
            cluster.pause(2, ofSeconds(2));

            cluster.awaitReady(joining);

            assertTrue(joining.hearsay().awaitMembers(4, Duration.ZERO));
        });
    }

    @Test
    void shouldRetainTheFirstMessagesForAMemberThatIsReachedLate()
    {
        verify(cluster ->
        {
            final Application joining = cluster.option("logLength", 256 << 10).start(3).scaleUp();
            cluster.pause(2, ofMillis(250));

            joining.publish(1_000, 1_000);
            cluster.run(ofSeconds(5));

            assertEquals(List.of(), cluster.node(2).node().listener().gaps());
        });
    }

    @Test
    void shouldJoinWithinRoundTripsIfMulticastPrecedesTheSeed()
    {
        verify(cluster ->
        {
            cluster.option("multicast", "239.1.2.3:7401").start(5);
            cluster.network().link(SimulatedLink.LAN.withDelay(2_000_000, 2_100_000));
            for (int i = 0; i < 4; i++)
            {
                cluster.run(ofSeconds(2));
                final Application joining = cluster.scaleUp();

                cluster.node(1).publish(1, 100 + 100 * i);
                cluster.node(2).publish(1, 450);
                cluster.run(ofMillis(80));

                assertTrue(joining.hearsay().awaitMembers(cluster.size(), Duration.ZERO));
            }
        });
    }

    @Test
    void shouldResumeLocalDeliveryWhenAnIsolatedNodeDeclaresItsPeersFailed()
    {
        verify(cluster ->
        {
            cluster.option("logLength", 256 << 10).start(2).network().partition(ofSeconds(10), 1);
            cluster.node(1).publishBulk(300, 1_000);
            cluster.run(ofSeconds(1));

            cluster.node(1).publish(1, 100);
        });
    }

    @Test
    void shouldReturnTheNewNodeIdAsSoonAsItHasChanged()
    {
        verify(cluster ->
        {
            final GossipEngine engine = GossipEngine.of(cluster.start(2).node(0).hearsay());
            for (int i = 1; i <= 2; i++)
            {
                final long formerId = engine.nodeId();

                cluster.skewClock(0, ofSeconds(10L * i), ofSeconds(5));
                cluster.node(0).publish(1, 100);
                cluster.run(ofMillis(20));

                assertNotEquals(formerId, engine.nodeId());
            }
        });
    }

    @Test
    void shouldBecomeReadyWithoutAMemberThatDoesNotRespond()
    {
        verify(cluster ->
        {
            cluster.start(3).kill(2);
            final Application joining = cluster.scaleUp();

            cluster.run(ofSeconds(6));

            assertNotEquals(History.NEVER, joining.node().readyNs());
        });
    }

    @Test
    void shouldHaveListedTheRememberedMembersWhenARestartedNodeIsReady()
    {
        verify(cluster ->
        {
            Traffic.small(cluster.useJournals(3).start(3), ofMillis(20));
            cluster.network().link(SimulatedLink.LAN.withDelay(1_000_000, 3_000_000));
            for (int i = 0; i < 6; i++)
            {
                cluster.run(ofSeconds(1));
                cluster.redeploy(2, ofMillis(200));

                assertEquals(1, cluster.node(2).node().presenceOf(cluster.node(1).node()).size());
            }
        });
    }

    @Test
    void shouldConfirmForANewMemberThatChangesItsId()
    {
        verify(cluster ->
        {
            cluster.start(3).kill(2);
            cluster.node(0).publish(5, 100);
            cluster.run(ofSeconds(1));
            cluster.scaleUp();
            cluster.run(ofMillis(200));
            cluster.node(0).publish(5, 100);
            cluster.run(ofMillis(200));
            cluster.skewClock(3, ofSeconds(10), ofSeconds(20));
        });
    }

    @Test
    void shouldConfirmWhileClosingAfterTheLastPeerHasLeft()
    {
        verify(cluster ->
        {
            cluster.start(2).network().link(SimulatedLink.LAN.withDelay(20_000_000, 21_000_000));
            cluster.node(1).publish(100, 20_000);
            cluster.run(ofMillis(10));
            cluster.stop(1);
            cluster.stop(0);
        });
    }

    @Test
    void shouldConfirmAloneWhenTheRememberedAddressStopsResponding()
    {
        verify(cluster ->
        {
            cluster.useJournals(1).start(1).redeploy(0, ofMillis(100));
            cluster.move(0);
            cluster.run(ofSeconds(40));
        });
    }

    @Test
    void shouldAcceptNewMembersDespiteManyRememberedAddresses()
    {
        verify(cluster ->
        {
            cluster.option("maxPeers", 10).useJournal(0).start(2);
            for (int i = 0; i < 12; i++)
            {
                cluster.awaitReady(cluster.node(1));
                cluster.run(ofSeconds(8));
                cluster.kill(1);
                cluster.replace(1);
            }
            cluster.kill(1);
            cluster.redeploy(0, ofMillis(100));

            final Application joining = cluster.replace(1);

            assertTrue(cluster.runUntil(() -> joining.hearsay().awaitMembers(2, Duration.ZERO)));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDistributeTheJournaledMessagesOfAProcessThatReachedNoPeer(final boolean restartsReceiver)
    {
        verify(cluster ->
        {
            cluster.useJournals(2).start(2).kill(0);
            cluster.run(ofSeconds(8));
            cluster.network().partition(ofSeconds(3), 1);
            cluster.restart(0).publish(1, 100);
            cluster.run(ofSeconds(2));
            final Operation message = cluster.history().operations.get(cluster.history().operations.size() - 1);
            final Application receiver = cluster.node(1);

            cluster.redeploy(0, ofSeconds(2));
            cluster.run(ofSeconds(1));
            if (restartsReceiver)
            {
                cluster.redeploy(1, ofMillis(100));
            }

            assertTrue(cluster.runUntil(() -> Stream.of(receiver, cluster.node(1))
                .anyMatch(process -> process.node().listener().hasReceived(message))));
        });
    }

    @Test
    void shouldCauseNoGapByLeavingDuringASyncOnALossyNetwork()
    {
        verify(cluster ->
        {
            cluster.start(2).network().link(SimulatedLink.LAN.withDelay(5_000_000, 6_000_000).withLoss(0.2));
            cluster.node(0).put("key-0", 100);
            for (int i = 0; i < 30; i++)
            {
                cluster.stop(1);
                cluster.runUntil(cluster.node(1)::hasEnded);
                final Application joining = cluster.replace(1);
                cluster.runUntil(() -> joining.hearsay().awaitMembers(2, Duration.ZERO));
            }
        });
    }

    @Test
    void shouldNotReportAFailureOfAMemberThatWasRestartedDuringTheJoin()
    {
        verify(cluster ->
        {
            final List<Member.Event> events = new ArrayList<>();
            final Application joining = cluster.start(2).scaleUp();
            joining.hearsay().onMember((event, member) -> events.add(event));
            cluster.network().partition(ofSeconds(4), 2);
            cluster.stop(1);
            cluster.run(ofMillis(500));
            cluster.restart(1);
            cluster.run(ofMillis(50));
            cluster.node(1).publish(1, 100);
            cluster.run(ofMillis(50));
            cluster.redeploy(1, Duration.ZERO);

            cluster.run(ofSeconds(20));

            assertTrue(events.contains(Member.Event.JOINED) && !events.contains(Member.Event.FAILED), events::toString);
        });
    }

    @Test
    void shouldRepeatTheDepartureAfterTheCloseTimeout()
    {
        verify(cluster ->
        {
            final List<Member.Event> events = new ArrayList<>();
            cluster.start(2).node(0).hearsay().onMember((event, member) -> events.add(event));
            cluster.network().limitMtu(0, 600, ofSeconds(10));
            cluster.node(1).publish(1, 1_000);
            cluster.run(ofMillis(10));
            cluster.stop(1);
            cluster.run(ofMillis(4_900));
            cluster.network().partition(ofMillis(108), 0);

            cluster.run(ofSeconds(10));

            assertEquals(Member.Event.LEFT, events.get(events.size() - 1));
        });
    }

    @Test
    void shouldNotRepeatAGapAfterARestart()
    {
        verify(cluster ->
        {
            cluster.useJournal(2).start(3).network().partition(ofSeconds(3), 2);
            cluster.network().limitMtu(1, 600, ofSeconds(3));
            cluster.node(0).publish(1, 900); // Node 1 learns only that this message exists.
            cluster.run(ofSeconds(1));
            cluster.kill(0);
            cluster.run(ofSeconds(30));
            assertEquals(1, GossipEngine.of(cluster.node(2).hearsay()).counter("gaps-declared"));

            cluster.redeploy(2, ofMillis(100));
            cluster.run(ofSeconds(30));
            assertEquals(0, GossipEngine.of(cluster.node(2).hearsay()).counter("gaps-declared"));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldConfirmAloneAfterWaitingForTheJournalBeyondTheDeliveryTimeout(final boolean isPaused)
    {
        verify(cluster ->
        {
            cluster.option("deliveryTimeout", isPaused ? "10s" : "1s").useJournal(0).start(1);
            cluster.hangDisk(0, ofSeconds(2));
            for (int i = 0; i < 3; i++)
            {
                cluster.node(0).publish(1, 100);
                cluster.run(ofMillis(100));
            }
            if (isPaused)
            {
                cluster.pause(0, ofSeconds(12));
            }
            cluster.run(ofSeconds(15));
            assertEquals(0, GossipEngine.of(cluster.node(0).hearsay()).counter("delivery-timeouts"));
        });
    }

    @Test
    void shouldNotRepeatMessagesThatTheJournalWasSkippingAtClose()
    {
        verify(cluster ->
        {
            Traffic.small(cluster.useJournals(2).start(2), ofMillis(50));
            cluster.hangDisk(1, ofSeconds(9));
            final Traffic bulk = Traffic.bulk(cluster, 0, 3_000_000, 40_000);
            cluster.run(ofSeconds(2));
            bulk.stop();
            cluster.run(ofSeconds(5));
            cluster.redeploy(1, ofMillis(100));
        });
    }

    @Test
    void shouldNotRepeatMessagesIfASecondListenerCatchesUpLateInTheClose()
    {
        verify(cluster ->
        {
            cluster.useJournal(0).start(1).node(0).block(Application.Callback.SECOND_LISTENER, ofSeconds(4));
            cluster.node(0).publish(10, 100);
            cluster.run(ofMillis(100));
            cluster.redeploy(0, ofMillis(100));
        });
    }

    @Test
    void shouldCloseInTimeIfOneOfTwoListenersCannotKeepUp()
    {
        verify(cluster ->
        {
            final Application closing = cluster.useJournal(1).start(2).node(1);
            cluster.slowListener(1, Subscriber.EVENTS, ofMillis(30), ofSeconds(10));
            for (int i = 0; i < 400; i++)
            {
                cluster.schedule(ofMillis(20L * i), () -> cluster.node(0).publish(1, 100));
            }
            cluster.run(ofMillis(500));

            cluster.stop(1);
            cluster.run(ofSeconds(3));

            assertTrue(closing.hasEnded());
            cluster.restart(1);
        });
    }

    @Test
    void shouldReportAGapOfUnknownLengthIfTheOnlyPeerLeavesDuringALongPause()
    {
        verify(cluster ->
        {
            final List<Long> counts = new ArrayList<>();
            cluster.start(2).node(1).hearsay().onGap(gap -> counts.add(gap.count()));
            cluster.pause(1, ofSeconds(8));
            cluster.run(ofSeconds(6));
            cluster.node(0).publish(100, 100);
            cluster.run(ofMillis(10));

            cluster.stop(0);
            cluster.run(ofSeconds(20));

            assertEquals(List.of(0L), counts);
        });
    }

    @Test
    void shouldConfirmWithoutACrashedMemberAfterLocalPauses()
    {
        verify(cluster ->
        {
            cluster.start(3);
            for (int i = 0; i < 4; i++)
            {
                cluster.pause(0, ofSeconds(1));
                cluster.run(ofMillis(1_200));
            }

            cluster.kill(2);
            cluster.node(0).publish(1, 100);
            cluster.run(ofSeconds(3));
            cluster.pause(0, ofMillis(600));
            cluster.run(ofSeconds(10));

            assertTrue(cluster.history().operations.stream().allMatch(Operation::isConfirmed));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 150, 250})
    void shouldNameTheSendersOfAStartingNodeWhoseRequestsAreDelayed(final int contactUs)
    {
        verify(cluster ->
        {
            final Set<String> names = new HashSet<>();
            Traffic.bulk(cluster.start(1), 0, 10_000, 100);
            cluster.run(ofSeconds(1));
            cluster.scaleUp().hearsay().topic(Subscriber.BULK).subscribe(message -> names.add(message.sender().name()));
            cluster.run(Duration.ofNanos(1_000L * contactUs));
            cluster.network().partitionOutbound(ofMillis(700), 1);

            cluster.run(ofSeconds(3));

            assertEquals(Set.of("n0"), names);
        });
    }

    @Test
    void shouldNotWarnOfLostMessagesIfTheApplicationHasPublishedNone()
    {
        verify(cluster ->
        {
            final Application isolated = cluster.start(1).scaleUp();
            cluster.network().partition(ofSeconds(20), 1);

            cluster.run(ofSeconds(19));

            assertEquals(List.of(), isolated.node().errors.stream().map(report -> report.error().getMessage())
                .filter(text -> text.contains("may be lost")).toList());
        });
    }

    @Tag("long")
    @Test
    void shouldFindANodeAtItsNewAddressInALargeCluster()
    {
        verify(cluster ->
        {
            cluster.start(48).run(ofSeconds(5));
            cluster.network().link(SimulatedLink.LAN.withLoss(0.2));
            cluster.move(7);
            cluster.run(ofSeconds(30));
        });
    }

    private static void verify(final Consumer<Cluster> script)
    {
        Outcome.of("start and stop", 1, script).assertNoViolations();
    }
}
