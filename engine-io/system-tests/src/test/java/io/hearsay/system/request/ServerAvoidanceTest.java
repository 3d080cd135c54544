package io.hearsay.system.request;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.hearsay.Hearsay;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests how long <code>requestAny</code> avoids a server after timeouts. */
@Tag("ci")
class ServerAvoidanceTest extends SimulatedFixture
{
    private final List<Long> failuresNs = new ArrayList<>();
    private Hearsay caller;
    private boolean isHandlerHung;
    private int servedCount;

    @BeforeEach
    void startServers()
    {
        caller = join("caller");
        get(join("healthy").endpoint("name").serveSync(request -> "healthy").ready());
        get(join("faulty").endpoint("name").serve(request ->
        {
            servedCount++;
            return isHandlerHung ? new CompletableFuture<>() : CompletableFuture.completedFuture("faulty");
        }).ready());
    }

    @Test
    void shouldDoubleTheAvoidanceUpToOneMinute()
    {
        isHandlerHung = true;
        sendRequests(205);

        final List<Long> intervals = new ArrayList<>();
        for (int i = 1; i < failuresNs.size(); i++)
        {
            intervals.add((failuresNs.get(i) - failuresNs.get(i - 1)) / ofSeconds(5).toNanos() * 5);
        }
        assertEquals(List.of(5L, 10L, 20L, 40L, 60L, 60L), intervals);
        assertTrue(isNamed());
        assertTrue(caller.health().notices().toString().contains("avoids faulty"));
    }

    @Test
    void shouldCountConcurrentTimeoutsOnce()
    {
        isHandlerHung = true;
        for (int i = 0; i < 20; i++)
        {
            caller.endpoint("name").requestAny("", ofMillis(100 + 10 * i));
        }
        simulation.run(ofSeconds(4));
        assertTrue(servedCount > 1 && isNamed());

        simulation.run(ofSeconds(2));
        assertFalse(isNamed());
    }

    @Test
    void shouldEndTheAvoidanceAtAResponse()
    {
        avoidForLong();

        assertEquals("faulty", get(request(caller, "faulty", "name", "", LONG)));
        simulation.run(Duration.ofMillis(100));

        assertFalse(isNamed());
    }

    @Test
    void shouldEndTheAvoidanceOfAMemberThatRejoins()
    {
        avoidForLong();
        host("faulty").suspend(ofSeconds(8));
        simulation.run(ofSeconds(10));

        assertFalse(isNamed());
    }

    @Test
    void shouldUseAServerSoonAfterItsLinkHasRecovered()
    {
        final String from = host("caller").address();
        final String to = host("faulty").address();
        simulation.network().link(from, to, SimulatedLink.LAN.withDelay(500 * MS_NS, 500 * MS_NS));
        sendRequests(85);
        assertEquals(5, failuresNs.size());

        simulation.network().link(from, to, SimulatedLink.LAN);
        sendRequests(10);
        servedCount = 0;
        sendRequests(5);
        assertTrue(servedCount > 0);
        assertEquals(List.of(), caller.health().notices());
    }

    private void avoidForLong()
    {
        isHandlerHung = true;
        sendRequests(42);
        isHandlerHung = false;
        assertTrue(isNamed());
    }

    private void sendRequests(final int seconds)
    {
        for (int i = 0; i < 5 * seconds; i++)
        {
            caller.endpoint("name").requestAny("", ofMillis(150))
                .exceptionally(failure -> String.valueOf(failuresNs.add(simulation.network().nowNs())));
            simulation.run(ofMillis(200));
        }
    }

    private boolean isNamed()
    {
        return caller.health().notices().toString().contains("requestAny avoids faulty");
    }
}
