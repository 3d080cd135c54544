package io.hearsay.system.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.hearsay.Gap;
import io.hearsay.GapCause;
import io.hearsay.Hearsay;
import io.hearsay.SubscriptionOptions;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.sim.SimulatedDisk;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.HealthLine;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests what a node reports when its journal cannot be written. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "A simulated disk requires inodes.")
class JournalOutageTest extends SimulatedFixture
{
    private static final String TOPIC = "orders";
    private static final int COUNT = 1_000;

    private final SimulatedDisk disk = simulation.newDisk("journal");

    private Hearsay build(final String seed)
    {
        final SimulatedHost process = simulation.newHost("journaled", simulation.newAddress(), seed, Map.of());
        process.mount(disk);
        return process.call(() -> Hearsay.builder().journal(disk.directory()).errorHandler(ignore -> {}).build());
    }

    private void publishBacklog(final Hearsay publisher)
    {
        for (int i = 0; i < COUNT; i++)
        {
            publisher.topic(TOPIC).publish(i + " ".repeat(15_000)).exceptionally(ignore -> null).join();
        }
    }

    @Test
    void shouldNameTheIoErrorUntilWritesSucceed() throws IOException
    {
        final Hearsay node = build("").start();
        await(() -> node.state() == Hearsay.State.RUNNING, "the node to be ready");
        disk.fill(ofSeconds(10));
        publishBacklog(node);
        await(() -> node.state() == Hearsay.State.DEGRADED, "the node to be degraded");

        final String problem = node.health().problems().get(0);
        assertTrue(problem.matches(".* cannot be written .*No space left on device.*"), problem);
        try (EngineStatus status = EngineStatus.open(GossipEngine.of(node).directory()))
        {
            assertTrue(HealthLine.of(status, 0).contains(problem));
        }
        await(() -> node.state() == Hearsay.State.RUNNING, "the node to recover");
    }

    @Test
    void shouldReportGapForBacklogThatTheJournalSkipped()
    {
        final Hearsay publisher = join("publisher");
        final Hearsay node = build(host("publisher").address());
        final List<Integer> received = new ArrayList<>();
        final List<Gap> gaps = new ArrayList<>();
        node.onGap(gaps::add);
        node.topic(TOPIC).subscribe(message ->
        {
            if (received.isEmpty())
            {
                Host.CURRENT.get().pause(ofSeconds(25).toNanos());
            }
            received.add(Integer.valueOf(message.value().strip()));
        }, SubscriptionOptions.defaults().durable("billing"));
        node.start();
        await(() -> node.state() == Hearsay.State.RUNNING, "the node to be ready");

        disk.fill(ofSeconds(20));
        publishBacklog(publisher);
        simulation.run(ofSeconds(30));
        publisher.topic(TOPIC).publish(String.valueOf(COUNT));
        await(() -> received.contains(COUNT), "the message after the outage");

        assertEquals(List.of(GapCause.NOT_IN_JOURNAL), gaps.stream().map(Gap::cause).toList());
        assertTrue(received.size() + gaps.get(0).count() > COUNT, gaps.toString());
        assertEquals(received.stream().sorted().distinct().toList(), received);
    }
}
