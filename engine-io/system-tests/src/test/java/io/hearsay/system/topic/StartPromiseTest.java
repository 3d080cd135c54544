package io.hearsay.system.topic;

import java.time.Duration;
import java.util.List;

import io.hearsay.Hearsay;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A node becomes <code>RUNNING</code> on one side of a partition, and a member on the other side then publishes. */
class StartPromiseTest extends SimulatedFixture
{
    enum Ending
    {
        STAYS, CLOSES, CRASHES
    }

    @ParameterizedTest
    @CsvSource({"500, STAYS", "3000, STAYS", "20000, STAYS", "500, CLOSES", "500, CRASHES", "20000, CRASHES"})
    void shouldReceiveMessageOrGapFromRunningOn(final long healAfterMs, final Ending ending)
    {
        join("seed");
        final Hearsay publisher = join("publisher");
        simulation.run(Duration.ofSeconds(5));
        final List<String> others = List.of(host("seed").address(), host("node").address());
        simulation.network().partition(List.of(host("publisher").address()), others);
        simulation.run(Duration.ofSeconds(20));
        final Hearsay node = build("node", context -> context);
        node.topic("orders").subscribe(message -> events.add(message.value()));
        node.onGap(gap -> events.add("gap"));
        node.start();
        simulation.run(Duration.ofSeconds(1));
        assertEquals(Hearsay.State.RUNNING, node.state());

        publisher.topic("orders").publish("first");
        simulation.run(Duration.ofMillis(healAfterMs));
        if (ending == Ending.STAYS)
        {
            simulation.network().heal();
        }
        else
        {
            endAfterReachingOnlySeed(publisher, ending);
        }
        simulation.run(Duration.ofSeconds(30));

        assertTrue(List.of(List.of("first"), List.of("gap")).contains(List.copyOf(events)), events::toString);
    }

    private void endAfterReachingOnlySeed(final Hearsay publisher, final Ending ending)
    {
        simulation.network().heal();
        simulation.network().partition(List.of(host("publisher").address()), List.of(host("node").address()));
        await(() -> nodes.get(0).member("publisher").isPresent(), "contact with the seed");
        simulation.run(Duration.ofMillis(500));
        if (ending == Ending.CLOSES)
        {
            publisher.close();
        }
        else
        {
            host("publisher").kill();
            nodes.remove(publisher);
        }
    }
}
