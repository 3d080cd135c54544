package io.hearsay.internal.node;

import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.sim.Simulation;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FutureCompleterTest
{
    private static final int FUTURE_COUNT = 20_000;

    @Test
    void shouldUseFewThreadsForSlowStages()
    {
        assertEquals(64, threadCount(Duration.ofMillis(100)));
    }

    @Test
    void shouldLimitThreadsForBlockedStages()
    {
        assertEquals(1_024, threadCount(Duration.ofHours(1)));
    }

    /**
     * Returns the number of threads after 12 s of virtual time in which every dependent stage takes the given time.
     * Also checks that the stages do not delay the completion of the futures.
     */
    private static int threadCount(final Duration stageDuration)
    {
        try (Simulation simulation = Simulation.withCoroutines(1))
        {
            final SimulatedHost host = simulation.newHost("a", simulation.newAddress(), "", Map.of());
            final Workers workers = new Workers(host);
            final AtomicInteger count = new AtomicInteger();
            final FutureCompleter completer = new FutureCompleter(
                (name, worker) ->
                {
                    count.incrementAndGet();
                    workers.start(name, worker);
                },
                host.nanoTime());
            final List<NodeFuture<Void>> futures = new ArrayList<>();
            for (int i = 0; i < FUTURE_COUNT; i++)
            {
                final NodeFuture<Void> future = new NodeFuture<>(host);
                future.thenRun(() -> host.pause(stageDuration.toNanos()));
                completer.submit(future, null, null);
                futures.add(future);
            }

            for (int i = 0; i < 1_200; i++)
            {
                completer.doWork(host.nanoTime());
                simulation.run(Duration.ofMillis(10));
                assertTrue(count.get() <= i + 1, "one check has started several threads");
                if (i == 10)
                {
                    assertEquals(FUTURE_COUNT, futures.stream().filter(NodeFuture::isDone).count());
                }
            }
            return count.get();
        }
    }
}
