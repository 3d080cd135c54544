package io.hearsay.engine;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.Await;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Creates clients and closes the engine at each point of each way to run it. */
@Timeout(60)
class ThreadingTest
{
    private static final DirectBuffer MESSAGE = TestEngines.bytes("message");
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(5);

    @TempDir
    Path parent;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> resources = new CopyOnWriteArrayList<>();
    private GossipEngine engine;

    enum Runner
    {
        OWN_THREAD, BLOCKING_RUNNER, COMPOSITE_AGENT, ENGINE_LAST, INVOKER, NEVER_RUNS
    }

    enum Place
    {
        BEFORE_START, ON_START, DO_WORK, OTHER_THREAD
    }

    @AfterEach
    void stop()
    {
        TestEngines.closeAll(resources);
        assertEquals(List.of(), errors);
        TestEngines.assertNoLeaks(parent);
    }

    static Stream<Arguments> matrix()
    {
        return Stream.of(Runner.values())
            .flatMap(runner -> Stream.of(Place.values()).map(place -> Arguments.of(runner, place)));
    }

    @ParameterizedTest
    @MethodSource("matrix")
    void shouldCreateAClientThatCanOfferAtOnce(final Runner runner, final Place place)
    {
        final List<String> events = new ArrayList<>();
        final AtomicReference<GossipClient> client = new AtomicReference<>();
        final Runnable cycle = run(runner, place, () ->
        {
            client.set(engine.newClient(new ClientContext().deliverLocal(true).errorHandler(errors::add)
                .memberHandler((event, member) -> events.add(event.name()))));
            resources.add(client.get());
            assertTrue(client.get().offer(MESSAGE, 0, MESSAGE.capacity()) > 0);
        });

        if (runner == Runner.NEVER_RUNS)
        {
            engine.close();
            assertEquals(CloseReason.ENGINE_CLOSED, client.get().closeReason());
            return;
        }

        Await.until(() ->
        {
            cycle.run();
            return client.get().poll((buffer, offset, length, header) -> {}, 1) > 0;
        }, "the message");
        assertEquals("JOINED", events.get(0));
    }

    @Tag("ci")
    @ParameterizedTest
    @MethodSource("matrix")
    void shouldReleaseThePortAndTheDirectoryAtClose(final Runner runner, final Place place)
    {
        run(runner, place, () ->
        {
            engine.close();
            assertFalse(Files.exists(engine.directory()));
            GossipEngine.launch(TestEngines.context(engine.directory()).bind(engine.localAddress())).close();
        }).run();
    }

    @Test
    void shouldRefuseToWaitOnTheEngineThread()
    {
        run(Runner.COMPOSITE_AGENT, Place.DO_WORK, () ->
        {
            try (GossipClient client = engine.newClient())
            {
                final long position = client.offer(MESSAGE, 0, MESSAGE.capacity(), 0, GossipClient.RELIABLE, WAIT_NS,
                    TimeUnit.NANOSECONDS);
                assertFalse(client.awaitConfirmed(position, 0, TimeUnit.NANOSECONDS));
                assertTrue(engine.awaitMembers(0, WAIT_NS, TimeUnit.NANOSECONDS));
                assertRefused("engineInvoker", () -> client.awaitConfirmed(position, WAIT_NS, TimeUnit.NANOSECONDS));
                assertRefused("engineInvoker", () -> client.awaitDelivery(WAIT_NS, TimeUnit.NANOSECONDS));
                assertRefused("engineInvoker", () -> engine.awaitMembers(2, WAIT_NS, TimeUnit.NANOSECONDS));
            }
        });
    }

    @Test
    void shouldWaitAfterHandingTheAgentToAnotherThread() throws Exception
    {
        try (GossipEngine moved = GossipEngine.launch(TestEngines.context(parent.resolve("a")).externalAgent(true));
            AgentRunner runner = new AgentRunner(moved.blockingIdleStrategy(), errors::add, null, moved.agent());
            GossipClient client = moved.newClient())
        {
            moved.agent().doWork();
            AgentRunner.startOnThread(runner);
            assertTrue(client.awaitDelivery(Await.TIMEOUT_NS, TimeUnit.NANOSECONDS));
            assertFalse(client.awaitMembers(2, 1, TimeUnit.MILLISECONDS));
        }
    }

