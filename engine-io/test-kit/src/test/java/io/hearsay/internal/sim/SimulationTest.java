package io.hearsay.internal.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.hearsay.Hearsay;
import io.hearsay.Topic;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SimulationTest
{
    private final List<String> events = new ArrayList<>();

    @Test
    void shouldResumeBlockedThreadsIndependently()
    {
        try (Simulation simulation = Simulation.withCoroutines(1))
        {
            final SimulatedHost host = simulation.newHost("a", simulation.newAddress(), "", Map.of());
            block(host, "first", ofSeconds(2));
            simulation.run(ofSeconds(1));
            block(host, "second", ofSeconds(10));

            simulation.run(ofSeconds(2));
            assertEquals(List.of("first"), events);
            simulation.run(ofSeconds(10));
            assertEquals(List.of("first", "second"), events);
        }
    }

    @Test
    void shouldStopRunningAndBlockedThreadsOfSuspendedHost()
    {
        try (Simulation simulation = Simulation.withCoroutines(1))
        {
            final SimulatedHost host = simulation.newHost("a", simulation.newAddress(), "", Map.of());
            block(host, "blocked", ofSeconds(2));
            simulation.run(ofSeconds(1));
            host.newScheduler("tasks").execute(() -> events.add("running"));
            host.suspend(ofSeconds(5));

            simulation.run(ofSeconds(4));
            assertEquals(List.of(), events);
            simulation.run(ofSeconds(2));
            assertEquals(List.of("blocked", "running"), events);
        }
    }

    @Test
    void shouldRunThreadOnlyOnInputOrAtItsDeadline()
    {
        try (Simulation simulation = Simulation.inline(1))
        {
            final SimulatedHost host = simulation.newHost("a", simulation.newAddress(), "", Map.of());
            final SimulatedNetwork network = simulation.network();
            final List<String> input = new ArrayList<>();
            host.start(
                () ->
                {
                    events.add(ofNanos(network.nowNs()).toSeconds() + " s " + input);
                    input.clear();
                    return 0;
                },
                () -> input.isEmpty() ? ofSeconds(10).toNanos() : 0,
                () -> {});
            simulation.run(ofSeconds(1));

            host.wake();
            simulation.run(ofSeconds(1));
            input.add("with wake-up");
            host.wake();
            simulation.run(ofSeconds(1));
            input.add("without wake-up");
            simulation.run(ofSeconds(10));

            assertEquals(List.of("0 s []", "2 s [with wake-up]", "12 s [without wake-up]"), events);
        }
    }

    @Test
    void shouldLimitThroughputOfStarvedHost()
    {
        try (Simulation simulation = Simulation.inline(1))
        {
            simulation.network().defaultLink(SimulatedLink.LAN);
            final SimulatedHost a = simulation.newHost("a", simulation.newAddress(), "", Map.of());
            final SimulatedHost b = simulation.newHost("b", simulation.newAddress(), a.address(), Map.of());
            final Topic<String> topic = a.call(() -> Hearsay.builder().build().start()).topic("bulk");
            b.call(() -> Hearsay.builder().build().start()).topic("bulk").subscribe(message -> events.add(""));
            simulation.run(ofSeconds(1));

            b.limitCpu(ofMillis(4), ofMillis(200), ofSeconds(2));
            int count = 0;
            for (int i = 0; i < 4_000; i++)
            {
                count += topic.tryPublish("x".repeat(1_000)) ? 1 : 0;
                simulation.run(ofNanos(500_000));
            }
            assertTrue(events.size() > 200 && events.size() < 1_200, events.size() + " messages were received");
            assertTrue(count < 4_000, "The publisher should have been back pressured.");

            simulation.run(ofSeconds(2));
            assertEquals(count, events.size());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldShareHostQueueAmongPeers(final boolean isOutgoing)
    {
        final SimulatedNetwork network = new SimulatedNetwork(1);
        final String limited = network.open("10.0.1.1:7400").address();
        network.limitHost(limited, new LinkRate(8_000, 3_000));
        for (int i = 1; i <= 10; i++)
        {
            final String peer = network.open("10.0.0." + i + ":7400").address();
            network.inject(isOutgoing ? limited : peer, isOutgoing ? peer : limited, new byte[1_000]);
        }

        network.advance(ofMillis(2_500).toNanos());

        assertEquals(2, network.count(NetworkEvent.ARRIVED));
        assertEquals(7, network.count(NetworkEvent.QUEUE_FULL));
    }

    private void block(final SimulatedHost host, final String name, final Duration duration)
    {
        host.newScheduler(name).execute(() ->
        {
            host.pause(duration.toNanos());
            events.add(name);
        });
    }
}
