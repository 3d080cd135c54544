package io.hearsay.system.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.internal.sim.SimulatedDisk;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.system.fixture.PollingFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Tests that the member record in a recovered stream is no evidence for or against its publisher's liveness. */
@Tag("ci")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "A simulated disk requires inodes.")
class FormerPublisherTest extends PollingFixture
{
    private final SimulatedDisk diskA = simulation.newDisk("a");
    private final SimulatedDisk diskB = simulation.newDisk("b");
    private final String seed = simulation.newAddress();

    @ParameterizedTest
    @CsvSource({"left, true", "left, false", "crashed, true", "crashed, false", "live, true", "live, false"})
    void shouldKeepPublisherOfRecoveredMessagesOnlyIfItIsLive(final String fate, final boolean restartsSource)
    {
        final Hearsay a = journaled("a", seed, diskA).start();
        final Hearsay b = journaled("b", simulation.newAddress(), diskB).start();
        simulation.run(ofSeconds(10));
        a.topic("other").publish("first").join();
        b.close();
        final SimulatedHost process = simulation.newHost("c", simulation.newAddress(), seed, Map.of());
        final Hearsay c = process.call(() -> Hearsay.builder().errorHandler(ignore -> {}).build()).start();
        simulation.run(ofSeconds(1));
        c.topic("orders").publish("missed").join();
        if (fate.equals("left"))
        {
            c.close();
        }
        else if (fate.equals("crashed"))
        {
            process.kill();
        }
        simulation.run(ofSeconds(10));
        if (restartsSource)
        {
            a.close();
            journaled("a2", seed, diskA).start();
            simulation.run(ofSeconds(3));
        }

        final Hearsay restarted = journaled("b2", simulation.newAddress(), diskB);
        final List<String> senders = new ArrayList<>();
        final List<Member.Event> events = new ArrayList<>();
        restarted.topic("orders").subscribe(message -> senders.add(message.sender().name()));
        restarted.onMember((event, member) ->
        {
            if (member.name().equals("c") && event != Member.Event.UPDATED)
            {
                events.add(event);
            }
        });
        restarted.start();
        await(() -> !senders.isEmpty(), "the missed message");
        simulation.run(ofMillis(50));

        final boolean isLive = fate.equals("live");
        assertEquals(List.of("c"), senders);
        assertEquals(isLive ? List.of(Member.Event.JOINED) : List.of(Member.Event.JOINED, Member.Event.LEFT), events);
        assertEquals(isLive ? 3 : 2, restarted.members().size());
    }

    private Hearsay journaled(final String name, final String address, final SimulatedDisk disk)
    {
        final SimulatedHost process = simulation.newHost(name, address, seed, Map.of());
        process.mount(disk);
        return process.call(() -> Hearsay.builder().journal(disk.directory()).errorHandler(ignore -> {}).build());
    }
}
