package io.hearsay.system.lifecycle;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.hearsay.GapCause;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.MemberUnreachableException;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.system.fixture.PollingFixture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that a closing node serves the members that depend on it, and waits for no other member. */
class HandoverTest extends PollingFixture
{
    private static final int ENTRIES = 1_000;

    @ParameterizedTest
    @ValueSource(ints = {0, 50})
    void shouldFinishTheTableCopyOfItsSuccessor(final int delayMs)
    {
        final Hearsay a = withTable("a");
        final Hearsay b = startSlowly("b", 20_000_000, a, 2);
        simulation.run(ofMillis(delayMs));

        close(a);

        assertHasTable(b);
    }

    @Test
    void shouldKeepOneSourceIfAllSourcesCloseConcurrently()
    {
        final Hearsay a = withTable("a");
        final Hearsay b = join("b");
        final Hearsay c = startSlowly("c", 20_000_000, b, 3);

        closeInBackground("b", b);
        close(a);

        assertHasTable(c);
    }

    @Test
    void shouldNotWaitForAMemberThatHasAnotherSource()
    {
        final Hearsay a = withTable("a");
        join("b");
        final Hearsay c = startSlowly("c", 1_000_000, a, 3);

        assertTrue(time(() -> close(a)).toSeconds() < 2);

        assertEquals(Hearsay.State.SYNCING, c.state());
        assertHasTable(c);
        assertEquals(2, c.members().size());
    }

    @Test
    void shouldCopyFromAnotherSourceWhileTheReleasedSourceStaysForAnotherMember()
    {
        final Hearsay a = withTable("a");
        join("b");
        separate("b", "c");
        startSlowly("c", 200_000, a, 3);
        // Node d must begin its copy at node a, so it reaches node b only later.
        simulation.network().block(host("b").address(), host("d").address());
        final Hearsay d = startSlowly("d", 500_000, a, 4);
        simulation.run(ofMillis(300));
        simulation.network().unblock(host("b").address(), host("d").address());
        simulation.run(ofSeconds(2));

        closeInBackground("a", a);
        simulation.run(ofSeconds(1));
        simulation.network().limitHost(host("d").address(), new LinkRate(100_000_000, 1_000_000));

        await(() -> d.state() == Hearsay.State.RUNNING, "the initial sync");
        assertTrue(d.member("a").isPresent(), "The copy continued only after the released source had left");
        assertEquals(ENTRIES, d.table("limits").asMap().size());
    }

    @Test
    void shouldIntroduceAJoiningNodeThatHasMissedTheFirstResponse()
    {
        final Hearsay a = withTable("a");
        join("b");
        simulation.network().block(host("a").address(), host("c").address());
        final Hearsay c = build("c", context -> context).start();
        simulation.run(ofMillis(10));
        simulation.network().heal();

        close(a);

        assertHasTable(c);
    }

