package io.hearsay.internal.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.hearsay.Discovery;
import io.hearsay.Hearsay;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.Await;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that an engine reports and counts the failure of each background thread, and stops depending on it.
 */
@Tag("ci")
@Timeout(60)
class ThreadFailureTest
{
    private static final int MESSAGES = 100;

    @TempDir
    Path parent;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[100]);
    private volatile Error fault;
    private volatile boolean isTransient;

    private GossipEngine.Context context()
    {
        return TestEngines.context(parent.resolve("engine")).nodeName("a").errorHandler(errors::add);
    }

    private GossipEngine launchWithJournal()
    {
        return GossipEngine.launch(withJournal(context()));
    }

    private GossipEngine.Context withJournal(final GossipEngine.Context context)
    {
        context.journal(parent.resolve("journal"));
        final NanoClock clock = TestEngines.inputs(context).journalClock;
        TestEngines.inputs(context).journalClock = () ->
        {
            throwInjectedFault();
            return clock.nanoTime();
        };
        return context;
    }

    private void throwInjectedFault()
    {
        final Error error = fault;
        if (error != null)
        {
            fault = isTransient ? null : error;
            throw error;
        }
    }

    private void publish(final GossipEngine engine, final int count)
    {
        final long goal = engine.counter("messages-published") + count;
        try (GossipClient client = GossipClient.attach(engine.directory(), new ClientContext().publishOnly(true)))
        {
            for (int i = 0; i < count; i++)
            {
                Await.until(() -> client.offer(message, 0, message.capacity()) > 0, "free capacity");
            }
            await(engine, CounterDescriptor.MESSAGES_PUBLISHED, goal);
        }
    }

    private static void await(final GossipEngine engine, final CounterDescriptor counter, final long value)
    {
        Await.until(() -> engine.counter(counter.label()) >= value, counter.label() + " " + value);
    }

    private void assertReported(final String prefix, final String suffix)
    {
        Await.until(() -> !errors.isEmpty(), "an error");
        final String message = errors.get(0).getMessage();
        assertTrue(message.startsWith(prefix) && message.endsWith(suffix), message);
        assertEquals(1, errors.size());
    }

    @Test
    void shouldCloseEngineWhenJournalThreadFails()
    {
        try (GossipEngine engine = launchWithJournal())
        {
            publish(engine, MESSAGES);
            await(engine, CounterDescriptor.JOURNAL_APPENDED, MESSAGES + TestEngines.STARTUP_MESSAGES);

            fault = new AssertionError("no more");
            Await.until(engine::isClosed, "the engine to close");

            assertEquals(1, engine.counter("threads-failed"));
            assertReported(
                "Thread hearsay-journal was terminated by java.lang.AssertionError: no more: ", "Restart the node.");
            fault = null;
        }

        try (GossipEngine engine = launchWithJournal())
        {
            await(engine, CounterDescriptor.JOURNAL_APPENDED, TestEngines.STARTUP_MESSAGES);
            assertFalse(engine.isClosed());
        }
        assertEquals(1, errors.size(), errors.toString());
    }

    @Test
    void shouldCloseClientsButSpareExternalThreadWhenJournalThreadFails()
    {
        try (GossipEngine engine = GossipEngine.launch(withJournal(context().externalAgent(true)));
            AgentInvoker invoker = new AgentInvoker(errors::add, null, engine.agent());
            GossipClient client = engine.newClient())
        {
            invoker.start();
            invoker.invoke();
            fault = new AssertionError("no more");
            Await.until(() -> invoker.invoke() == 0 && engine.isClosed(), "the engine to close");
            Await.until(client::isClosed, "the client to close");

            assertEquals(CloseReason.ENGINE_CLOSED, client.closeReason());
            assertTrue(invoker.isRunning());
            assertReported("Thread hearsay-journal was terminated", "Restart the node.");
        }
    }

    @Test
    void shouldFailNodeWhenJournalThreadFails()
    {
        try (Hearsay node = GossipEngine.configure(
            Hearsay.builder().errorHandler(errors::add),
            context -> withJournal(context).directory(parent.resolve("engine")).bind("127.0.0.1:0").insecure(true))
            .build().start())
        {
            fault = new AssertionError("no more");

            Await.until(() -> node.state() == Hearsay.State.FAILED, "the node to fail");
            Await.until(() -> errors.stream().anyMatch(error -> error.getCause() == fault), "the cause");
        }
    }

    @Test
    void shouldResumeJournalingAfterTransientOutOfMemory()
    {
        try (GossipEngine engine = launchWithJournal())
        {
            isTransient = true;
            fault = new OutOfMemoryError("Java heap space");
            assertReported("The journal ran out of memory and will retry once", "(-Xmx).");
            publish(engine, MESSAGES);

            await(engine, CounterDescriptor.JOURNAL_APPENDED, MESSAGES + TestEngines.STARTUP_MESSAGES);
            Await.until(() -> engine.counter("journal-synced-position") ==
                engine.counter("journal-position"), "the journal to be synced");
            assertFalse(engine.isClosed());
        }
    }

    @Test
    void shouldFailJournalAfterRepeatedOutOfMemory()
    {
        try (GossipEngine engine = launchWithJournal())
        {
            isTransient = true;
            fault = new OutOfMemoryError("Java heap space");
            Await.until(() -> errors.size() == 1, "the first error");
            fault = new OutOfMemoryError("Java heap space");
            Await.until(engine::isClosed, "the engine to close");
            Await.until(() -> errors.size() == 2, "the second error");
        }
    }

    @Test
    void shouldCloseClientsWhenEngineThreadFails()
    {
        try (GossipEngine engine = GossipEngine.launch(context().idleStrategy(new FaultyIdleStrategy()));
            GossipClient client = GossipClient.attach(engine.directory()))
        {
            fault = new StackOverflowError();
            Await.until(client::isClosed, "the client to close");

            assertEquals(CloseReason.ENGINE_CLOSED, client.closeReason());
            Await.until(engine::isClosed, "the engine to close");
            assertEquals(1, engine.counter("threads-failed"));
            assertReported("Thread hearsay-a was terminated by java.lang.StackOverflowError: ", "Restart the node.");
        }
    }

    @Test
    void shouldKeepRunningWhenDiscoveryThreadFails()
    {
        final Discovery discovery = new Discovery()
        {
            @Override
            public List<String> addresses()
            {
                return List.of();
            }

            @Override
            public long refreshIntervalNs()
            {
                if (Thread.currentThread().getName().equals("hearsay-discovery"))
                {
                    throw new NoClassDefFoundError("a/b/C");
                }
                return 1;
            }
        };
        try (GossipEngine engine = GossipEngine.launch(context().discovery(discovery)))
        {
            await(engine, CounterDescriptor.THREADS_FAILED, 1);
            assertReported(
                "Thread hearsay-discovery was terminated by java.lang.NoClassDefFoundError: a/b/C: ",
                " or restart the node." + Warning.KEEP_TABLES);
            publish(engine, 1);
            assertFalse(engine.isClosed());
        }
    }

    @Test
    void shouldKeepReattachingAfterTheErrorHandlerHasThrown() throws IOException
    {
        final GossipEngine engine = GossipEngine.launch(context());
        final ClientContext context = new ClientContext().reattach(true).errorHandler(error ->
        {
            errors.add(error);
            throw new AssertionError(error.getMessage());
        });
        try (GossipClient client = GossipClient.attach(engine.directory(), context))
        {
            engine.close();
            Files.createDirectories(engine.directory());
            for (int length = 1; length <= 3; length++)
            {
                Files.write(engine.directory().resolve("engine.dat"), new byte[length]);
                final int goal = length;
                Await.until(() -> errors.size() >= goal, "fault " + goal);
            }
            assertFalse(client.isConnected());
        }
    }

    /** Verifies that an exception from the application's error handler does not terminate an engine thread. */
    @Test
    void shouldSurviveThrowingErrorHandler()
    {
        final GossipEngine.Context context = context()
            .discovery(() -> List.of("no address"))
            .option("hearsay.closeTimeout", "0s") // No peer will confirm the message.
            .errorHandler(error ->
            {
                errors.add(error);
                throw new IllegalStateException("the handler is broken, too");
            });
        try (GossipEngine engine = GossipEngine.launch(context))
        {
            Await.until(() -> !errors.isEmpty(), "an error");
            publish(engine, 1);
            assertEquals(0, engine.counter("threads-failed"));
        }
    }

    private final class FaultyIdleStrategy implements IdleStrategy
    {
        private final IdleStrategy delegate = new YieldingIdleStrategy();

        @Override
        public void idle(final int workCount)
        {
            throwInjectedFault();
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
