package io.hearsay.system.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.internal.sim.SimulatedDisk;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

/** Tests the readiness of nodes with journals after all of them have stopped. */
class ClusterRestartTest extends SimulatedFixture
{
    private final List<String> addresses = Stream.generate(simulation::newAddress).limit(3).toList();
    private final List<SimulatedDisk> disks = Stream.of("a", "b", "c").map(simulation::newDisk).toList();
    private final List<SimulatedHost> processes = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = { 0, 3 })
    void shouldWaitForRememberedMemberAfterReachingAnother(final int delaySeconds)
    {
        final List<Hearsay> former = List.of(startSlot(0), startSlot(1), startSlot(2));
        awaitReady(former);
        former.forEach(node -> node.topic("orders").publish("order").join());
        simulation.run(ofSeconds(3));
        processes.forEach(SimulatedHost::kill);

        final Hearsay first = startSlot(0);
        simulation.run(ofSeconds(delaySeconds));
        final Hearsay second = startSlot(1);
        simulation.run(ofSeconds(5 - delaySeconds));

        assertNotEquals(Hearsay.State.RUNNING, first.state());
        assertNotEquals(Hearsay.State.RUNNING, second.state());
        awaitReady(List.of(first, second));
    }

    private void awaitReady(final List<Hearsay> cluster)
    {
        await(() -> cluster.stream().allMatch(node -> node.state() == Hearsay.State.RUNNING), "the nodes to be ready");
    }

    private Hearsay startSlot(final int slot)
    {
        final SimulatedDisk disk = disks.get(slot);
        final SimulatedHost process =
            simulation.newHost("n" + processes.size(), addresses.get(slot), addresses.get(0), Map.of());
        processes.add(process);
        process.mount(disk);
        return process.call(() -> Hearsay.builder().journal(disk.directory()).errorHandler(ignore -> {}).build())
            .start();
    }
}
