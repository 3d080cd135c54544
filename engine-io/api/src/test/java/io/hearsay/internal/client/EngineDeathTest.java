package io.hearsay.internal.client;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.hearsay.GapCause;
import io.hearsay.engine.ChildJvm;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.EngineProcess;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.History;
import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Seeded;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Kills and restarts an engine process under load, and verifies that its clients reattach.
 */
@Tag("ci")
@Timeout(120)
class EngineDeathTest
{
    /** The clients must notice a killed engine without this timeout. */
    private static final String LIVENESS_TIMEOUT_NS = "600000000000";

    /** The path of the socket exceeds the system's limit. */
    private static final String ENGINE = "engine".repeat(20);

    @TempDir
    Path parent;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<Throwable> clientErrors = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> closeables = new ArrayList<>();
    private final Map<String, LongHashSet> received = new HashMap<>();
    private final List<GapCause> gaps = new ArrayList<>();
    private final List<String> duplicates = new ArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[64]);
    private GossipEngine peer;
    private GossipClient peerClient;
    private GossipClient offering;
    private GossipClient polling;
    private GossipClient nonReattaching;

    @AfterEach
    void stop()
    {
        TestEngines.closeAll(closeables);
        // Start and close one more engine to clean up the directory of the killed engine.
        engine(ENGINE).close();
        // When its only peer is killed, the surviving node reports that it is waiting, and then unconfirmed messages.
        assertEquals(List.of(), errors.stream().map((error) -> String.valueOf(error.getMessage()))
            .filter((text) -> !text.startsWith("Publishing is slowed down by member"))
            .filter((text) -> !text.startsWith("No other node acknowledged")).toList());
        TestEngines.assertNoLeaks(parent);
    }

    private GossipEngine engine(final String name)
    {
        return GossipEngine.launch(TestEngines.context(parent.resolve(name)).errorHandler(errors::add));
    }

    private void step()
    {
        for (int i = 0; i < 10; i++)
        {
            offering.offer(message, 0, message.capacity());
            peerClient.offer(message, 0, message.capacity());
        }
        peerClient.poll((payload, at, length, header) -> {}, 64);
        polling.poll(
            (payload, at, length, header) ->
            {
                if (!seen(((EngineClient)polling).attachment().polled().nodeId(), header.nodeId())
                    .add(header.sequence()))
                {
                    duplicates.add(header.nodeId() + "/" + header.sequence() + " by " +
                        ((EngineClient)polling).attachment().polled().nodeId());
                }
            },
            64);
    }

    private LongHashSet seen(final long nodeId, final long origin)
    {
        return received.computeIfAbsent(nodeId + "/" + origin, key -> new LongHashSet());
    }

    private void await(final BooleanSupplier condition, final String subject)
    {
        Await.until(
            () ->
            {
                step();
                return condition.getAsBoolean();
            },
            subject);
    }

    private ChildJvm startEngine()
    {
        final ChildJvm engine = ChildJvm.start(
            EngineProcess.class, parent.resolve(ENGINE).toString(), LIVENESS_TIMEOUT_NS, peer.localAddress());
        closeables.add(engine);
        return engine;
    }

    private static long nodeId(final ChildJvm engine)
    {
        final String line = engine.line();
        assertTrue(line != null && line.startsWith("ready "), line);
        return Long.parseLong(line.substring("ready ".length()));
    }

    private ClientContext context()
    {
        return new ClientContext().errorHandler(error ->
        {
            clientErrors.add(error);
            Await.until(() -> clientErrors.size() >= 3, "the other clients, which a blocked handler must not delay");
        });
    }

    private <T extends AutoCloseable> T closeable(final T subject)
    {
        closeables.add(subject);
        return subject;
    }

    @Test
    void shouldReattachAfterEachCrashWithoutDuplicatesPerEngine()
    {
        peer = closeable(engine("peer"));
        peerClient = closeable(GossipClient.attach(peer.directory()));
        final ChildJvm[] engine = {startEngine()};
        final long[] nodeId = {nodeId(engine[0])};
        final Path directory = parent.resolve(ENGINE);
        offering = closeable(GossipClient.attach(directory, context().reattach(true).publishOnly(true)));
        polling = closeable(GossipClient.attach(
            directory, context().reattach(true).deliverLocal(true).history(History.inMemory())
            .gapHandler((origin, first, last, cause) -> gaps.add(cause))));
        nonReattaching = closeable(GossipClient.attach(directory, context()));

        await(() -> peerClient.table("t").awaitInitialSync(0, TimeUnit.NANOSECONDS), "the cluster to be founded");
        Seeded.run(Seeded.count(1, 3), random ->
        {
            killAndAwaitNotConnected(engine[0], nodeId[0], random);
            engine[0] = startEngine();
            final long next = nodeId(engine[0]);
            assertNotEquals(nodeId[0], next);
            await(() -> offering.isConnected() && offering.nodeId() == next, "the offering client to reattach");
            await(() -> polling.isConnected() && polling.nodeId() == next, "the polling client to reattach");
            nodeId[0] = next;
        });

        awaitTraffic(nodeId[0], 100);
        assertTrue(gaps.contains(GapCause.DISCONNECTED), gaps::toString);
        assertFalse(nonReattaching.isConnected());
        assertEquals(GossipClient.CLOSED,
            nonReattaching.offer(message, 0, 1, 0, 0, Long.MAX_VALUE, TimeUnit.NANOSECONDS));
        final SharedTable table = nonReattaching.table("t");
        while (table.awaitChange(Long.MAX_VALUE, TimeUnit.NANOSECONDS))
        {
            table.poll((buffer, keyOffset, keyLength, valueOffset, valueLength) -> {}, 10);
        }
        assertEquals(List.of(), duplicates);
        // Close the peer while the other engine can still acknowledge its messages.
        peer.close();
    }

    private void awaitTraffic(final long nodeId, final int count)
    {
        await(
            () -> seen(nodeId, nodeId).size() >= count && seen(nodeId, peer.nodeId()).size() >= count,
            count + " messages of " + nodeId + " and of its peer");
    }

    private void killAndAwaitNotConnected(final ChildJvm engine, final long nodeId, final SplittableRandom random)
    {
        awaitTraffic(nodeId, 1 << random.nextInt(13));
        engine.kill();
        await(() -> offering.offer(message, 0, 64) == GossipClient.NOT_CONNECTED, "NOT_CONNECTED");
        await(() -> !polling.isConnected() && !nonReattaching.isConnected(), "all clients to detect the crash");
        await(() -> clientErrors.size() >= 3, "the reports");
        clientErrors.forEach(error -> assertTrue(error.getMessage().contains("the engine has died"), error::toString));
        assertFalse(offering.isClosed() || polling.isClosed());
        assertEquals(CloseReason.ENGINE_FAILED, nonReattaching.closeReason());
        assertEquals(List.of(), duplicates);
    }
}
