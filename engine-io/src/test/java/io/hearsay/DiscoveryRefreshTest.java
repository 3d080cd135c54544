package io.hearsay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.core.testing.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The discovery's thread, when the engine ends first and when the discovery fails.
 */
@Timeout(60)
class DiscoveryRefreshTest
{
    private static final long INTERVAL_NS = 1_000_000;

    @TempDir
    Path directory;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final AtomicInteger askedCount = new AtomicInteger();
    private final AtomicReference<Thread> asking = new AtomicReference<>();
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
            .discovery(new Misbehaving()));
        invoker = new AgentInvoker(errors::add, null, engine.agent());
        invoker.start();
    }

    @Test
    void shouldCountNothingInMemoryThatIsGoneWithTheAgent()
    {
        intervalNs = 0;
        launch();
        Await.until(() -> asking.get() != null && !asking.get().isAlive(), "the first lookup");
        failure.set(new IllegalStateException("the first failure"));
        assertThrows(IllegalStateException.class, engine::discover);
        assertEquals(1, engine.counter("discovery-failures"));

        // whoever runs the agent closes it, and with it all memory; the engine is closed later
        invoker.close();
        assertTrue(engine.isClosed());
        for (int i = 0; i < 1_000; i++)
        {
            assertThrows(IllegalStateException.class, engine::discover);
        }
        assertEquals(1, engine.counter("discovery-failures"), "the last value stands");
    }

    @Test
    void shouldEndWithTheAgent()
    {
        launch();
        Await.until(() -> asking.get() != null, "the discovery's thread");
        failure.set(new IllegalStateException("failures are counted"));
        Await.until(() -> !errors.isEmpty(), "a failure");
        invoker.close();
        Await.until(() -> !asking.get().isAlive(), "the end of the discovery's thread");
    }

    @Test
    void shouldAskAgainWhateverWasThrown()
    {
        launch();
        final Error error = new NoClassDefFoundError("a library that is not there");
        failure.set(error);
        Await.until(() -> errors.contains(error), "the error");
        Await.until(() -> engine.counter("discovery-failures") > 0, "it to be counted");
        failure.set(null);
        final int count = askedCount.get();
        Await.until(() -> askedCount.get() > count + 1, "another question");
    }

    @Test
    void shouldEndWhenTheAnswerWillNotChangeAnyMore()
    {
        launch();
        Await.until(() -> asking.get() != null, "the discovery's thread");
        intervalNs = 0;
        Await.until(() -> !asking.get().isAlive(), "the end of the discovery's thread");
    }

    /** Fails on request, and records the calling threads. */
    private final class Misbehaving implements Discovery
    {
        @Override
        public List<String> addresses()
        {
            askedCount.incrementAndGet();
            if ("hearsay-discovery".equals(Thread.currentThread().getName()))
            {
                asking.set(Thread.currentThread());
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
