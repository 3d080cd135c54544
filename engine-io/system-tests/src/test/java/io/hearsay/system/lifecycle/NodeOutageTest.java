package io.hearsay.system.lifecycle;

import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.engine.GossipEngine;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Tests a node whose engine is stuck, or whose peers leave or restart. */
class NodeOutageTest extends SimulatedFixture
{
    @Test
    void shouldJoinThroughOneSeedAndStayConnectedWithoutIt()
    {
        final Hearsay seed = join("seed");
        final Hearsay b = join("b");
        join("c").topic("x").subscribe(message -> events.add(message.value()));
        join("d").endpoint("name").serveSync(request -> "d");

        seed.close();
        b.topic("x").publish(get(request(b, "d", "name", "", LONG)));

        assertEquals("d", take(events));
    }

    @Test
    void shouldReportGapBeforeLaterMessagesAfterOutage()
    {
        final Hearsay a = join("a", context -> context.option("hearsay.logLength", "1m"));
        final Hearsay b = join("b", this::freezable);
        join("c", context -> context.option("hearsay.logLength", "1m"));
        b.topic("invalidate").subscribe(message -> events.add(message.value()));
        b.onGap(gap ->
        {
            if (gap.nodeId() == GossipEngine.of(a).nodeId() && gap.count() > 0)
            {
                events.add("gap");
            }
        });

        freeze();
        awaitProblem(b, "stuck");
        await(() -> !a.awaitMembers(3, Duration.ZERO), "b to fail");
        a.topic("invalidate").publish("lost");
        IntStream.range(0, 40).forEach(i -> get(a.topic("prices").publish("x".repeat(40_000))));
        release();

        assertEquals("gap", take(events));
        do
        {
            a.topic("invalidate").publish("later"); // This message can also be lost while the log is full.
        }
        while (!"later".equals(take(events)));
        awaitError("Delivery gap");
        awaitHealthy(b);
    }

    @Test
    void shouldExpireFuturesWhileEngineIsStuck()
    {
        final Hearsay a = join("a", this::freezable);
        freeze();

        assertFails(TimeoutException.class, request(a, "a", "x", "", Duration.ofMillis(10)));
        assertFails("not confirmed within 30000 ms", a.topic("x").publish(""));
    }

    @Test
    void shouldSendRequestsToAMemberThatRestartedUnderItsNameAtANewAddress()
    {
        final Hearsay a = join("a");
        join("pricing", this::freezable);
        freeze();
        final Hearsay restarted = build("restarted", context -> context.nodeName("pricing")).start();
        restarted.endpoint("price").serveSync(request -> "1.08");
        await(
            () -> a.members().stream().anyMatch(member ->
            member.nodeId() == GossipEngine.of(restarted).nodeId() && member.state() == Member.State.ALIVE),
            "the new member");

        assertEquals("1.08", get(request(a, "pricing", "price", "EURUSD", LONG)));
    }
}
