package io.hearsay.system.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.Receipt;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.spi.EventLog;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.simnet.SimulatedLink;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests which faults remove a member before <code>peerTimeout</code>. */
class ExitTest extends HostsFixture
{
    @Test
    void shouldConfirmWritesRightAfterAKill()
    {
        startCluster(3);

        kill(2);
        final CompletableFuture<Receipt> receipt = write(0);
        simulation.run(ofMillis(100));

        assertTrue(receipt.isDone());
        assertEquals(2, receipt.join().memberCount());
        assertEquals(Member.State.FAILED, node(1).formerMembers().get(0).state());
    }

    @Test
    void shouldWaitForTheTimeoutIfAHostVanishes()
    {
        startCluster(3);

        vanish(2);
        final CompletableFuture<Receipt> receipt = write(0);
        simulation.run(ofSeconds(4));

        assertFalse(receipt.isDone());
        assertEquals(2, get(receipt).memberCount());
    }

    @Test
    void shouldLearnOfAnExitFromTheMembersThatWatchIt()
    {
        startCluster(3);
        network.block(addresses.get(2), addresses.get(0));

        kill(2);
        simulation.run(ofMillis(5));
        network.heal();
        simulation.run(ofMillis(150)); // The host retransmits the end of the connection only after 200 ms.

        assertEquals(2, node(0).members().size());
    }

    @Test
    void shouldNotReportTheExitOfAMemberThatClosesAtTheSameTime()
    {
        network.defaultLink(SimulatedLink.LAN.withDelay(20_000_000, 20_000_000));
        startCluster(3);
        final List<Member.Event> events = new ArrayList<>();
        node(0).onMember((event, _) -> events.add(event));
        network.filter((from, to, packet) -> !from.equals(addresses.get(1)) || !to.equals(addresses.get(0)) ||
            !PacketFlyweight.isLeaving(new UnsafeBuffer(packet), 0));

        hosts.get(1).newScheduler("closer").execute(() -> close(1));
        close(0);

        assertEquals(Hearsay.State.CLOSED, node(1).state());
        assertFalse(events.contains(Member.Event.FAILED), events::toString);
    }

    @Tag("ci")
    @Test
    void shouldNoticeAnExitOnEveryMemberOfALargeCluster()
    {
        startCluster(70);

        kill(35);
        simulation.run(ofMillis(150));

        nodes.forEach(node -> assertEquals(69, node.members().size()));
    }

    @Test
    void shouldLogTheReasonForEachRemoval()
    {
        startCluster(3);
        final List<String> events = new ArrayList<>();
        final GossipEngine engine = simulation.newHost("witness", addresses.get(3), addresses.get(0), Map.of())
            .call(() -> GossipEngine.launch(new GossipEngine.Context().errorHandler(new EventLog()
            {
                @Override
                public void onError(final Throwable error)
                {
                    errors.add(error);
                }

                @Override
                public void onEvent(final String message)
                {
                    events.add(message);
                }
            })));
        try (engine)
        {
            simulation.run(ofSeconds(2));

            kill(1);
            vanish(2);
            simulation.run(ofSeconds(7));
        }

        assertContains(events, "n1 at " + addresses.get(1) + ", because its host has reported that its process has",
            "n2 at " + addresses.get(2) + ", because it has not responded for 5s");
    }
}
