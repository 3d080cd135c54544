package io.hearsay.engine;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.launch.TestInputs;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that engines and clients can be closed concurrently and repeatedly, and are closed when any call returns.
 */
@Timeout(120)
class CloseTest
{
    private static final int ROUNDS = 12;
    private static final int CLOSERS = 4;

    @TempDir
    Path parent;

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    @AfterEach
    void assertNoLeaks()
    {
        assertEquals(List.of(), failures);
        Await.until(() -> !TestEngines.hasThreads(), "all threads to terminate");
        TestEngines.assertNoLeaks(parent);
    }

    @Test
    void shouldBeClosedWhenAnyConcurrentCloseReturns()
    {
        for (int round = 0; round < ROUNDS; round++)
        {
            final GossipEngine engine = launch("a");
            final AtomicInteger closedCount = new AtomicInteger();
            runConcurrently(Collections.nCopies(CLOSERS, () ->
            {
                engine.close();
                closedCount.addAndGet(engine.isClosed() ? 1 : 0);
                engine.close();
            }));

            assertEquals(CLOSERS, closedCount.get(), "The engine must be closed when any close() returns");
            assertFalse(Files.exists(Path.of(engine.directory().toString())));
        }
    }

    @Test
    void shouldPublishAcceptedMessagesWhenClientIsClosedConcurrently()
    {
        final GossipEngine engine = launch("a");
        long expected = 0;
        for (int round = 0; round < ROUNDS; round++)
        {
            final GossipClient client = GossipClient.attach(engine.directory());
            final AtomicLong accepted = new AtomicLong();
            final List<Runnable> actions = new ArrayList<>();
            actions.add(() -> offerUntilClosed(client, accepted));
            actions.add(() -> offerUntilClosed(client, accepted));
            actions.add(() -> pollUntilClosed(client));
            for (int i = 0; i < CLOSERS; i++)
            {
                final int wanted = 50 * i;
                actions.add(() ->
                {
                    Await.until(() -> accepted.get() >= wanted || client.isClosed(), "offers");
                    client.close();
                    assertTrue(client.isClosed());
                    client.close();
                });
            }
            runConcurrently(actions);

            expected += accepted.get();
            final long published = expected;
            Await.until(() ->
                count(engine, CounterDescriptor.MESSAGES_PUBLISHED) == published + TestEngines.STARTUP_MESSAGES,
                    "all accepted messages to be published");
            Await.until(() -> count(engine, CounterDescriptor.CLIENTS) == 0, "the detach");
            assertEquals(GossipClient.CLOSED, client.offer(new UnsafeBuffer(new byte[8]), 0, 8));
            assertEquals(0, client.poll((payload, at, length, header) -> {}, 10));
        }

        assertEquals(0, count(engine, CounterDescriptor.CLIENTS_REJECTED));
        assertEquals(0, count(engine, CounterDescriptor.CLIENT_TIMEOUTS));
        assertEquals(0, count(engine, CounterDescriptor.PUBLICATIONS_ABANDONED));
        engine.close();
    }

    @Test
    void shouldCloseEnginesAndClientsConcurrentlyInAnyOrder()
    {
        final Random random = new Random(1);
        for (int round = 0; round < ROUNDS; round++)
        {
            final GossipEngine a = launch("a");
            final GossipEngine b = launch("b");
            final List<GossipClient> clients = new ArrayList<>();
            final List<Runnable> actions = new ArrayList<>();
            final AtomicLong accepted = new AtomicLong();
            for (final GossipEngine engine : List.of(a, b, a))
            {
                final GossipClient client = GossipClient.attach(engine.directory());
                clients.add(client);
                actions.add(() -> offerUntilClosed(client, accepted));
                actions.add(() -> pollUntilClosed(client));
                actions.add(client::close);
                actions.add(client::close);
            }
            actions.addAll(List.of(a::close, a::close, b::close, b::close));
            Collections.shuffle(actions, random);
            runConcurrently(actions);

            assertTrue(a.isClosed() && b.isClosed());
            clients.forEach((client) -> assertTrue(client.isClosed()));
        }
    }

    private GossipEngine launch(final String name)
    {
        return GossipEngine.launch(
            TestInputs.seed(TestEngines.context(parent.resolve(name)), 1)
                .nodeName(name).errorHandler(failures::add));
    }

    /** Runs the tasks concurrently on separate threads, and waits for all of them to finish. */
    private void runConcurrently(final List<Runnable> actions)
    {
        final CyclicBarrier start = new CyclicBarrier(actions.size());
        final List<Thread> threads = new ArrayList<>();
        for (final Runnable action : actions)
        {
            final Thread thread = new Thread(() ->
            {
                try
                {
                    start.await();
                    action.run();
                }
                catch (final Exception | AssertionError ex)
                {
                    failures.add(ex);
                }
            });
            threads.add(thread);
            thread.start();
        }
        threads.forEach(CloseTest::join);
    }

    private static void join(final Thread thread)
    {
        try
        {
            thread.join();
        }
        catch (final InterruptedException ex)
        {
            throw new AssertionError(ex);
        }
    }

    private static void offerUntilClosed(final GossipClient client, final AtomicLong accepted)
    {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[16]);
        long result = 0;
        while (result != GossipClient.CLOSED && result != GossipClient.NOT_CONNECTED)
        {
            result = client.offer(message, 0, 16);
            accepted.addAndGet(result > 0 ? 1 : 0);
        }
    }

    private static void pollUntilClosed(final GossipClient client)
    {
        while (!client.isClosed())
        {
            client.poll((payload, at, length, header) -> {}, 10);
        }
    }

    private static long count(final GossipEngine engine, final CounterDescriptor counter)
    {
        return engine.counter(counter.label());
    }
}