    @Test
    void shouldNotWaitForAMemberThatIsClosing()
    {
        final Hearsay a = withTable("a");
        closeInBackground("b", startSlowly("b", 1_000_000, a, 2));

        assertEquals(0, time(() -> close(a)).toSeconds());
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldWaitOneSecondForASilentMember()
    {
        final Hearsay a = withTable("a");
        join("b");
        startSlowly("c", 1_000_000, a, 3);
        host("c").vanish();

        assertEquals(1, time(() -> close(a)).toSeconds());
    }

    @Test
    void shouldKeepTheLastCopyForASuccessorThatPauses()
    {
        final Hearsay a = withTable("a");
        final Hearsay b = startSlowly("b", 50_000_000, a, 2);
        host("b").suspend(ofSeconds(2));

        close(a);

        assertHasTable(b);
    }

    @Test
    void shouldReportOnBothNodesIfTheCopyExceedsTheTimeout()
    {
        final Hearsay a = withTable("a");
        final Hearsay b = startSlowly("b", 400_000, a, 2);

        close(a);

        awaitWarning(Warning.Code.CLOSED_BEFORE_HANDOVER);
        awaitWarning(Warning.Code.SYNC_INCOMPLETE);
        await(() -> b.state() == Hearsay.State.RUNNING, "the successor to start");
    }

    @Test
    void shouldStaySyncingIfTheOnlySourceCrashes()
    {
        final Hearsay a = withTable("a");
        final Hearsay b = startSlowly("b", 1_000_000, a, 2);
        simulation.run(ofMillis(500));

        kill(a);
        simulation.run(ofSeconds(60));

        assertEquals(Hearsay.State.SYNCING, b.state());
        assertTrue(b.health().notices().toString().contains(host("a").address()), b.health()::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeAMemberThatIsCatchingUp(final boolean hasPublisherLeft)
    {
        final Hearsay a = join("a");
        final Client subscriber = attach(join("b"));
        final Hearsay publisher = hasPublisherLeft ? join("c") : a;
        separate("a", "b");
        separate("c", "b");
        simulation.run(ofSeconds(6));
        attach(publisher).publish(TOPIC, 1_000).awaitConfirmed();
        if (hasPublisherLeft)
        {
            close(publisher);
        }
        heal(a);

        close(a);

        subscriber.awaitReceived(1_000);
        assertEquals(List.of(), subscriber.gaps);
    }

    @Test
    void shouldHandOverTableWritesThatAreNoLongerInTheLog()
    {
        final Hearsay a = join("a", PollingFixture::smallLog);
        final Hearsay b = join("b", PollingFixture::smallLog);
        separate("a", "b");
        simulation.run(ofSeconds(6));
        fillTable(a);
        heal(a);

        close(a);

        assertEquals(ENTRIES, b.table("limits").asMap().size());
    }

    @Test
    void shouldDeliverOneWayMessagesWhileClosing()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        b.topic("commands").subscribe(message -> events.add(message.value()));
        simulation.network().limitUplink(host("b").address(), new LinkRate(20_000_000, 64_000));
        IntStream.range(0, 1_000).forEach(i -> b.topic("events").publish("x".repeat(1_000)));

        closeInBackground("b", b);
        for (int i = 0; i < 10; i++)
        {
            simulation.run(ofMillis(20));
            a.topic("commands").send(a.member("b").orElseThrow(), "reload");
        }
        simulation.run(ofSeconds(5));

        assertEquals(10, events.size());
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldNotStayToSupplyAMessageThatItHasNeverReceived()
    {
        final Hearsay a = join("a");
        join("b");
        final Hearsay publisher = join("c");
        final String address = host("c").address();
        simulation.network().filter((from, to, packet) -> !from.equals(address) || packet.length < 1_000);
        publisher.topic("events").publish("x".repeat(1_000));
        simulation.run(ofMillis(10));
        separate("b", "c");
        publisher.topic("events").publish("last");
        simulation.run(ofMillis(10));
        kill(publisher);
        simulation.run(ofMillis(5_500)); // The publisher has been declared failed, but the gap has not been declared.

        assertEquals(1, time(() -> close(a)).toSeconds());
    }

    @Test
    void shouldDeclineRequestsDuringTheHandover()
    {
        final Hearsay a = withTable("a");
        a.endpoint("quote").serveSync(request -> "1.09");
        final Hearsay b = startSlowly("b", 1_500_000, a, 2);
        closeInBackground("a", a);
        simulation.run(ofSeconds(1));

        assertFails("closing", request(b, "a", "quote", "EURUSD", ofSeconds(1)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotifyTheSenderOfAOneWayMessageThatWaitsForABlockedListener(final boolean isAttached)
    {
        final Hearsay a = join("a");
        final Client bystander = attach(a);
        final Hearsay owner = join("b");
        final Hearsay b =
            isAttached ? create("b", builder -> builder.attach(GossipEngine.of(owner).directory())).start() : owner;
        b.topic("commands").subscribe(message -> block());
        a.topic("commands").send(b.self(), "first");
        a.topic("commands").send(b.self(), "second");
        simulation.run(ofMillis(100));

        close(b);

        await(() -> errors.stream().anyMatch(MemberUnreachableException.class::isInstance), "the sender's error");
        assertEquals(List.of(), bystander.gaps);
    }

    @Test
    void shouldNotifyThePollingSenderOfAMessageThatAClientHasNotRead()
    {
        final Client sender = attach(join("a"));
        final Hearsay b = join("b");
        attach(b).stall();
        assertTrue(sender.api.offerTo(b.self().nodeId(), new UnsafeBuffer(new byte[8]), 0, 8, TOPIC) > 0);
        simulation.run(ofMillis(100));

        close(b);

        await(() -> sender.gaps.equals(List.of(GapCause.MEMBER_UNREACHABLE)), "the sender's gap");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportLostOneWayMessagesOnlyIfOneWasUnconfirmed(final boolean isUnconfirmed)
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final Member member = b.self();
        a.topic("commands").send(member, "confirmed");
        simulation.run(ofMillis(100));

        kill(b);
        a.endpoint("quote").request(member, "EURUSD", ofSeconds(1));
        if (isUnconfirmed)
        {
            a.topic("commands").send(member, "lost");
        }
        simulation.run(ofSeconds(60));

        assertEquals(isUnconfirmed, errors.stream().anyMatch(MemberUnreachableException.class::isInstance));
    }

    private Hearsay withTable(final String name)
    {
        final Hearsay node = join(name);
        fillTable(node);
        return node;
    }

    private static void fillTable(final Hearsay node)
    {
        IntStream.range(0, ENTRIES).mapToObj(i -> node.table("limits").put("key-" + i, "v".repeat(500))).toList()
            .forEach(CompletableFuture::join);
    }

    /** Starts a node behind a slow link, and returns as soon as another node lists it. */
    private Hearsay startSlowly(final String name, final long bitsPerSecond, final Hearsay other, final int count)
    {
        simulation.network().limitHost(host(name).address(), new LinkRate(bitsPerSecond, 16_000));
        final Hearsay node = build(name, context -> context).start();
        assertTrue(other.awaitMembers(count, LONG));
        assertEquals(Hearsay.State.SYNCING, node.state());
        return node;
    }

    private void heal(final Hearsay observer)
    {
        simulation.network().limitHost(host("b").address(), new LinkRate(20_000_000, 64_000));
        simulation.run(ofMillis(100));
        simulation.network().heal();
        assertTrue(observer.awaitMembers(2, LONG));
    }

    private void closeInBackground(final String name, final Hearsay node)
    {
        host(name).newScheduler("closer").execute(node::close);
    }

    private void assertHasTable(final Hearsay node)
    {
        await(() -> node.state() == Hearsay.State.RUNNING, "the initial sync");
        assertEquals(ENTRIES, node.table("limits").asMap().size());
        errors.removeIf(error -> error instanceof Warning warning && warning.code() == Warning.Code.LIMITED_BY_LINK);
        assertEquals(List.of(), List.copyOf(errors));
    }
}
