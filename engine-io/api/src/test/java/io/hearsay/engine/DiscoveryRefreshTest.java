package io.hearsay.engine;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.Discovery;
import io.hearsay.internal.core.testing.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests how the discovery thread handles lookup failures and the shutdown of the engine.
 */
@Timeout(60)
class DiscoveryRefreshTest
{
    private static final long INTERVAL_NS = 1_000_000;

    @TempDir
    Path directory;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final AtomicInteger lookupCount = new AtomicInteger();
    private final AtomicReference<Thread> lookupThread = new AtomicReference<>();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private volatile long intervalNs = INTERVAL_NS;
    private GossipEngine engine;
    private AgentInvoker invoker;

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(invoker, engine);
    }

    private void launch()
    {
        engine = GossipEngine.launch(TestEngines.context(directory.resolve("node"))
            .externalAgent(true)
            .errorHandler(errors::add)
            .discovery(new FaultyDiscovery()));
        invoker = new AgentInvoker(errors::add, null, engine.agent());
        invoker.start();
    }

    @Test
    void shouldNotUpdateCountersAfterAgentCloses()
    {
        intervalNs = 0;
        launch();
        Await.until(() -> lookupThread.get() != null && !lookupThread.get().isAlive(), "the first lookup");
        failure.set(new IllegalStateException("the first failure"));
        assertThrows(IllegalStateException.class, engine::discover);
        assertEquals(1, engine.counter("discovery-failures"));

        // Closing the invoker unmaps the counters before GossipEngine.close() is called.
        invoker.close();
        assertTrue(engine.isClosed());
        for (int i = 0; i < 1_000; i++)
        {
            assertThrows(IllegalStateException.class, engine::discover);
        }
        assertEquals(1, engine.counter("discovery-failures"), "The counter must keep its final value");
    }

    @Test
    void shouldStopThreadWhenAgentCloses()
    {
        launch();
        Await.until(() -> lookupThread.get() != null, "the discovery thread to start");
        failure.set(new IllegalStateException("failures are counted"));
        Await.until(() -> !errors.isEmpty(), "a failure");
        invoker.close();
        Await.until(() -> !lookupThread.get().isAlive(), "the discovery thread to terminate");
    }

    @Test
    void shouldRetryLookupAfterError()
    {
        launch();
        final Error error = new NoClassDefFoundError("missing/Library");
        failure.set(error);
        Await.until(() -> errors.stream().anyMatch(reported -> reported.getCause() == error), "the error");
        Await.until(() -> engine.counter("discovery-failures") > 0, "the failure to be counted");
        failure.set(null);
        final int count = lookupCount.get();
        Await.until(() -> lookupCount.get() > count + 1, "another lookup");
    }

    @Test
    void shouldStopThreadWhenRefreshIntervalBecomesZero()
    {
        launch();
        Await.until(() -> lookupThread.get() != null, "the discovery thread to start");
        intervalNs = 0;
        Await.until(() -> !lookupThread.get().isAlive(), "the discovery thread to terminate");
    }

    /** A discovery source that throws an injected failure and records the calling thread. */
    private final class FaultyDiscovery implements Discovery
    {
        @Override
        public List<String> addresses()
        {
            lookupCount.incrementAndGet();
            if ("hearsay-discovery".equals(Thread.currentThread().getName()))
            {
                lookupThread.set(Thread.currentThread());
            }

            final Throwable thrown = failure.get();
            if (thrown instanceof Error error)
            {
                throw error;
            }
            if (thrown instanceof RuntimeException exception)
            {
                throw exception;
            }
            return List.of();
        }

        @Override
        public long refreshIntervalNs()
        {
            return intervalNs;
        }
    }
}
