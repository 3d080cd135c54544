package io.hearsay.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.hearsay.Discovery;
import io.hearsay.GapCause;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.launch.TestInputs;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.DynamicCompositeAgent;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class GossipEngineTest
{
    @TempDir
    Path parent;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<GossipEngine> engines = new CopyOnWriteArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[1_024]);
    private final List<String> received = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop()
    {
        engines.forEach(GossipEngine::close);
        assertEquals(List.of(), errors);
        TestEngines.assertNoLeaks(parent);
    }

    private GossipEngine.Context context(final String name)
    {
        return TestInputs.seed(TestEngines.context(parent.resolve(name)), 1)
            .nodeName(name).errorHandler(errors::add).discovery(() -> List.of(addresses()));
    }

    private String[] addresses()
    {
        return engines.stream().map(GossipEngine::localAddress).toArray(String[]::new);
    }

    private GossipEngine launch(final GossipEngine.Context context)
    {
        final GossipEngine engine = GossipEngine.launch(context);
        engines.add(engine);
        engines.forEach(GossipEngine::discover);
        return engine;
    }

    private static void await(final BooleanSupplier condition, final Runnable step)
    {
        Await.until(
            () ->
            {
                step.run();
                return condition.getAsBoolean();
            },
            "the test condition");
    }

    private int poll(final GossipClient client)
    {
        return client.poll(
            (payload, at, length, header) ->
                received.add(header.sequence() + "/" + payload.getStringWithoutLengthAscii(at, length)),
            64);
    }

    private void offer(final GossipClient client, final String text)
    {
        final int length = message.putStringWithoutLengthAscii(0, text);
        assertTrue(client.offer(message, 0, length) > 0);
    }

    @Test
    void shouldDeliverEncryptedMessagesToAllPeers() throws IOException
    {
        final Path key = parent.resolve("key");
        KeyFile.generate(key);
        final List<GossipClient> clients = new ArrayList<>();
        for (final String name : List.of("a", "b", "c"))
        {
            final GossipEngine.Context context = TestEngines.contextOf(property -> null)
                .bind("127.0.0.1:0").directory(parent.resolve(name)).keyFile(key)
                .discovery(() -> List.of(addresses())).errorHandler(errors::add);
            clients.add(GossipClient.attach(launch(context).directory()));
        }

        assertTrue(engines.get(0).awaitMembers(3, Await.TIMEOUT_NS, TimeUnit.NANOSECONDS));
        offer(clients.get(0), "hello");
        await(() -> received.size() == 2, () -> clients.forEach(this::poll));

        assertEquals(List.of("2/hello", "2/hello"), received);
        assertNotEquals(engines.get(0).nodeId(), engines.get(1).nodeId());
        clients.forEach(GossipClient::close);
    }

    @Test
    void shouldReportMessageSourceInHeader()
    {
        final GossipEngine here = launch(context("here"));
        final GossipEngine there = launch(context("there"));
        assertTrue(here.awaitMembers(2, 10, TimeUnit.SECONDS));
        try (GossipClient sender = here.newClient(new ClientContext().deliverLocal(true));
            GossipClient first = there.newClient())
        {
            offer(sender, "old");
            await(() -> !received.isEmpty(), () -> poll(first));
            received.clear();
            try (GossipClient late = there.newClient(new ClientContext().history(History.inMemory())))
            {
                offer(sender, "new");
                await(() -> received.size() == 4, () -> List.of(sender, late).forEach(client -> client.poll(
                    (payload, at, length, header) -> received.add(
                        payload.getStringWithoutLengthAscii(at, length) + header.hops() +
                            (header.isLocal() ? " local" : "") + (header.isHistory() ? " history" : "") +
                            (header.nodeId() == here.nodeId() ? " from here" : "")),
                    64)));
            }
        }

        assertEquals(
            List.of("new0 local from here", "new1 from here", "old0 local from here", "old1 history from here"),
            received.stream().sorted().toList());
    }

    @Tag("ci")
    @Test
    void shouldIsolateClustersThatShareKeyFile() throws IOException
    {
        final Path key = parent.resolve("key");
        KeyFile.generate(key);
        final List<GossipClient> clients = new ArrayList<>();
        for (final String cluster : List.of("prod", "staging"))
        {
            final GossipEngine.Context context = TestEngines.contextOf(property -> null)
                .bind("127.0.0.1:0").directory(parent.resolve(cluster)).keyFile(key)
                .cluster(cluster).discovery(() -> List.of(addresses())).errorHandler(error -> {});
            clients.add(GossipClient.attach(launch(context).directory()));
        }

        offer(clients.get(0), "only for prod");
        await(
            () -> engines.stream().allMatch(
                (engine) -> engine.counter("rejected-unknown-key") > 0),
            () -> clients.forEach(this::poll));

        assertEquals(List.of(), received);
        clients.forEach(GossipClient::close);
    }

    @Test
    void shouldPublishMessagesAcceptedBeforeClientCloses()
    {
        final GossipEngine a = launch(context("a"));
        final GossipEngine b = launch(context("b"));
        try (GossipClient receiver = GossipClient.attach(b.directory()))
        {
            final GossipClient sender = GossipClient.attach(a.directory());
            for (int i = 0; i < 100; i++)
            {
                offer(sender, "m" + i);
            }
            sender.close();

            await(() -> received.size() == 100, () -> poll(receiver));
            await(() -> !parent.resolve("a").resolve("client-1.dat").toFile().exists(), () -> {});
        }
    }

    @Tag("ci")
    @Test
    void shouldDeliverToAClientInAnotherProcess()
    {
        final GossipEngine a = launch(context("a"));
        final GossipEngine b = launch(context("b"));
        try (ChildJvm process = ChildJvm.start(EchoProcess.class, b.directory().toString());
            GossipClient client = GossipClient.attach(a.directory()))
        {
            await(
                () -> b.counter("clients") == 1 || !process.isAlive(),
                () -> {});
            offer(client, "ping");
            await(() -> received.contains("2/PING"), () ->
            {
                poll(client);
                assertTrue(process.isAlive() || process.exitCode() == 0, "the other process failed");
            });
            assertEquals(0, process.exitCode());
        }
    }

    @Test
    void shouldRunInAnInvoker()
    {
        final GossipEngine engine = launch(context("a").externalAgent(true));
        try (AgentInvoker invoker = new AgentInvoker(errors::add, null, engine.agent()))
        {
            invoker.start();
            try (GossipClient client =
                GossipClient.attach(engine.directory(), new ClientContext().deliverLocal(true).engineInvoker(invoker)))
            {
                offer(client, "own");
                await(() -> poll(client) > 0, invoker::invoke);
                assertEquals(List.of("2/own"), received);
            }
        }

        assertTrue(engine.isClosed());
        engine.close();
    }

    @Test
    void shouldNotWaitForAnObserver()
    {
        final GossipEngine engine = launch(context("a").externalAgent(true).logLength(1 << 16));
        try (AgentInvoker invoker = new AgentInvoker(errors::add, null, engine.agent()))
        {
            invoker.start();
            final List<Long> missed = new ArrayList<>();
            final ClientContext context = new ClientContext()
                .engineInvoker(invoker).deliverLocal(true).skipWhenSlow(true).deliveryRingLength(1 << 16)
                .gapHandler((origin, first, last, cause) ->
                {
                    assertEquals(GapCause.SLOW_CONSUMER, cause);
                    missed.add(last);
                });
            try (GossipClient observer = GossipClient.attach(engine.directory(), context);
                GossipClient publisher = GossipClient.attach(
                    engine.directory(), new ClientContext().engineInvoker(invoker).publishOnly(true)))
            {
                for (int i = 1; i <= 10_000; i++)
                {
                    offer(publisher, "message " + i);
                    invoker.invoke();
                }
                assertEquals(0, engine.counter("publish-back-pressured"));

                await(() -> received.contains("10001/message 10000"), () ->
                {
                    poll(observer);
                    invoker.invoke();
                });
                assertEquals(1, missed.size());
                assertEquals(10_000, received.size() + missed.get(0));
            }
        }
    }

    @Test
    void shouldShutDownIndependentlyWithinCompositeAgent()
    {
        final GossipEngine a = launch(context("a").externalAgent(true));
        final GossipEngine b = launch(context("b").externalAgent(true));
        try (AgentInvoker invoker =
            new AgentInvoker(errors::add, null, new CompositeAgent(a.agent(), b.agent())))
        {
            invoker.start();
            try (GossipClient from =
                GossipClient.attach(a.directory(), new ClientContext().engineInvoker(invoker));
                GossipClient to = GossipClient.attach(b.directory(), new ClientContext().engineInvoker(invoker)))
            {
                offer(from, "over");
                await(() -> poll(to) > 0, invoker::invoke);
            }

            a.requestClose();
            assertFalse(a.isClosed());
            // Engine a needs further duty cycles to notify engine b of its departure.
            await(a::isClosed, invoker::invoke);
            a.close();
            invoker.invoke();
            assertFalse(b.isClosed());
            assertTrue(invoker.isRunning());
        }

        assertTrue(b.isClosed());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStopItsAgentRunnerWithoutAnErrorWhenClosed(final boolean isShared)
    {
        final GossipEngine engine = launch(context("a").externalAgent(true));
        final Agent agent =
            isShared ? new CompositeAgent(new DynamicCompositeAgent("service"), engine.agent()) : engine.agent();
        try (AgentRunner runner = new AgentRunner(engine.blockingIdleStrategy(), errors::add, null, agent))
        {
            AgentRunner.startOnThread(runner);

            engine.close();

            await(runner::isClosed, () -> {});
        }
    }

    @Test
    void shouldStopItsAgentInvokerWithoutAnErrorWhenClosed()
    {
        final GossipEngine engine = launch(context("a").externalAgent(true));
        final AgentInvoker invoker = new AgentInvoker(errors::add, null, engine.agent());
        invoker.start();

        engine.close();
        invoker.invoke();

        assertTrue(invoker.isClosed());
    }

    @Test
    void shouldRefuseNewTagsWhileClosing()
    {
        final GossipEngine engine = launch(context("a").externalAgent(true));

        engine.requestClose();

        assertFalse(engine.isClosed());
        assertThrows(IllegalStateException.class, () -> engine.updateTags(Map.of("zone", "2")));
    }

    @Test
    void shouldPublishFromAnAgentThatClosesBeforeTheEngine()
    {
        final GossipEngine a = launch(context("a").externalAgent(true));
        try (GossipClient from = a.newClient(); GossipClient to = launch(context("b")).newClient())
        {
            final Agent service = new Agent()
            {
                @Override
                public int doWork()
                {
                    return 0;
                }

                @Override
                public void onClose()
                {
                    offer(from, "last");
                }

                @Override
                public String roleName()
                {
                    return "service";
                }
            };
            try (AgentInvoker invoker = new AgentInvoker(errors::add, null, new CompositeAgent(service, a.agent())))
            {
                invoker.start();
                offer(from, "first");
                await(() -> poll(to) > 0, invoker::invoke);
            }

            await(() -> poll(to) > 0, () -> {});
        }
    }

    @Test
    void shouldRejectSecondEngineInSameDirectory()
    {
        launch(context("a"));

        final IllegalStateException rejection =
            assertThrows(IllegalStateException.class, () -> GossipEngine.launch(context("a")));
        assertTrue(
            rejection.getMessage().contains("process ID " + ProcessHandle.current().pid()), rejection.getMessage());
    }

    @Test
    void shouldCleanUpIfPortIsInUse()
    {
        final GossipEngine engine = launch(context("a"));
        final GossipEngine.Context second = context("b").bind(engine.localAddress());

        assertThrows(UncheckedIOException.class, () -> GossipEngine.launch(second));
        assertFalse(Files.exists(parent.resolve("b")));
    }

    @Test
    void shouldUndoALaunchWhoseLastStepFails()
    {
        final GossipEngine.Context context = context("a").threadFactory(task ->
        {
            throw new IllegalStateException("no thread");
        });

        assertThrows(IllegalStateException.class, () -> GossipEngine.launch(context));
        assertFalse(Files.exists(parent.resolve("a")));
    }

    @Test
    void shouldCloseTwiceAndFromManyThreadsWhileBusy() throws InterruptedException
    {
        final GossipEngine a = launch(context("a"));
        launch(context("b"));
        final GossipClient client = GossipClient.attach(a.directory());
        final List<Thread> threads = new ArrayList<>();
        final List<Throwable> failures = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 3; i++)
        {
            final UnsafeBuffer payload = new UnsafeBuffer(new byte[100]);
            threads.add(new Thread(() ->
            {
                long result = 0;
                while (result != GossipClient.CLOSED && result != GossipClient.NOT_CONNECTED)
                {
                    result = client.offer(payload, 0, 100);
                }
            }));
        }
        for (int i = 0; i < 3; i++)
        {
            threads.add(new Thread(() ->
            {
                a.close();
                client.close();
            }));
        }
        threads.forEach(thread -> thread.setUncaughtExceptionHandler((failedThread, error) -> failures.add(error)));
        threads.subList(0, 3).forEach(Thread::start);
        await(() -> a.counter("messages-published") > 100, () -> {});
        threads.subList(3, 6).forEach(Thread::start);
        for (final Thread thread : threads)
        {
            thread.join();
        }

        assertEquals(List.of(), failures);
        assertTrue(a.isClosed());
        a.close();
        client.close();
        assertTrue(a.counter("messages-published") > 100);
        assertEquals(GossipClient.CLOSED, client.offer(message, 0, 1));
    }

    @Test
    void shouldNotifyClientsOnClose()
    {
        final GossipEngine engine = launch(context("a"));
        try (GossipClient client = GossipClient.attach(engine.directory()))
        {
            engine.close();

            assertEquals(GossipClient.CLOSED, client.offer(message, 0, 1));
            assertEquals(CloseReason.ENGINE_CLOSED, client.closeReason());
        }
    }

    @Test
    void shouldRejectClientWhileClosing() throws Exception
    {
        try (GossipEngine engine = GossipEngine.launch(context("a").externalAgent(true)))
        {
            engine.requestClose();
            engine.agent().doWork();

            final IllegalStateException ex = assertThrows(IllegalStateException.class,
                () -> GossipClient.attach(engine.directory(), new ClientContext().attachTimeoutNs(0)));
            assertTrue(ex.getMessage().contains("is closing. Connect again after it restarts."), ex.getMessage());
            assertTrue(ex.getMessage().contains("The attach timeout of 0"), ex.getMessage());
            assertEquals(IllegalStateException.class, ex.getClass());
        }
    }

    @Test
    void shouldFinishCloseOnInterruptedThread()
    {
        final GossipEngine engine = GossipEngine.launch(context("a"));
        Thread.currentThread().interrupt();
        engine.close();
        assertTrue(Thread.interrupted());
        assertTrue(engine.isClosed());
    }

    @Test
    void shouldCloseFromEngineThread()
    {
        final GossipEngine[] self = new GossipEngine[1];
        final boolean[] isCloseRequested = new boolean[1];
        self[0] = launch(TestInputs.decorateTransport(context("a"), transport -> new ForwardingTransport(transport)
        {
            @Override
            void onPoll()
            {
                if (self[0] != null && !isCloseRequested[0])
                {
                    isCloseRequested[0] = true;
                    self[0].close();
                }
            }
        }));

        await(self[0]::isClosed, () -> {});
        await(
            () -> !TestEngines.hasThreads(),
            () -> {});
    }

    @Test
    void shouldRepeatDiscoveryAndReportFailures()
    {
        final int[] calls = new int[1];
        engines.add(GossipEngine.launch(context("a").discovery(new Discovery()
        {
            @Override
            public List<String> addresses()
            {
                if (calls[0]++ == 2)
                {
                    throw new IllegalStateException("Lookup failed");
                }
                return List.of();
            }

            @Override
            public long refreshIntervalNs()
            {
                return 1_000_000;
            }
        })));

        await(() -> !errors.isEmpty(), () -> {});
        assertTrue(errors.get(0).getMessage().endsWith("Lookup failed"), errors::toString);
        engines.forEach(GossipEngine::close);
        await(
            () -> !TestEngines.hasThreads(),
            () -> {});
        errors.clear();
    }

    @Test
    void shouldNotExposeAgentOfDedicatedThread()
    {
        final GossipEngine engine = launch(context("a").discovery());

        assertThrows(IllegalStateException.class, engine::agent);
    }
}
