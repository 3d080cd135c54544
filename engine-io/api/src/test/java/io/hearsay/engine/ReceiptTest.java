package io.hearsay.engine;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests message positions and delivery confirmation over shared memory and real sockets.
 */
@Tag("ci")
@Timeout(60)
class ReceiptTest
{
    private static final long LONG_TIMEOUT_NS = TimeUnit.DAYS.toNanos(1);
    private static final int RING_LENGTH = 64 * 1024;

    @TempDir
    Path parent;

    private final UnsafeBuffer message = new UnsafeBuffer(new byte[5_000]);
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(open);
        TestEngines.assertNoLeaks(parent);
    }

    private <T extends AutoCloseable> T opened(final T resource)
    {
        open.addFirst(resource);
        return resource;
    }

    private GossipEngine launch(final String name, final String... peers)
    {
        return opened(GossipEngine.launch(TestEngines.context(parent.resolve(name))
            .discovery(peers)
            .errorHandler(errors::add)));
    }

    private GossipClient connect(final GossipEngine engine)
    {
        return opened(GossipClient.attach(
            engine.directory(),
            new ClientContext().publishOnly(true).reattach(true).publicationRingLength(RING_LENGTH)));
    }

    private long offer(final GossipClient client, final int length)
    {
        return client.offer(message, 0, length, 0, GossipClient.RELIABLE, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS);
    }

    @Test
    void shouldReturnPositionAfterEachMessage()
    {
        final GossipEngine a = launch("a");
        final GossipEngine b = launch("b", a.localAddress());
        final GossipClient client = connect(b);
        final List<CompletableFuture<long[]>> offers = new ArrayList<>();
        for (int i = 0; i < 2; i++)
        {
            final int thread = i;
            offers.add(CompletableFuture.supplyAsync(() ->
                LongStream.range(0, 20_000).map(n -> offer(client, (int)(n * 31 + thread) % 300)).toArray()));
        }
        final List<long[]> positions = offers.stream().map(CompletableFuture::join).toList();

        for (final long[] ofThread : positions)
        {
            for (int n = 1; n < ofThread.length; n++)
            {
                assertTrue(ofThread[n - 1] < ofThread[n], "offered " + ofThread[n] + " after " + ofThread[n - 1]);
            }
        }
        final long[] all = positions.stream().flatMapToLong(LongStream::of).sorted().distinct().toArray();
        assertEquals(40_000, all.length);
        final long last = all[all.length - 1];
        assertTrue(client.awaitConfirmed(last, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));
        assertEquals(last, client.confirmedPosition());
        assertEquals(0, client.unconfirmedPosition());
        assertTrue(a.counter("messages-by-push") + a.counter("messages-by-pull") >= 40_000);
    }

    @Test
    void shouldConfirmOnASingleNodeCluster()
    {
        final GossipClient client = connect(launch("alone"));
        final long position = offer(client, 10);

        assertTrue(client.awaitConfirmed(position, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));
        assertEquals(0, client.unconfirmedPosition());
        assertEquals(position, client.confirmedPosition());
    }

    @Test
    void shouldStopWaitingForConfirmationWhenEngineCloses()
    {
        final GossipEngine engine = launch("alone", "127.0.0.1:9");
        final GossipClient client = opened(GossipClient.attach(engine.directory()));
        final long position = offer(client, 10);
        final CompletableFuture<Boolean> isConfirmed =
            CompletableFuture.supplyAsync(() -> client.awaitConfirmed(position, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));
        engine.close();

        assertFalse(isConfirmed.join());
        assertEquals(CloseReason.ENGINE_CLOSED, client.closeReason());
        assertEquals(1, errors.size(), "The engine must report the unconfirmed message");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAwaitConfirmationThatArrivesWhileTheEngineCloses(final boolean isAttached)
    {
        final GossipEngine peer =
            opened(GossipEngine.launch(TestEngines.context(parent.resolve("peer")).externalAgent(true)));
        final GossipEngine engine = opened(GossipEngine.launch(TestEngines.context(parent.resolve("closing"))
            .discovery(peer.localAddress()).externalAgent(true)
            .option(EngineOption.PEER_TIMEOUT.key(), "30s").option(EngineOption.CLOSE_TIMEOUT.key(), "30s")));
        final AgentInvoker both = opened(new AgentInvoker(
            errors::add, null, new CompositeAgent(engine.agent(), peer.agent())));
        both.start();
        final ClientContext context = new ClientContext().engineInvoker(both).errorHandler(error -> {});
        final GossipClient client =
            opened(isAttached ? GossipClient.attach(engine.directory(), context) : engine.newClient(context));
        assertTrue(client.awaitMembers(2, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));

        final long position = offer(client, 10);
        engine.requestClose();
        while (!client.isClosed())
        {
            assertDoesNotThrow(engine.agent()::doWork);
        }
        assertFalse(client.isConfirmed(position), "The peer has not run yet");

        assertTrue(client.awaitConfirmed(position, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));
        assertEquals(2, client.memberCount(position));
        assertFalse(client.awaitConfirmed(position + 1, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS),
            "The wait must end with the engine");
    }

    @Test
    void shouldContinuePositionsAfterEngineRestart()
    {
        final GossipEngine other = launch("other");
        final GossipEngine first = launch("engine", other.localAddress());
        final GossipClient client = connect(first);
        final long before = offer(client, 100);
        assertTrue(client.awaitConfirmed(before, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));
        first.close();
        launch("engine", other.localAddress());
        Await.until(client::isConnected, "the next engine");

        assertEquals(before, client.confirmedPosition());
        assertTrue(client.unconfirmedPosition() >= before, "Offers to the previous engine must be unconfirmed");
        final long after = offer(client, 100);
        assertTrue(after > client.unconfirmedPosition());
        assertTrue(client.awaitConfirmed(after, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));
        assertTrue(client.confirmedPosition() >= after);
        assertTrue(client.memberCount(after) > 0);
        assertFalse(client.isConfirmed(before));
        assertEquals(0, client.memberCount(before, after));
    }
}
