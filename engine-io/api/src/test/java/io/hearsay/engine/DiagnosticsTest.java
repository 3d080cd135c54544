package io.hearsay.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.status.EngineState;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.StatusRow;
import org.agrona.LangUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the status and the log messages of a running engine. */
@Tag("ci")
@Timeout(60)
class DiagnosticsTest
{
    @TempDir
    Path directory;

    @Test
    void shouldReadStatusOfRunningEngine() throws IOException
    {
        final List<Throwable> errors = new CopyOnWriteArrayList<>();
        final UnsafeBuffer message = new UnsafeBuffer(new byte[64]);
        try (GossipEngine first = GossipEngine.launch(
            TestEngines.context(directory.resolve("a")).nodeName("a").errorHandler(errors::add));
            GossipEngine second = GossipEngine.launch(TestEngines.context(directory.resolve("b")).nodeName("b")
                .errorHandler(errors::add).discovery(first.localAddress()));
            GossipClient publisher = GossipClient.attach(first.directory());
            GossipClient receiver = GossipClient.attach(second.directory());
            EngineStatus status = EngineStatus.open(second.directory()))
        {
            assertEquals(second.localAddress(), status.address());
            assertEquals(EngineState.RUNNING, status.state(status.activityMs()));
            Await.until(
                () ->
                {
                    publisher.offer(message, 0, 64);
                    receiver.poll((payload, offset, length, header) -> {}, 100);
                    final List<StatusRow> peers = status.rows(CounterScope.PEER);
                    final List<StatusRow> clients = status.rows(CounterScope.CLIENT);
                    return peers.size() == 1 && peers.get(0).is(CounterDescriptor.PEER_LIVE) &&
                        clients.size() == 1 && clients.get(0).get(CounterDescriptor.CLIENT_DELIVERED) > 10 &&
                        status.get(CounterDescriptor.DUTY_CYCLES) > 0 &&
                        status.latency(LatencyDescriptor.PUBLISH_TO_DELIVER).count() > 0;
                },
                "the receiver's status to count the messages");
            final StatusRow peer = status.rows(CounterScope.PEER).get(0);
            assertEquals(first.localAddress(), peer.label());
            assertEquals(first.nodeId(), peer.key());
            assertEquals("pid " + ProcessHandle.current().pid(), status.rows(CounterScope.CLIENT).get(0).label());
        }
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldLogDiscoveryFailuresByDefault()
    {
        final List<String> logged = new CopyOnWriteArrayList<>();
        final Logger logger = Logger.getLogger(ErrorLogger.NAME);
        logger.setFilter(record -> !logged.add(record.getMessage()));
        try (GossipEngine engine = GossipEngine.launch(TestEngines.context(directory.resolve("engine"))
            .discovery("file:" + directory.resolve("peers")).discovery(() -> List.of("limits"))))
        {
            engine.discover();
            Await.until(() -> logged.size() == 2, "both errors");
        }
        finally
        {
            logger.setFilter(null);
        }
        assertTrue(logged.stream().anyMatch(text -> text.contains("peers cannot be read")), logged::toString);
        assertTrue(
            logged.stream().anyMatch(text -> text.startsWith("Ignoring invalid discovery address \"limits\": ")),
            logged::toString);
    }

    @Test
    void shouldKeepSecretsOfDiscoverySourcesOutOfErrorSummaries() throws IOException
    {
        final List<Throwable> reported = new CopyOnWriteArrayList<>();
        final GossipEngine.Context context = TestEngines.context(directory.resolve("engine"))
            .discovery("file:" + Files.writeString(directory.resolve("peers"), "password=secret"))
            .discovery(() -> List.of("https://app:secret@registry")).errorHandler(reported::add);
        for (final Exception failure :
            List.of(new IOException("secret"), new Exception("secret"), new RuntimeException("secret")))
        {
            context.discovery(() ->
            {
                throw failure;
            });
        }

        try (GossipEngine engine = GossipEngine.launch(context);
            EngineStatus status = EngineStatus.open(engine.directory()))
        {
            Await.until(() -> status.errors().size() == 5, "an error from each source");
            status.errors().forEach(error -> assertFalse(error.summary().contains("secret"), error::summary));
            Await.until(
                () -> reported.stream().map(Throwable::getMessage).distinct()
                    .filter(text -> text.contains("secret")).count() == 4,
                "the details");
        }
    }

    @Test
    void shouldKeepRunningWhileTheLoggerBlocksAndLogBeforeCloseReturns()
    {
        final Thread agentThread = Thread.currentThread();
        final CompletableFuture<Thread> logging = new CompletableFuture<>();
        final CompletableFuture<Void> released = new CompletableFuture<>();
        final List<String> logged = new CopyOnWriteArrayList<>();
        final Logger logger = Logger.getLogger(ErrorLogger.NAME);
        logger.setFilter(record ->
        {
            if (record.getThrown() instanceof Warning warning && warning.code() == Warning.Code.REJECTED_PACKET &&
                logging.complete(Thread.currentThread()) && Thread.currentThread() != agentThread)
            {
                released.join();
            }
            return !logged.add(record.getMessage());
        });
        final GossipEngine engine = GossipEngine.launch(TestEngines.context(directory.resolve("a"))
            .insecure(false).key(new byte[32]).externalAgent(true));
        try (AgentInvoker invoker = new AgentInvoker(LangUtil::rethrowUnchecked, null, engine.agent());
            GossipEngine stranger = GossipEngine.launch(TestEngines.context(directory.resolve("b"))
                .insecure(false).key(new byte[32]).cluster("other").discovery(engine.localAddress())
                .errorHandler(error -> {})))
        {
            invoker.start();
            Await.until(() -> invoker.invoke() >= 0 && logging.isDone(), "a packet of " + stranger.localAddress());
            assertNotEquals(agentThread, logging.join());

            new ClientContext().errorHandler().onError(new IllegalStateException("last"));
            assertFalse(logged.contains("last"));
            released.complete(null);
        }
        finally
        {
            released.complete(null);
            logger.setFilter(null);
        }
        assertTrue(logged.contains("last"), logged::toString);
    }
}