    @Test
    void shouldNotWaitForAClientSlotOnTheEngineThread() throws Exception
    {
        try (GossipEngine limited = GossipEngine.launch(
            TestEngines.context(parent.resolve("engine")).externalAgent(true).option("hearsay.maxClients", "1")))
        {
            limited.agent().doWork();
            limited.newClient().close();
            final ClientContext context = new ClientContext().attachTimeoutNs(TimeUnit.HOURS.toNanos(1));
            assertRefused("Run its agent", () -> limited.newClient(context));
        }
    }

    private static void assertRefused(final String remedy, final Executable call)
    {
        final String message = assertThrows(IllegalStateException.class, call).getMessage();
        assertTrue(message.contains(remedy), message);
    }

    @Test
    void shouldEnforceTheClientLimitWithoutADutyCycle()
    {
        try (GossipEngine limited = GossipEngine.launch(
            TestEngines.context(parent.resolve("engine")).externalAgent(true).option("hearsay.maxClients", "1"));
            GossipClient client = GossipClient.attach(limited.directory()))
        {
            assertTrue(client.isConnected());
            assertTrue(assertThrows(IllegalStateException.class, limited::newClient).getMessage().contains("limit"));
        }
    }

    @Test
    @Tag("long")
    void shouldReportAnAgentThatNeverRuns()
    {
        run(Runner.NEVER_RUNS, Place.BEFORE_START, () -> {});

        Await.until(() -> !errors.isEmpty(), "the report");
        assertEquals(Warning.Code.ENGINE_STUCK, ((Warning)errors.remove(0)).code());
    }

    /** Launches the engine, and runs an action once. Returns what the test's thread must call to keep it running. */
    private Runnable run(final Runner runner, final Place place, final Runnable action)
    {
        engine = GossipEngine.launch(TestEngines.context(parent.resolve("engine"))
            .externalAgent(runner != Runner.OWN_THREAD).errorHandler(errors::add));
        resources.add(engine);
        final Application application = new Application(place, new FutureTask<>(action, null));
        application.reach(Place.BEFORE_START);

        final boolean isShared = runner == Runner.COMPOSITE_AGENT || runner == Runner.INVOKER;
        final Agent agent;
        if (runner == Runner.ENGINE_LAST)
        {
            agent = new CompositeAgent(application, engine.agent());
        }
        else if (isShared)
        {
            agent = new CompositeAgent(engine.agent(), application);
        }
        else
        {
            agent = application;
        }
        final AgentInvoker invoker = new AgentInvoker(errors::add, null, agent);
        if (runner == Runner.BLOCKING_RUNNER)
        {
            start(engine.blockingIdleStrategy(), engine.agent());
        }
        if (runner == Runner.COMPOSITE_AGENT || runner == Runner.ENGINE_LAST)
        {
            start(new SleepingMillisIdleStrategy(), agent);
        }
        else
        {
            invoker.start();
            invoker.invoke();
        }

        new Thread(() -> application.reach(Place.OTHER_THREAD)).start();
        assertDoesNotThrow(() -> application.action.get());
        return invoker::invoke;
    }

    private void start(final IdleStrategy idleStrategy, final Agent agent)
    {
        final AgentRunner runner = new AgentRunner(idleStrategy, errors::add, null, agent);
        resources.add(runner);
        AgentRunner.startOnThread(runner);
    }

    private record Application(Place place, FutureTask<Void> action) implements Agent
    {
        void reach(final Place current)
        {
            if (current == place)
            {
                action.run();
            }
        }

        @Override
        public void onStart()
        {
            reach(Place.ON_START);
        }

        @Override
        public int doWork()
        {
            reach(Place.DO_WORK);
            return 0;
        }

        @Override
        public String roleName()
        {
            return "application";
        }
    }
}
