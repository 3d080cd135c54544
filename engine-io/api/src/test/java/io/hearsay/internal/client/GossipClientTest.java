package io.hearsay.internal.client;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import com.sun.management.ThreadMXBean;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.History;
import io.hearsay.engine.MessageClaim;
import io.hearsay.engine.MessageHandler;
import io.hearsay.internal.client.connection.RingClaim;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.RingReader;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.engine.FakeEngine;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.EngineFileDescriptor;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class GossipClientTest
{
    private static final long TIMEOUT_NS = EngineOption.CLIENT_LIVENESS_TIMEOUT.defaultValue();

    @TempDir
    Path parent;

    private Path directory;
    private FakeEngine engine;
    private AgentInvoker invoker;
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[10_000]);
    private final List<String> received = new ArrayList<>();

    @BeforeEach
    void start() throws IOException
    {
        directory = parent.resolve("engine");
        engine = new FakeEngine(directory);
        invoker = new AgentInvoker(engine.errors::add, null, engine.agent);
        invoker.start();
    }

    @AfterEach
    void stop()
    {
        invoker.close();
        assertFalse(Files.exists(directory), "The engine directory was not deleted");
        assertEquals(List.of(), engine.errors);
    }

    private GossipClient connect(final ClientContext context)
    {
        return GossipClient.attach(directory, context.engineInvoker(invoker));
    }

    private int poll(final GossipClient client)
    {
        return client.poll(
            (payload, at, length, header) ->
                received.add(header.sequence() + "/" + header.topic() + "/" +
                    payload.getStringWithoutLengthAscii(at, length)),
            100);
    }

    private int text(final String text)
    {
        return message.putStringWithoutLengthAscii(0, text);
    }

    @Test
    void shouldOfferAndPoll()
    {
        try (GossipClient client = connect(new ClientContext()))
        {
            assertTrue(client.isConnected());
            assertTrue(client.offer(message, 0, text("one")) > 0);
            assertTrue(client.offer(message, 0, text("two"), 5) > 0);
            assertTrue(client.offer(message, 0, 0) > 0);
            invoker.invoke();

            assertEquals(3, poll(client));
            assertEquals(List.of("1/0/one", "2/5/two", "3/0/"), received);
        }
    }

    @Test
    void shouldClaimInPlace()
    {
        final MessageClaim claim = new RingClaim();
        try (GossipClient client = connect(new ClientContext()))
        {
            assertTrue(client.tryClaim(4, claim) > 0);
            assertEquals(4, claim.buffer().capacity());
            claim.buffer().putStringWithoutLengthAscii(0, "gone");
            claim.abort();
            assertThrows(IllegalStateException.class, claim::commit);
            assertTrue(client.tryClaim(4, 3, GossipClient.RELIABLE, claim) > 0);
            claim.buffer().putStringWithoutLengthAscii(0, "kept");
            claim.commit();
            invoker.invoke();

            poll(client);
            assertEquals(List.of("1/3/kept"), received);
            assertThrows(IllegalArgumentException.class, () -> client.tryClaim(-1, claim));
        }
    }

    @Test
    void shouldRejectOversizedMessage()
    {
        try (GossipClient client = connect(new ClientContext()))
        {
            final UnsafeBuffer longest = new UnsafeBuffer(new byte[client.maxMessageLength() + 1]);
            assertEquals(GossipClient.TOO_LONG, client.offer(longest, 0, longest.capacity()));
            assertEquals(
                GossipClient.TOO_LONG, client.tryClaim(GossipClient.MAX_CLAIM_LENGTH + 1, client.newClaim()));
            assertTrue(client.offer(longest, 0, longest.capacity() - 1) > 0);
            assertThrows(IndexOutOfBoundsException.class, () -> client.offer(message, 9_999, 2));
            assertThrows(IndexOutOfBoundsException.class, () -> client.offer(message, 0, -1));
            assertTrue(client.offer(message, 0, 1) > 0);
        }
    }

    @Test
    void shouldBackPressureReliableAndDropBestEffortWhenFull()
    {
        try (GossipClient client = connect(new ClientContext()))
        {
            engine.isDraining = false;
            int accepted = 0;
            while (client.offer(message, 0, 1_000) > 0)
            {
                accepted++;
            }

            assertTrue(accepted > 60);
            assertEquals(GossipClient.BACK_PRESSURED, client.offer(message, 0, 1_000));
            assertEquals(GossipClient.DROPPED, client.offer(message, 0, 1_000, 0, GossipClient.BEST_EFFORT));
            assertEquals(GossipClient.DROPPED, client.offer(message, 0, 1_000, 0, GossipClient.BEST_EFFORT));

            engine.isDraining = true;
            invoker.invoke();
            assertEquals(accepted, engine.published.size());
            assertTrue(client.offer(message, 0, 1_000) > 0);
        }

        invoker.invoke();
        invoker.invoke();
        assertEquals(2, engine.counters.get(CounterDescriptor.BEST_EFFORT_DROPPED));
    }

    @Test
    void shouldPublishMessagesAcceptedBeforeClose() throws IOException
    {
        engine.isDraining = false;
        final GossipClient client = connect(new ClientContext());
        client.offer(message, 0, text("last words"));
        client.close();
        client.close();
        assertEquals(GossipClient.CLOSED, client.offer(message, 0, 1));
        assertEquals(GossipClient.CLOSED, client.tryClaim(1, client.newClaim()));
        assertEquals(0, poll(client));
        assertTrue(client.isClosed());
        assertFalse(client.isConnected());

        invoker.invoke();
        invoker.invoke();
        assertEquals(1, engine.published.size());
        assertEquals("last words", new String(engine.published.get(0), StandardCharsets.US_ASCII));
        try (var files = Files.list(directory))
        {
            assertTrue(files.noneMatch(file -> file.getFileName().toString().startsWith("client-")));
        }
    }

    @Test
    void shouldKeepOpenClaimWritableAfterClose()
    {
        final MessageClaim claim = new RingClaim();
        final GossipClient client = connect(new ClientContext());
        client.tryClaim(4, claim);
        client.close();
        invoker.invoke();
        claim.buffer().putStringWithoutLengthAscii(0, "late");

        assertFalse(claim.commit());
    }

    @Test
    void shouldFailCommitOfSkippedClaim()
    {
        try (GossipClient client = connect(new ClientContext()))
        {
            final MessageClaim first = client.newClaim();
            final MessageClaim second = client.newClaim();
            assertTrue(client.tryClaim(10, first) > 0);
            assertTrue(client.tryClaim(10, second) > 0);
            final RingReader engineEnd = new RingReader(engine.ports.get(0).publications().get(0).publication());
            assertTrue(engineEnd.skipClaim() > 0);
            assertFalse(first.commit());

            assertTrue(engineEnd.skipClaim() > 0);
            second.abort();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {ClientPort.CLOSED_TIMED_OUT, ClientPort.CLOSED_BY_ENGINE})
    void shouldFailCommitAfterDisconnection(final int reason)
    {
        try (GossipClient client = connect(new ClientContext()))
        {
            final MessageClaim claim = new RingClaim();
            assertTrue(client.tryClaim(10, claim) > 0);
            engine.disconnect(engine.ports.get(0), reason);
            invoker.invoke();

            assertFalse(claim.commit());
            assertEquals(List.of(), engine.published);
        }
    }

    @Test
    void shouldCloseWithinAHandler()
    {
        final GossipClient client = connect(new ClientContext());
        client.offer(message, 0, text("one"));
        client.offer(message, 0, text("two"));
        invoker.invoke();

        assertEquals(2, client.poll((payload, at, length, header) -> client.close(), 10));
        assertEquals(0, poll(client));
    }

    @Test
    void shouldDetectDisconnectionByEngine()
    {
        try (GossipClient client = connect(new ClientContext()))
        {
            client.offer(message, 0, text("one"));
            invoker.invoke();
            engine.disconnect(engine.ports.get(0), ClientPort.CLOSED_WITH_BACKLOG);
            invoker.invoke();

            assertEquals(GossipClient.CLOSED, client.offer(message, 0, 1));
            assertEquals(CloseReason.SLOW_CONSUMER, client.closeReason());
            assertEquals(1, poll(client));
        }
    }

    @Test
    void shouldDetectEngineShutdown()
    {
        try (GossipClient client = connect(new ClientContext()))
        {
            invoker.close();

            assertEquals(GossipClient.CLOSED, client.offer(message, 0, 1));
            assertEquals(CloseReason.ENGINE_CLOSED, client.closeReason());
            assertFalse(client.isConnected());
        }

        assertEquals(1, engine.closeCount);
    }

    @Test
    void shouldDetectEngineHeartbeatTimeout()
    {
        try (GossipClient client = connect(new ClientContext().manualKeepAlive(true)))
        {
            assertTrue(client.offer(message, 0, 1) > 0);
            invoker.invoke();
            heartbeatUntilDisconnected(client);
            assertEquals(GossipClient.NOT_CONNECTED, client.offer(message, 0, 1));
            assertEquals(GossipClient.NOT_CONNECTED, client.tryClaim(1, client.newClaim()));
            assertFalse(client.isConnected());
            assertFalse(client.isClosed());

            engine.file.activityMs(1);
            ((EngineClient)client).attachment().maintain(0);
            assertTrue(client.isConnected(), "The client must recover when the engine's heartbeat resumes");

            engine.agent.local().close(); // Without a doorbell, a new client can only check the age of the heartbeat.
            final IllegalStateException rejection =
                assertThrows(IllegalStateException.class, () -> connect(new ClientContext().attachTimeoutNs(0)));
            assertTrue(rejection.getMessage().contains("is no longer running"), rejection.getMessage());
        }
    }

    private static void heartbeatUntilDisconnected(final GossipClient client)
    {
        for (long nowNs = 0; client.isConnected(); nowNs += TIMEOUT_NS / 10)
        {
            assertTrue(nowNs <= 2 * TIMEOUT_NS, "The client did not detect the dead engine");
            ((EngineClient)client).attachment().maintain(nowNs);
        }
    }

    @Test
    void shouldAllowKeepAliveOnlyInManualMode()
    {
        try (GossipClient client = connect(new ClientContext().manualKeepAlive(true));
            GossipClient automatic = connect(new ClientContext()))
        {
            assertEquals(1, client.keepAlive());
            assertEquals(0, client.keepAlive());
            assertThrows(IllegalStateException.class, automatic::keepAlive);
        }
    }

    @Test
    void shouldShareOneHeartbeatThreadAmongClients()
    {
        final GossipClient first = connect(new ClientContext());
        final GossipClient second = connect(new ClientContext());
        for (final ClientPort port : engine.ports)
        {
            final long beatMs = heartbeatMs(port.id());
            Await.until(() -> heartbeatMs(port.id()) != beatMs, "a heartbeat of client " + port.id());
        }
        assertEquals(1, heartbeatThreadCount());
        first.close();
        assertEquals(1, heartbeatThreadCount());
        second.close();
        assertEquals(0, heartbeatThreadCount());
    }

    private static long heartbeatThreadCount()
    {
        return Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> "hearsay-client".equals(thread.getName())).count();
    }

    private long heartbeatMs(final long id)
    {
        try (RandomAccessFile file = new RandomAccessFile(
            directory.resolve(ClientFileDescriptor.fileName(id)).toFile(), "r"))
        {
            file.seek(ClientFileDescriptor.HEARTBEAT_OFFSET);
            return file.readLong();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Test
    void shouldPassTopicFilterToEngine()
    {
        final ClientContext context = new ClientContext();
        try (GossipClient all = connect(new ClientContext());
            GossipClient some = connect(new ClientContext().topics(7, -3, 7));
            GossipClient most = connect(new ClientContext()
                .topics(IntStream.range(0, ClientContext.MAX_TOPICS).toArray())
                .requestHandler((payload, offset, length, header) -> {})))
        {
            assertNull(engine.ports.get(0).topics());
            assertArrayEquals(new int[]{BatchFlyweight.RESPONSE_TOPIC, -3, 7}, engine.ports.get(1).topics());
            assertEquals(256, engine.ports.get(2).topics().length);
            assertTrue(all.isConnected() && some.isConnected() && most.isConnected());
        }

        assertThrows(IllegalArgumentException.class, () -> context.topics(IntStream.range(0, 255).toArray()));
        assertThrows(IllegalArgumentException.class, () -> context.topics(new int[0]));
    }

    @Test
    void shouldDeliverNothingToPublishOnlyClient()
    {
        try (GossipClient client = connect(new ClientContext().publishOnly(true)))
        {
            assertEquals(0, engine.ports.get(0).topics().length);
            assertEquals(64 * 1024, engine.ports.get(0).delivery().capacity());
            assertTrue(client.offer(message, 0, 1) > 0);
            invoker.invoke();
            assertEquals(1, engine.published.size());
            assertEquals(0, poll(client));
        }
    }

    @Test
    void shouldRejectDeliveryOptionsWithPublishOnly()
    {
        for (final ClientContext context : List.of(
            new ClientContext().publishOnly(true).deliverLocal(true),
            new ClientContext().publishOnly(true).history(History.inMemory()),
            new ClientContext().publishOnly(true).skipWhenSlow(true),
            new ClientContext().publishOnly(true).requestHandler((buffer, offset, length, header) -> {}),
            new ClientContext().publishOnly(true).deliveryRingLength(1 << 20),
            new ClientContext().publishOnly(true).gapHandler((origin, first, last, cause) -> {})))
        {
            final String message =
                assertThrows(IllegalArgumentException.class, () -> connect(context)).getMessage();
            assertTrue(message.endsWith(" cannot be combined with publishOnly, which disables delivery."), message);
        }
    }

    @Test
    void shouldUseAeronCompatibleResultCodes()
    {
        assertEquals(-1, GossipClient.NOT_CONNECTED);
        assertEquals(-2, GossipClient.BACK_PRESSURED);
        assertEquals(-4, GossipClient.CLOSED);
        assertEquals(-6, GossipClient.DROPPED);
        assertEquals(-7, GossipClient.TOO_LONG);
    }

    @Test
    void shouldNotBeConnectedBeforeEngineResponds()
    {
        try (GossipClient client = GossipClient.attach(directory, new ClientContext().attachTimeoutNs(0)))
        {
            assertFalse(client.isConnected());
            assertEquals(GossipClient.NOT_CONNECTED, client.offer(message, 0, 1));
            invoker.invoke();
            assertTrue(client.isConnected());
            assertTrue(client.offer(message, 0, 1) > 0);
        }
    }

    @Tag("ci")
    @Test
    void shouldReportCauseOfConnectFailure() throws IOException
    {
        final IllegalStateException timeout = assertThrows(
            IllegalStateException.class,
            () -> GossipClient.attach(directory, new ClientContext().attachTimeoutNs(1)));
        assertTrue(timeout.getMessage().contains("did not respond"), timeout.getMessage());

        engine.maxClients = 0;
        final IllegalStateException tooMany =
            assertThrows(IllegalStateException.class, () -> connect(new ClientContext()));
        assertTrue(tooMany.getMessage().contains("hearsay.maxClients"), tooMany.getMessage());

        final IllegalStateException none = assertThrows(
            IllegalStateException.class, () -> GossipClient.attach(parent.resolve("nowhere")));
        assertTrue(none.getMessage().contains("nowhere"), none.getMessage());

        final Path other = Files.createDirectory(parent.resolve("other"));
        Files.write(other.resolve(EngineFileDescriptor.FILE_NAME), new byte[8_192]);
        final IllegalStateException noEngine =
            assertThrows(IllegalStateException.class, () -> GossipClient.attach(other));
        assertTrue(noEngine.getMessage().contains("is not a valid engine file"), noEngine.getMessage());
        invoker.invoke();
        invoker.invoke();
        engine.errors.clear();
    }

    @Test
    void shouldPassClientOptionsToEngine()
    {
        try (GossipClient plain = connect(new ClientContext());
            GossipClient all = connect(new ClientContext()
                .deliverLocal(true).history(History.inMemory())
                .publicationRingLength(128 * 1024).deliveryRingLength(256 * 1024)))
        {
            final ClientPort first = engine.ports.get(0);
            final ClientPort second = engine.ports.get(1);
            assertTrue(!first.deliversLocal() && !first.fromRetained());
            assertTrue(second.deliversLocal() && second.fromRetained());
            assertEquals(64 * 1024, first.publications().get(0).publication().capacity());
            assertEquals(128 * 1024, second.publications().get(0).publication().capacity());
            assertEquals(256 * 1024, second.delivery().capacity());
            assertTrue(plain.id() != all.id());
        }
    }

    @Test
    void shouldNotAllocateInOfferClaimOrPoll()
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final MessageClaim claim = new RingClaim();
        final MessageHandler handler = (payload, at, length, header) -> {};
        try (GossipClient client = connect(new ClientContext()))
        {
            // JIT compilation can allocate in early batches, whereas an allocation in the client would affect every
            // batch.
            long allocated = Long.MAX_VALUE;
            for (int batch = 0; batch < 20 && allocated != 0; batch++)
            {
                allocated = 0;
                for (int i = 0; i < 10_000; i++)
                {
                    final long before = threads.getCurrentThreadAllocatedBytes();
                    final long offered = client.offer(message, 0, 10);
                    final long claimed = client.tryClaim(10, claim);
                    claim.commit();
                    client.awaitConfirmed(claimed, 0, TimeUnit.NANOSECONDS);
                    client.memberCount(1, claimed);
                    final long between = threads.getCurrentThreadAllocatedBytes();
                    invoker.invoke();
                    final long start = threads.getCurrentThreadAllocatedBytes();
                    final int count = client.poll(handler, 1) + client.poll(handler, 10);
                    final long end = threads.getCurrentThreadAllocatedBytes();
                    allocated += between - before + end - start;
                    assertEquals(2, count);
                    assertTrue(0 < offered && offered < claimed);
                }
            }

            assertEquals(0, allocated);
        }
    }

    @Test
    void shouldRejectInvalidRingLengths()
    {
        final ClientContext context = new ClientContext();
        final IllegalArgumentException rejection =
            assertThrows(IllegalArgumentException.class, () -> context.publicationRingLength(100_000));
        assertTrue(rejection.getMessage().contains("publicationRingLength=100000"), rejection.getMessage());
        assertThrows(IllegalArgumentException.class, () -> context.deliveryRingLength(4_096));
    }
}
