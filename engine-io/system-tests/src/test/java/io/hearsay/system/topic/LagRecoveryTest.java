package io.hearsay.system.topic;

import java.util.List;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.spi.EventLog;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.system.fixture.SimulatedFixture;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests when a member that has exceeded <code>maxLag</code> counts again, and when its return is logged. */
@Tag("ci")
class LagRecoveryTest extends SimulatedFixture
{
    private static final LinkRate THIN = new LinkRate(200_000, 5_000);
    private static final LinkRate FAST = new LinkRate(100_000_000, 1_000_000);

    private final UnsafeBuffer message = new UnsafeBuffer(new byte[1_000]);
    private final GossipEngine a = launch("a");
    private final GossipEngine b = launch("b");
    private final GossipEngine c = launch("c");
    private final GossipClient publisher = a.newClient(new ClientContext().publishOnly(true));

    @BeforeEach
    void leaveAMemberBehind()
    {
        simulation.run(ofSeconds(2));
        simulation.network().limitHost(host("c").address(), THIN);
        for (int i = 0; i < 1_000; i++)
        {
            publish();
            simulation.run(ofMillis(2));
        }
        awaitWarning(Warning.Code.NODE_LAGGING);
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(publisher, c, b, a);
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 10})
    void shouldNotDelayReceiptsForAFailedMemberThatReturnsAndIsNoLongerAMinority(final int departureSeconds)
    {
        host("c").suspend(ofSeconds(8));
        simulation.run(ofSeconds(departureSeconds));
        b.close();
        simulation.run(ofSeconds(3));

        final long position = publish();
        simulation.run(ofSeconds(1));
        assertTrue(publisher.confirmedPosition() >= position);
        assertReturnIsLoggedOnlyAfterRecovery();
    }

    @Test
    void shouldNotLogAReturnBecauseTheMemberIsRequired()
    {
        b.close();
        simulation.run(ofSeconds(12));

        assertEquals(List.of(), ends(Warning.Code.MEMBER_LAGGING));
        assertReturnIsLoggedOnlyAfterRecovery();
    }

    @Test
    void shouldNotLogAReturnAfterAPauseInWhichTheNoticesWereLost()
    {
        simulation.network().block(host("a").address(), host("c").address());
        simulation.run(ofMillis(500));
        host("c").suspend(ofSeconds(11));
        simulation.run(ofMillis(11_500));
        assertReturnIsLoggedOnlyAfterRecovery();
    }

    @Test
    void shouldNotLogAReturnDuringAPartition()
    {
        simulation.network().partition(List.of(host("c").address()), List.of(host("a").address(), host("b").address()));
        simulation.run(ofSeconds(15));
        assertReturnIsLoggedOnlyAfterRecovery();
    }

    private void assertReturnIsLoggedOnlyAfterRecovery()
    {
        assertEquals(List.of(), ends(Warning.Code.NODE_LAGGING));
        simulation.network().heal();
        simulation.network().limitHost(host("c").address(), FAST);
        await(() -> !ends(Warning.Code.NODE_LAGGING).isEmpty() && !ends(Warning.Code.MEMBER_LAGGING).isEmpty(),
            "the publisher and the member to log the return");
    }

    private List<String> ends(final Warning.Code code)
    {
        return events.stream().filter(event -> event.startsWith("Ended") && event.endsWith("[" + code + "]")).toList();
    }

    private long publish()
    {
        final long position = publisher.offer(message, 0, message.capacity());
        assertTrue(position > 0);
        return position;
    }

    private GossipEngine launch(final String name)
    {
        final EventLog log = new EventLog()
        {
            @Override
            public void onEvent(final String text)
            {
                events.add(text);
            }

            @Override
            public void onError(final Throwable error)
            {
                errors.add(error);
            }
        };
        return host(name).call(
            () -> GossipEngine.launch(new GossipEngine.Context().maxLag(ofMillis(500)).errorHandler(log)));
    }
}
