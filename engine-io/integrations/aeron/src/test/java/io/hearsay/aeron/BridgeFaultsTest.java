package io.hearsay.aeron;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.aeron.ChannelUriStringBuilder;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.DriverTimeoutException;
import io.hearsay.engine.ChildJvm;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.History;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.crypto.keys.PathCheck;
import io.hearsay.internal.host.Host;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.aeron.BridgeFixture.IPC;
import static io.hearsay.aeron.BridgeFixture.count;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests how the bridge recovers when the media driver, the engine or a stream fails.
 */
@Tag("ci")
@Timeout(120)
class BridgeFaultsTest
{
    private static final int OUT_TOPIC = 1;
    private static final int IN_TOPIC = 2;
    private static final int OUT_STREAM = 10;
    private static final int IN_STREAM = 20;
    private static final int LENGTH = 500;
    private static final int PHASE_MESSAGES = 100;
    private static final long SHORT_TIMEOUT_MS = 2_000;

    @TempDir
    Path directory;

    private BridgeFixture fixture;
    private AeronBridge bridge;
    private GossipClient client;
    private final NumberedMessages outgoing = new NumberedMessages();
    private final NumberedMessages incoming = new NumberedMessages();
    private final List<Throwable> clientErrors = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start()
    {
        fixture = new BridgeFixture(directory);
    }

    @AfterEach
    void stop()
    {
        fixture.close();
    }

    private void bridge(final boolean awaitsSubscribers)
    {
        fixture.startEngines(2);
        bridge = fixture.bridge(fixture.context(0)
            .republish(OUT_TOPIC, IPC, OUT_STREAM)
            .subscribe(IPC, IN_STREAM, IN_TOPIC)
            .awaitSubscribers(awaitsSubscribers));
        client = fixture.client(1, new ClientContext().topics(IN_TOPIC));
    }

    private void offer(final int from, final int to)
    {
        for (int i = from; i < to; i++)
        {
            final int number = i;
            fixture.await(() -> outgoing.offer(client, OUT_TOPIC, number, LENGTH) > 0, "the offer to succeed");
        }
    }

    private void awaitOut(final Subscription out, final int total)
    {
        fixture.await(() -> outgoing.poll(out, 10) >= 0 && outgoing.numbers.size() >= total, "messages from gossip");
    }

    private void forwardFromAeron(final int from, final int to)
    {
        final ExclusivePublication in = fixture.publication(IPC, IN_STREAM);
        for (int i = from; i < to; i++)
        {
            final int number = i;
            fixture.await(() -> incoming.offer(in, number, LENGTH) > 0, "the offer to succeed");
        }
        fixture.await(() -> incoming.poll(client) >= 0 && incoming.numbers.size() >= to, "messages from Aeron");
    }

