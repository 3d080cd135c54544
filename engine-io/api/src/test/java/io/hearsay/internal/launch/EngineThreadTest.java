package io.hearsay.internal.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.engine.FakeEngine;
import io.hearsay.internal.host.Host;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

@Timeout(60)
class EngineThreadTest
{
    @TempDir
    Path parent;

    private final AtomicReference<Thread> thread = new AtomicReference<>();
    private Path directory;
    private FakeEngine engine;

    @BeforeEach
    void start() throws IOException
    {
        directory = parent.resolve("engine");
        engine = new FakeEngine(directory);
    }

    private EngineThread run(final IdleStrategy idleStrategy)
    {
        return new EngineThread(engine.agent, idleStrategy, engine.errors::add, runnable ->
        {
            thread.set(new Thread(runnable));
            return thread.get();
        }, Host.REAL);
    }

    @Test
    void shouldCloseEngineAfterError()
    {
        final EngineThread runner = run(new FaultyIdleStrategy(new StackOverflowError(), Integer.MAX_VALUE));
        Await.until(() -> !thread.get().isAlive(), "the engine thread to terminate");
        assertEquals(1, engine.errors.size());
        assertEquals(1, engine.closeCount);
        assertFalse(Files.exists(directory));
        runner.close();
        assertEquals(1, engine.closeCount);
    }

    @Test
    void shouldCloseEngineWhenThreadIsInterrupted()
    {
        final EngineThread runner = run(new YieldingIdleStrategy());
        thread.get().interrupt();
        Await.until(() -> !thread.get().isAlive(), "the engine thread to terminate");
        assertEquals(1, engine.closeCount);
        assertFalse(Files.exists(directory));
        runner.close();
        assertEquals(0, engine.errors.size());
    }

    private static final class FaultyIdleStrategy implements IdleStrategy
    {
        private final IdleStrategy delegate = new YieldingIdleStrategy();
        private final Error error;
        private int count;

        FaultyIdleStrategy(final Error error, final int count)
        {
            this.error = error;
            this.count = count;
        }

        @Override
        public void idle(final int workCount)
        {
            if (count > 0)
            {
                count--;
                throw error;
            }
            delegate.idle(workCount);
        }

        @Override
        public void idle()
        {
            idle(0);
        }

        @Override
        public void reset()
        {
        }
    }
}
