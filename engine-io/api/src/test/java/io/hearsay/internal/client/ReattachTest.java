package io.hearsay.internal.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.MessageClaim;
import io.hearsay.internal.client.connection.RingClaim;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.engine.FakeEngine;
import io.hearsay.internal.platform.Platform;
import io.hearsay.internal.shm.EngineFileDescriptor;
import io.hearsay.internal.shm.Mappings;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("ci")
@Timeout(60)
class ReattachTest
{
    private static final long STEP_NS = EngineOption.CLIENT_LIVENESS_TIMEOUT.defaultValue() / 10;

    @TempDir
    Path parent;

    private Path directory;
    private FakeEngine engine;
    private AgentInvoker invoker;
    private long lastNodeId;
    private long nowNs;
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[100]);
    private final List<String> received = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();

    @BeforeEach
    void start() throws IOException
    {
        directory = parent.resolve("engine");
        startEngine();
    }

    private void startEngine() throws IOException
    {
        engine = new FakeEngine(directory, ++lastNodeId);
        invoker = new AgentInvoker(engine.errors::add, null, engine.agent);
        invoker.start();
        invoker.invoke();
    }

    private void closeEngine()
    {
        invoker.close();
        assertEquals(List.of(), engine.errors);
    }

    @AfterEach
    void stop() throws IOException
    {
        closeEngine();
        assertFalse(Files.exists(directory), "The engine directory was not deleted");
        Mappings.assertNoMapping(parent);
    }

    private ClientContext context()
    {
        return new ClientContext()
            .reattach(true).manualKeepAlive(true).engineInvoker(invoker).errorHandler(failures::add);
    }

    private GossipClient connect(final ClientContext context)
    {
        return GossipClient.attach(directory, context);
    }

    private void runHeartbeats(final GossipClient client)
    {
        for (int i = 0; i < 3; i++)
        {
            nowNs += STEP_NS;
            ((EngineClient)client).attachment().maintain(nowNs);
            invoker.invoke();
        }
    }

    private long offer(final GossipClient client, final String text)
    {
        return client.offer(message, 0, message.putStringWithoutLengthAscii(0, text));
    }

    private int poll(final GossipClient client)
    {
        return client.poll(
            (payload, at, length, header) ->
                received.add(header.nodeId() + "/" + payload.getStringWithoutLengthAscii(at, length)),
            1);
    }

    @Test
    void shouldDrainOldConnectionFirstAfterReattaching() throws IOException
    {
        try (GossipClient client = connect(context()))
        {
            offer(client, "a");
            offer(client, "b");
            invoker.invoke();
            closeEngine();
            runHeartbeats(client);
            assertEquals(GossipClient.NOT_CONNECTED, offer(client, "lost"));
            assertFalse(client.isClosed());
            assertEquals(CloseReason.NONE, client.closeReason());
            assertFalse(client.isConnected());
            assertEquals(1, client.nodeId());

            startEngine();
            runHeartbeats(client);
            assertTrue(client.isConnected());
            assertEquals(2, client.nodeId());
            assertTrue(offer(client, "c") > 0);
            invoker.invoke();
            pollAll(client);
            assertEquals(List.of("1/a", "1/b", "2/c"), received);
        }
        invoker.invoke();
        assertOnlyReattachmentReported();
    }

    @Test
    void shouldStopWaitingForAnEngineThatClosesDuringTheAttach()
    {
        final Agent closer = new Agent()
        {
            @Override
            public int doWork()
            {
                engine.file.activityMs(EngineFileDescriptor.ACTIVITY_CLOSED);
                return 0;
            }

            @Override
            public String roleName()
            {
                return "closer";
            }
        };
        final AgentInvoker closingInvoker = new AgentInvoker(failures::add, null, closer);
        closingInvoker.start();

        final Exception ex = assertThrows(IllegalStateException.class,
            () -> connect(context().engineInvoker(closingInvoker).attachTimeoutNs(10_000_000)));

        assertTrue(ex.getMessage().matches(".* is (closing|no longer running).*"), ex.getMessage());
    }

    @Test
    void shouldStayClosedIfReattachIsDisabled() throws IOException
    {
        try (GossipClient client = connect(context().reattach(false)))
        {
            closeEngine();
            runHeartbeats(client);
            assertEquals(GossipClient.CLOSED, offer(client, "a"));
            assertEquals(CloseReason.ENGINE_CLOSED, client.closeReason());
            startEngine();
            runHeartbeats(client);
            assertEquals(GossipClient.CLOSED, offer(client, "a"));
        }
    }

    @Test
    void shouldReattachAndReportGapAfterEviction()
    {
        try (GossipClient client = connect(context()
            .gapHandler((origin, first, last, cause) -> received.add(cause.name()))))
        {
            for (final int reason :
                List.of(ClientPort.CLOSED_TIMED_OUT, ClientPort.CLOSED_CORRUPT))
            {
                received.clear();
                final long before = offer(client, "a");
                invoker.invoke();
                engine.disconnect(engine.ports.get(0), reason);
                assertEquals(GossipClient.NOT_CONNECTED, offer(client, "lost"));
                assertFalse(client.isClosed());

                runHeartbeats(client);
                assertTrue(offer(client, "b") > client.unconfirmedPosition());
                assertTrue(client.unconfirmedPosition() >= before);
                invoker.invoke();
                pollAll(client);
                assertEquals(List.of("1/a", "DISCONNECTED", "1/b"), received);
            }
        }
        invoker.invoke();
    }

    @Test
    void shouldReattachAfterFindingCorruptDeliveryRing()
    {
        try (GossipClient client = connect(context()))
        {
            offer(client, "a");
            invoker.invoke();
            engine.ports.get(0).delivery().buffer().putInt(0, Integer.MAX_VALUE);
            assertThrows(IllegalStateException.class, () -> poll(client));

            runHeartbeats(client);
            runHeartbeats(client);
            assertTrue(offer(client, "b") > 0);
            invoker.invoke();
            pollAll(client);

            assertEquals(List.of("1/b"), received);
            assertEquals(2, failures.size(), "the disconnection and the gap");
        }
        invoker.invoke();
    }

    @Test
    void shouldKeepConnectionAfterEnginePause() throws IOException
    {
        try (GossipClient client = connect(context()))
        {
            final long id = client.id();
            for (int i = 0; i < 20; i++)
            {
                nowNs += STEP_NS;
                ((EngineClient)client).attachment().maintain(nowNs);
            }
            assertEquals(GossipClient.NOT_CONNECTED, offer(client, "a"));
            invoker.invoke();
            assertEquals(1, engine.ports.size(), "The client must not attach to the same engine twice");

            engine.file.activityMs(engine.file.activityMs() + 1);
            runHeartbeats(client);
            assertTrue(offer(client, "a") > 0);
            assertEquals(id, client.id());
        }
        invoker.invoke();
    }

    private void restartEngine(final GossipClient client) throws IOException
    {
        closeEngine();
        startEngine();
        runHeartbeats(client);
    }

    private void pollAll(final GossipClient client)
    {
        while (poll(client) > 0)
        {
            // Each poll delivers one message.
        }
    }

    @Test
    void shouldDeliverMessagesAcrossSeveralRestarts() throws IOException
    {
        try (GossipClient client = connect(context()))
        {
            offer(client, "a");
            invoker.invoke();
            restartEngine(client);
            assertTrue(offer(client, "b") > 0);
            invoker.invoke();
            pollAll(client);
            restartEngine(client);
            restartEngine(client);
            assertEquals(4, client.nodeId());
            assertTrue(offer(client, "c") > 0);
            invoker.invoke();
            restartEngine(client);
            pollAll(client);
            assertEquals(List.of("1/a", "2/b", "4/c"), received);
        }
        invoker.invoke();
        assertOnlyReattachmentReported();
    }

    @Test
    void shouldKeepOldConnectionWhileHandlerAborts() throws IOException
    {
        try (GossipClient client = connect(context()))
        {
            offer(client, "a");
            invoker.invoke();
            restartEngine(client);
            offer(client, "b");
            invoker.invoke();
            final int[] callCount = new int[1];
            for (int i = 1; i <= 3; i++)
            {
                assertEquals(0, client.controlledPoll(
                    (payload, at, length, header) ->
                    {
                        callCount[0]++;
                        return ControlledMessageHandler.Action.ABORT;
                    },
                    10));
                assertEquals(1, ((EngineClient)client).attachment().polled().nodeId());
                assertEquals(i, callCount[0]);
            }
            final ControlledMessageHandler consuming = (payload, at, length, header) ->
            {
                received.add(((EngineClient)client).attachment().polled().nodeId() + "/" +
                    payload.getStringWithoutLengthAscii(at, length));
                return ControlledMessageHandler.Action.CONTINUE;
            };
            while (client.controlledPoll(consuming, 10) > 0)
            {
                // Drain the messages from both engines.
            }
            assertEquals(List.of("1/a", "2/b"), received);
        }
        invoker.invoke();
        assertOnlyReattachmentReported();
    }

    @Test
    void shouldRetainAtMostOneUndrainedConnection() throws IOException
    {
        try (GossipClient client = connect(context()))
        {
            for (int i = 0; i < 2; i++)
            {
                offer(client, "a");
                invoker.invoke();
                restartEngine(client);
            }
            assertEquals(2, client.nodeId());
            assertEquals(GossipClient.NOT_CONNECTED, offer(client, "b"));
            assertEquals(1, poll(client));
            runHeartbeats(client);
            assertEquals(2, client.nodeId(), "The client must not reattach before it has drained the old connection");
            assertEquals(1, poll(client));
            runHeartbeats(client);
            assertEquals(lastNodeId, client.nodeId());
            assertTrue(offer(client, "c") > 0);
            invoker.invoke();
            pollAll(client);
            assertEquals(List.of("1/a", "2/a", lastNodeId + "/c"), received);
        }
        invoker.invoke();
        assertOnlyReattachmentReported();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldMapAtMostTwoConnectionsWhenIdle() throws IOException
    {
        try (GossipClient client = connect(context()))
        {
            for (int i = 0; i < 16; i++)
            {
                restartEngine(client);
                assertEquals(lastNodeId, client.nodeId());
            }
            final long files = Files.readString(Path.of("/proc/self/maps")).lines()
                .filter(line -> line.contains(parent + "/engine/engine.dat")).count();
            assertEquals(3, files, "Expected one mapping for the engine and two for the client's connections");
        }
        invoker.invoke();
        assertEquals(List.of(), failures);
    }

    @Test
    void shouldReattachPublishOnlyClientWithoutPoll() throws IOException
    {
        try (GossipClient client = connect(context().publishOnly(true)))
        {
            for (int i = 2; i < 5; i++)
            {
                closeEngine();
                startEngine();
                runHeartbeats(client);
                assertEquals(i, client.nodeId());
                assertTrue(offer(client, "a") > 0);
                assertEquals(0, poll(client));
            }
        }
        invoker.invoke();
    }

    @Test
    void shouldKeepOpenClaimMappedAcrossReattachment() throws IOException
    {
        final MessageClaim claim = new RingClaim();
        try (GossipClient client = connect(context()))
        {
            client.tryClaim(4, claim);
            closeEngine();
            startEngine();
            runHeartbeats(client);
            poll(client);
            poll(client);
            assertEquals(2, client.nodeId());
            claim.buffer().putStringWithoutLengthAscii(0, "late");
            assertTrue(!Platform.isLinux() || Mappings.under(parent).toString().contains("(deleted)"));
            claim.commit();
            invoker.invoke();
            assertEquals(0, engine.published.size());
            assertTrue(
                Files.exists(directory.resolve("client-1.dat")), "The new connection's file must not be deleted");
        }
        invoker.invoke();
    }

    @Test
    void shouldReportReattachFailureOnceAndRetry() throws IOException
    {
        try (GossipClient client = connect(context()))
        {
            closeEngine();
            startEngine();
            engine.maxClients = 0;
            runHeartbeats(client);
            runHeartbeats(client);
            runHeartbeats(client);
            assertEquals(1, failures.size(), failures.toString());
            assertTrue(failures.get(0).getMessage().contains("hearsay.maxClients"), failures.toString());
            assertEquals(GossipClient.NOT_CONNECTED, offer(client, "a"));

            engine.maxClients = 1;
            runHeartbeats(client);
            assertTrue(client.isConnected());
        }
        invoker.invoke();
    }

    @Test
    void shouldRetryIfErrorHandlerThrows() throws IOException
    {
        try (GossipClient client = connect(context().errorHandler(ex ->
        {
            failures.add(ex);
            throw new IllegalArgumentException("a handler that throws");
        })))
        {
            closeEngine();
            startEngine();
            engine.maxClients = 0;
            assertThrows(IllegalArgumentException.class, () -> runHeartbeats(client));
            runHeartbeats(client);
            assertEquals(1, failures.size());

            engine.maxClients = 1;
            runHeartbeats(client);
            assertTrue(client.isConnected());
        }
        invoker.invoke();
    }

    @Test
    void shouldCloseAtAnyPointOfAReattachment() throws IOException
    {
        for (int steps = 0; steps < 5; steps++)
        {
            final GossipClient client = connect(context().engineInvoker(invoker));
            final long oldNodeId = client.nodeId();
            closeEngine();
            startEngine();
            for (int i = 0; i < steps; i++)
            {
                nowNs += STEP_NS;
                ((EngineClient)client).attachment().maintain(nowNs);
                if (i > 0)
                {
                    invoker.invoke();
                }
            }
            client.close();
            client.close();
            ((EngineClient)client).attachment().maintain(nowNs + STEP_NS);
            assertEquals(0, poll(client));
            assertEquals(GossipClient.CLOSED, offer(client, "a"));
            assertEquals(steps > 2, client.nodeId() != oldNodeId);
            invoker.invoke();
            invoker.invoke();
            assertEquals(0, engine.ports.size());
            try (var files = Files.list(directory))
            {
                assertTrue(files.noneMatch(file -> file.getFileName().toString().startsWith("client-")));
            }
        }
    }

    @Test
    void shouldCloseDuringConcurrentReattachment() throws IOException
    {
        Seeded.run(20, random ->
        {
            final GossipClient client = connect(context().manualKeepAlive(false).engineInvoker(invoker));
            final CountDownLatch closed = new CountDownLatch(1);
            closeEngine();
            try
            {
                startEngine();
            }
            catch (final IOException ex)
            {
                throw new AssertionError(ex);
            }
            final long spins = random.nextLong(300_000);
            final Thread closer = new Thread(() ->
            {
                long checks = 0;
                while (checks < spins)
                {
                    checks += client.isClosed() ? spins : 1;
                }
                client.close();
                closed.countDown();
            });
            closer.start();
            Await.until(
                () ->
                {
                    invoker.invoke();
                    client.poll((payload, at, length, header) -> {}, 1);
                    return closed.getCount() == 0;
                },
                "the close");
            invoker.invoke();
            invoker.invoke();
            assertEquals(0, engine.ports.size());
            assertTrue(offer(client, "a") < 0);
        });
    }

    private void assertOnlyReattachmentReported()
    {
        assertEquals(
            List.of(Warning.Code.CLIENT_GAP),
            failures.stream().map(failure -> ((Warning)failure).code()).distinct().toList());
    }
}