    private Subscription connectedSubscription()
    {
        final Subscription subscription = fixture.subscription(IPC, OUT_STREAM);
        fixture.await(subscription::isConnected, "the bridge");
        return subscription;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReconnectAfterDriverShutdown(final boolean awaitsSubscribers)
    {
        fixture.startDriver();
        bridge(awaitsSubscribers);
        fixture.awaitBridges();
        final Subscription before = connectedSubscription();
        offer(0, PHASE_MESSAGES);
        awaitOut(before, PHASE_MESSAGES);
        forwardFromAeron(0, PHASE_MESSAGES);

        fixture.closeDriver();
        offer(PHASE_MESSAGES, 2 * PHASE_MESSAGES);
        fixture.await(
            () -> !awaitsSubscribers ? count(bridge, AeronBridgeCounter.NOT_CONNECTED_DROPPED) == PHASE_MESSAGES :
                count(bridge, AeronBridgeCounter.AERON_NOT_CONNECTED) > PHASE_MESSAGES,
            "messages to be dropped or delayed");
        assertFalse(bridge.isConnected());
        assertEquals(awaitsSubscribers, fixture.drops.isEmpty(), fixture.drops::toString);

        fixture.startDriver();
        fixture.awaitBridges();
        final Subscription after = connectedSubscription();
        offer(2 * PHASE_MESSAGES, 3 * PHASE_MESSAGES);
        awaitOut(after, !awaitsSubscribers ? 2 * PHASE_MESSAGES : 3 * PHASE_MESSAGES);
        forwardFromAeron(PHASE_MESSAGES, 2 * PHASE_MESSAGES);

        if (!awaitsSubscribers)
        {
            outgoing.numbers.removeIf((number) -> number >= PHASE_MESSAGES && number < 2 * PHASE_MESSAGES);
            assertEquals(2 * PHASE_MESSAGES, outgoing.numbers.size());
        }
        else
        {
            outgoing.assertOrdered(3 * PHASE_MESSAGES);
        }
        incoming.assertOrdered(2 * PHASE_MESSAGES);
        assertEquals(2, count(bridge, AeronBridgeCounter.DRIVER_CONNECTS));
        assertEquals(1, count(bridge, AeronBridgeCounter.DRIVER_LOSSES));
    }

    @Test
    void shouldReconnectAfterDriverTimeout()
    {
        fixture.driverTimeoutMs(SHORT_TIMEOUT_MS);
        fixture.startDriver();
        bridge(true);
        fixture.awaitBridges();
        final Subscription before = connectedSubscription();
        offer(0, PHASE_MESSAGES);
        awaitOut(before, PHASE_MESSAGES);

        fixture.abandonDriver();
        fixture.await(() -> count(bridge, AeronBridgeCounter.DRIVER_LOSSES) == 1, "the bridge to notice");
        fixture.takeErrors(DriverTimeoutException.class);
        offer(PHASE_MESSAGES, 2 * PHASE_MESSAGES);
        fixture.startDriver();
        fixture.awaitBridges();
        awaitOut(fixture.subscription(IPC, OUT_STREAM), 2 * PHASE_MESSAGES);

        outgoing.assertOrdered(2 * PHASE_MESSAGES);
        assertEquals(0, count(bridge, AeronBridgeCounter.NOT_CONNECTED_DROPPED));
    }

    @Tag("long")
    @Test
    void shouldReconnectAfterDriverProcessIsKilled()
    {
        fixture.driverTimeoutMs(SHORT_TIMEOUT_MS);
        try (ChildJvm first = fixture.startDriverProcess())
        {
            bridge(true);
            fixture.awaitBridges();
            final Subscription before = connectedSubscription();
            offer(0, PHASE_MESSAGES);
            awaitOut(before, PHASE_MESSAGES);
            forwardFromAeron(0, PHASE_MESSAGES);
            fixture.abandonDriver();
            first.kill();
        }
        fixture.await(() -> count(bridge, AeronBridgeCounter.DRIVER_LOSSES) == 1, "the bridge to notice");
        fixture.takeErrors(DriverTimeoutException.class);
        offer(PHASE_MESSAGES, 2 * PHASE_MESSAGES);

        try (ChildJvm second = fixture.startDriverProcess())
        {
            fixture.awaitBridges();
            awaitOut(fixture.subscription(IPC, OUT_STREAM), 2 * PHASE_MESSAGES);
            forwardFromAeron(PHASE_MESSAGES, 2 * PHASE_MESSAGES);
            outgoing.assertOrdered(2 * PHASE_MESSAGES);
            incoming.assertOrdered(2 * PHASE_MESSAGES);
            fixture.abandonDriver();
            bridge.close();
            second.kill();
        }
    }

    @Test
    void shouldWaitForADriverThatStartsLater()
    {
        bridge(true);
        offer(0, PHASE_MESSAGES);
        fixture.await(
            () -> count(bridge, AeronBridgeCounter.AERON_NOT_CONNECTED) > PHASE_MESSAGES, "the bridge to wait");

        fixture.startDriver();
        fixture.awaitBridges();
        awaitOut(fixture.subscription(IPC, OUT_STREAM), PHASE_MESSAGES);
        outgoing.assertOrdered(PHASE_MESSAGES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReopenPublicationAtMaxPosition(final boolean awaitsSubscribers)
    {
        final int termLength = 64 * 1024;
        final String channel = new ChannelUriStringBuilder("aeron:ipc")
            .initialPosition(termLength * ((1L << 31) - 1), 0, termLength).build();
        fixture.startDriver();
        fixture.startEngines(1);
        bridge = fixture.bridge(fixture.context(0)
            .republish(OUT_TOPIC, channel, OUT_STREAM).awaitSubscribers(awaitsSubscribers)
            .retryIntervalNs(Await.TIMEOUT_NS));
        client = fixture.client(0, new ClientContext().topics(IN_TOPIC));
        fixture.awaitBridges();
        final Subscription out = connectedSubscription();

        offer(0, 3 * PHASE_MESSAGES);
        awaitOut(out, 3 * PHASE_MESSAGES);

        outgoing.assertEachOnce(3 * PHASE_MESSAGES);
        assertTrue(count(bridge, AeronBridgeCounter.PUBLICATION_REOPENS) >= 2, bridge.counters()::toString);
        assertEquals(0, count(bridge, AeronBridgeCounter.NOT_CONNECTED_DROPPED), "a subscriber was always present");
        assertEquals(1, count(bridge, AeronBridgeCounter.DRIVER_CONNECTS));
    }

    @Test
    void shouldDropWhenReopenedPublicationHasNoSubscriber()
    {
        final int termLength = 64 * 1024;
        final String channel = new ChannelUriStringBuilder("aeron:ipc")
            .initialPosition(termLength * ((1L << 31) - 1), 0, termLength).build();
        fixture.startDriver();
        fixture.startEngines(1);
        bridge = fixture.bridge(fixture.context(0).republish(OUT_TOPIC, channel, OUT_STREAM));
        client = fixture.client(0, new ClientContext().topics(IN_TOPIC));
        fixture.awaitBridges();
        final Subscription out = connectedSubscription();
        fixture.await(
            () ->
            {
                outgoing.offer(client, OUT_TOPIC, 0, LENGTH);
                outgoing.poll(out, 10);
                return count(bridge, AeronBridgeCounter.PUBLICATION_REOPENS) == 1;
            },
            "the publication to reach its maximum position");
        out.close();
        fixture.await(
            () ->
            {
                outgoing.offer(client, OUT_TOPIC, 0, LENGTH);
                return count(bridge, AeronBridgeCounter.NOT_CONNECTED_DROPPED) > PHASE_MESSAGES;
            },
            "messages to be dropped or delayed");
    }

    @Test
    void shouldReportFailedReattachment() throws IOException
    {
        fixture.startDriver();
        fixture.startEngines(1);
        final CompletableFuture<AeronBridge> attached =
            CompletableFuture.supplyAsync(() -> AeronBridge.connect(new AeronBridge.Context()
                .engine(fixture.engineDirectory(0))
                .aeronDirectory(fixture.aeronDirectory())
                .errorHandler(clientErrors::add)
                .subscribe(IPC, IN_STREAM, IN_TOPIC)));
        fixture.await(attached::isDone, "the bridge to attach");
        fixture.closeEngine(0);
        final Path corruptFile = fixture.engineDirectory(0).resolve("engine.dat");
        Files.createDirectories(corruptFile.getParent(), PathCheck.ownerOnly(corruptFile, "rwx------"));
        Files.write(corruptFile, new byte[100]);
        fixture.runEngines(false);
        fixture.await(() -> !clientErrors.isEmpty(), "the error");
        attached.join().close();
        assertTrue(clientErrors.get(0).getMessage().startsWith("Cannot open the engine"), clientErrors::toString);
    }

    @Test
    void shouldRetryFailedRegistrations() throws IOException
    {
        final String invalidChannel = "aeron:udp?endpoint=127.0.0.1:0|mtu=1400|term-length=100";
        fixture.startDriver();
        fixture.startEngines(1);
        client = fixture.client(0, new ClientContext().deliverLocal(true));
        final String channel;
        try (DatagramChannel socket = DatagramChannel.open())
        {
            socket.bind(new InetSocketAddress("127.0.0.1", 0));
            channel =
                "aeron:udp?endpoint=127.0.0.1:" + ((InetSocketAddress)socket.getLocalAddress()).getPort();
            bridge = fixture.bridge(fixture.context(0)
                .subscribe(channel, IN_STREAM, IN_TOPIC)
                .republish(OUT_TOPIC, invalidChannel, OUT_STREAM));
            fixture.await(() -> count(bridge, AeronBridgeCounter.ERRORS) > 10, "errors");
        }

        final ExclusivePublication in = fixture.publication(channel, IN_STREAM);
        fixture.await(in::isConnected, "the bridge");
        fixture.await(() -> incoming.offer(in, 0, LENGTH) > 0, "the offer to succeed");
        fixture.await(() -> incoming.poll(client) > 0, "the message");
        incoming.assertOrdered(1);
        assertFalse(bridge.isConnected(), "the driver must keep rejecting the invalid term length");
        assertEquals(1, count(bridge, AeronBridgeCounter.DRIVER_CONNECTS));
        assertEquals(2, fixture.errors.size(), "expected one error per stream: " + fixture.errors);
        fixture.takeErrors(AeronException.class);
        assertFalse(fixture.driverErrors.isEmpty());
        fixture.driverErrors.clear();
    }

    @Test
    void shouldResumeAfterEngineRestart()
    {
        fixture.startDriver();
        fixture.startEngines(1);
        bridge = fixture.bridge(fixture.context(0, new ClientContext().reattach(true))
            .republish(OUT_TOPIC, IPC, OUT_STREAM)
            .subscribe(IPC, IN_STREAM, IN_TOPIC)
            .origins(Origins.LOCAL)
            .awaitSubscribers(true));
        fixture.awaitBridges();
        client = fixture.client(0, new ClientContext().topics(IN_TOPIC));
        offer(0, PHASE_MESSAGES);
        final ExclusivePublication in = fixture.publication(IPC, IN_STREAM);
        fixture.await(
            () -> count(bridge, AeronBridgeCounter.AERON_NOT_CONNECTED) > PHASE_MESSAGES,
            "messages from the first engine");

        fixture.closeEngine(0);
        fixture.runEngines(false);
        fixture.await(() -> incoming.offer(in, 0, LENGTH) > 0, "the offer to succeed");
        fixture.await(() -> count(bridge, AeronBridgeCounter.GOSSIP_NOT_CONNECTED) > 0, "the bridge to notice");
        fixture.restartEngine(0);
        fixture.runEngines(true);
        client = fixture.client(0, new ClientContext().topics(IN_TOPIC).deliverLocal(true));
        fixture.await(() -> incoming.poll(client) > 0, "the message that waited for an engine");
        offer(PHASE_MESSAGES, 2 * PHASE_MESSAGES);
        awaitOut(fixture.subscription(IPC, OUT_STREAM), 2 * PHASE_MESSAGES);

        incoming.assertOrdered(1);
        outgoing.assertOrdered(2 * PHASE_MESSAGES);
        assertEquals(0, count(bridge, AeronBridgeCounter.FILTERED), "messages of both engines are local");
        assertEquals(Warning.Code.CLIENT_GAP, ((Warning)fixture.errors.remove(0)).code());
    }

    @Test
    void shouldRepublishJournaledMessagesOfEarlierIncarnation()
    {
        fixture.journal();
        fixture.startDriver();
        fixture.startEngines(2);
        client = fixture.client(0, new ClientContext().topics(IN_TOPIC));
        offer(0, PHASE_MESSAGES);
        final GossipClient other = fixture.client(1, new ClientContext().topics(OUT_TOPIC));
        fixture.await(() -> outgoing.offer(other, OUT_TOPIC, 3 * PHASE_MESSAGES, LENGTH) > 0, "the offer to succeed");
        fixture.await(() -> other.poll((payload, offset, length, header) -> {}, PHASE_MESSAGES) > 0, "gossip");
        fixture.await(
            () -> fixture.engines.get(0).counter("journal-appended") == PHASE_MESSAGES + 1 +
            2 * TestEngines.STARTUP_MESSAGES,
            "the journal");

        fixture.closeEngine(0);
        fixture.restartEngine(0);
        bridge = fixture.bridge(fixture.context(0, new ClientContext().history(History.inJournal()))
            .republish(OUT_TOPIC, IPC, OUT_STREAM)
            .origins(Origins.LOCAL)
            .awaitSubscribers(true));
        fixture.awaitBridges();
        final Subscription out = fixture.subscription(IPC, OUT_STREAM);
        client = fixture.client(0, new ClientContext().topics(IN_TOPIC));
        offer(PHASE_MESSAGES, 2 * PHASE_MESSAGES);
        awaitOut(out, 2 * PHASE_MESSAGES);

        outgoing.assertOrdered(2 * PHASE_MESSAGES);
        assertEquals(1, count(bridge, AeronBridgeCounter.FILTERED), "the remote message must be filtered");
    }

    @Test
    void shouldReportClientTimeoutOnce()
    {
        fixture.startDriver();
        Host.CURRENT.set(new Host() {}); // Only an engine in another process has a heartbeat timeout.
        try
        {
            fixture.startEngine(50_000_000);
        }
        finally
        {
            Host.CURRENT.remove();
        }
        bridge = fixture.bridge(fixture.context(0)
            .republish(OUT_TOPIC, IPC, OUT_STREAM)
            .subscribe(IPC, IN_STREAM, IN_TOPIC)
            .awaitSubscribers(true));
        fixture.awaitBridges();
        Await.until(
            () ->
            {
                fixture.engineInvoker(0).invoke();
                return fixture.engines.get(0).counter("client-timeouts") == 1;
            },
            "the engine to time out the client");

        final ExclusivePublication in = fixture.publication(IPC, IN_STREAM);
        fixture.await(() -> incoming.offer(in, 0, LENGTH) > 0, "the offer to succeed");
        final long[] cycles = new long[1];
        fixture.await(() -> fixture.errors.size() >= 2 && cycles[0]++ > 100, "the errors");
        assertTrue(fixture.errors.removeIf(Warning.class::isInstance), "The client has its own report.");
        assertEquals(1, fixture.errors.size());
        assertTrue(
            fixture.errors.get(0).getMessage().contains("heartbeat timed out"), fixture.errors.get(0)::getMessage);
        fixture.takeErrors(IllegalStateException.class);
        assertEquals(0, count(bridge, AeronBridgeCounter.OFFERED));
    }
}
