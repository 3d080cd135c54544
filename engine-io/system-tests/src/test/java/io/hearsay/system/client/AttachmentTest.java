package io.hearsay.system.client;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.MemberUnreachableException;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.system.fixture.PollingFixture;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Applies each fault to each side of an attachment between two processes, through both APIs. */
class AttachmentTest extends PollingFixture
{
    private static final DirectBuffer MESSAGE = TestEngines.bytes("m");
    private static final Duration PROMPT = ofMillis(200);
    private static final Duration BEYOND_TIMEOUT = ofSeconds(15);

    private final List<AutoCloseable> resources = new ArrayList<>();
    private Hearsay peer;
    private Path directory;
    private int engineCount;

    enum Api
    {
        POLLING, REATTACHING, TYPED
    }

    enum Fault
    {
        SHORT_PAUSE, LONG_PAUSE, CLOSE, KILL
    }

    /** The operations of an attached process, whichever API it uses. */
    private record Application(BooleanSupplier isConnected, Consumer<String> put, AutoCloseable client)
    {
    }

    @BeforeEach
    void startPeer()
    {
        peer = join("peer");
        directory = GossipEngine.of(peer).directory().resolveSibling("shared");
    }

    @AfterEach
    void closeResources()
    {
        TestEngines.closeAll(resources);
    }

    static Stream<Arguments> matrix()
    {
        return Stream.of(Api.values()).flatMap(api -> Stream.of(Fault.values()).map(fault -> Arguments.of(api, fault)));
    }

    @Tag("ci")
    @ParameterizedTest
    @EnumSource
    void shouldWaitForAnEngineThatStartsLate(final Api api)
    {
        host("launcher").newScheduler("late").schedule(() -> launch(false), 3, TimeUnit.SECONDS);

        assertWorks(connect(api));
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Tag("ci")
    @ParameterizedTest
    @EnumSource
    void shouldWaitForTheSuccessorOfADeadEngine(final Api api)
    {
        launch(false);
        host("engine-1").kill();
        host("launcher").newScheduler("late").schedule(() -> launch(false), 3, TimeUnit.SECONDS);

        assertWorks(connect(api));
    }

    @Tag("ci")
    @ParameterizedTest
    @EnumSource
    void shouldExplainThatTheEngineIsMissingOrNeverRuns(final Api api)
    {
        assertTrue(assertThrows(IllegalStateException.class, () -> connect(api)).getMessage().contains("Start the"));

        final GossipEngine engine = launch(true);
        simulation.run(BEYOND_TIMEOUT);
        assertTrue(assertThrows(IllegalStateException.class, () -> connect(api)).getMessage().contains("its agent"));
        assertFalse(hasClientFile());

        engine.close();
        assertFalse(Files.exists(directory) || host("engine-1").isBound());
    }

    @ParameterizedTest
    @MethodSource("matrix")
    void shouldRecoverFromOrReportAFaultOfTheEngine(final Api api, final Fault fault)
    {
        final GossipEngine engine = launch(false);
        final Application application = connect(api);
        assertWorks(application);
        final boolean hasEnded = fault == Fault.CLOSE || fault == Fault.KILL;

        inject(fault, "engine-1", engine);

        assertEquals(!hasEnded, application.isConnected.getAsBoolean());
        assertEquals(
            fault == Fault.KILL || fault == Fault.LONG_PAUSE || fault == Fault.CLOSE && api == Api.POLLING,
            hasWarning(Warning.Code.CLIENT_DISCONNECTED));
        if (hasEnded)
        {
            launch(false);
        }
        assertWorks(hasEnded && api == Api.POLLING ? connect(api) : application);
    }

    @ParameterizedTest
    @MethodSource("matrix")
    void shouldPublishCommittedMessagesAfterAFaultOfTheClient(final Api api, final Fault fault)
    {
        launch(false);
        final Application application = connect(api);
        assertWorks(application);
        application.put.accept("last");

        inject(fault, "client", application.client);

        final boolean isAttached = fault == Fault.SHORT_PAUSE || fault == Fault.LONG_PAUSE && api != Api.POLLING;
        assertEquals("last", peer.table("t").get("key"));
        assertEquals(isAttached, hasClientFile());
        assertEquals(fault == Fault.LONG_PAUSE, hasWarning(Warning.Code.CLIENT_DISCONNECTED));
        if (isAttached)
        {
            assertWorks(application);
        }
    }

    @Tag("ci")
    @ParameterizedTest
    @EnumSource
    void shouldNotSlowOtherNodesAfterAClientIsKilled(final Api api)
    {
        final GossipEngine engine = launch(false);
        assertWorks(connect(api));
        host("client").kill();

        final Duration duration = time(() -> IntStream.range(0, 100)
            .forEach(i -> get(peer.topic("t").publish("x".repeat(100_000)))));

        assertEquals(0, duration.toSeconds());
        assertEquals(0, engine.counter("client-stalls"));
    }

    @Test
    void shouldNeverTimeOutWithinOneProcess()
    {
        final Hearsay node = join("a", this::freezable);
        try (GossipClient silent = GossipEngine.of(node).newClient(new ClientContext().manualKeepAlive(true));
            GossipClient client = GossipEngine.of(node).newClient())
        {
            simulation.run(BEYOND_TIMEOUT);
            freeze();
            simulation.run(BEYOND_TIMEOUT);

            assertTrue(silent.isConnected() && client.isConnected());
        }
    }

    @Test
    void shouldReconcileAfterAnEviction()
    {
        final Hearsay c = join("c");
        launch(false);
        peer.endpoint("limit").serveSync(request -> block());
        peer.table("limits").put("removed", "1");
        final Hearsay b = (Hearsay)connect(Api.TYPED).client;
        b.table("limits").watch(change -> events.add(change.key() + "=" + change.newValue()));
        b.onMember((event, member) -> events.add(event + " " + member.name()));
        b.onGap(gap -> events.add(gap.cause().name()));
        simulation.run(ofSeconds(5));
        events.clear();
        final CompletableFuture<String> request = request(b, "peer", "limit", "", NEVER);

        host("client").suspend(BEYOND_TIMEOUT.multipliedBy(2));
        simulation.run(BEYOND_TIMEOUT);
        close(c);
        join("d");
        get(peer.table("limits").remove("removed"));

        assertFails(MemberUnreachableException.class, request);
        simulation.run(ofSeconds(1));
        assertEquals(List.of("DISCONNECTED", "JOINED d", "LEFT c", "removed=null"), events.stream().sorted().toList());
        awaitHealthy(b);
    }

    @ParameterizedTest
    @CsvSource({"POLLING,KILL", "POLLING,CLOSE", "REATTACHING,KILL", "REATTACHING,CLOSE"})
    void shouldFailPendingRequestsWhenTheEngineEnds(final Api api, final Fault fault)
    {
        attach(peer, new ClientContext().requestHandler((buffer, offset, length, header) -> {}));
        final GossipEngine engine = launch(false);
        final GossipClient client = connectPolling(api);
        client.request(peer.self().nodeId(), MESSAGE, 0, 1, TOPIC, NEVER.toNanos(), TimeUnit.NANOSECONDS,
            (outcome, buffer, offset, length) -> events.add(outcome.name()));

        inject(fault, "engine-1", engine);
        while (client.awaitDelivery(0, TimeUnit.NANOSECONDS))
        {
            client.poll((buffer, offset, length, header) -> {}, 1);
        }

        assertEquals(List.of("DISCONNECTED"), List.copyOf(events));
    }

    @Test
    void shouldFailTheRequestsOfANodeWhoseEngineHasDied()
    {
        peer.endpoint("slow").serveSync(request -> block());
        final GossipEngine engine = launch(false);
        final Application application = connect(Api.TYPED);
        assertWorks(application);
        final CompletableFuture<String> request = request((Hearsay)application.client, "peer", "slow", "", NEVER);

        inject(Fault.KILL, "engine-1", engine);

        assertTrue(request.isCompletedExceptionally());
    }

    @Test
    void shouldKeepReattachingAClientThatNeverPolls()
    {
        GossipEngine engine = launch(false);
        final Application application = connect(Api.REATTACHING);
        for (int i = 0; i < 4; i++)
        {
            assertWorks(application);
            get(peer.topic("unread").publish(""));
            engine.close();
            engine = launch(false);
        }
    }

    @Test
    void shouldReportABacklogThatTheClosingEngineDiscards()
    {
        final GossipEngine engine = launch(false);
        final GossipClient client =
            engine.newClient(new ClientContext().deliveryRingLength(64 * 1024).errorHandler(errors::add));
        assertTrue(peer.awaitMembers(2, LONG));
        IntStream.range(0, 100).forEach(i -> get(peer.topic("t").publish("x".repeat(1_000))));
        final DirectBuffer[] retained = new DirectBuffer[1];

        engine.close();
        client.poll((buffer, offset, length, header) -> retained[0] = buffer, 1);
        client.close();

        assertEquals(CloseReason.SLOW_CONSUMER, client.closeReason());
        assertTrue(hasWarning(Warning.Code.CLIENT_DISCONNECTED));
        assertThrows(IndexOutOfBoundsException.class, () -> retained[0].getByte(0));
    }

    private GossipClient connectPolling(final Api api)
    {
        final Application application = connect(api);
        assertWorks(application);
        return (GossipClient)application.client;
    }

    private void inject(final Fault fault, final String process, final AutoCloseable resource)
    {
        switch (fault)
        {
            case CLOSE -> CloseHelper.close(resource);
            case KILL -> host(process).kill();
            default ->
            {
                final Duration pause = fault == Fault.SHORT_PAUSE ? ofMillis(900) : BEYOND_TIMEOUT;
                host(process).suspend(pause);
                simulation.run(pause.plusSeconds(1));
            }
        }
        simulation.run(PROMPT);
    }

    private GossipEngine launch(final boolean neverRuns)
    {
        final GossipEngine engine = host("engine-" + ++engineCount).call(() -> GossipEngine.launch(
            new GossipEngine.Context().option("hearsay.logLength", "2m").directory(directory)
                .externalAgent(neverRuns).errorHandler(errors::add)));
        resources.add(0, engine);
        return engine;
    }

    private Application connect(final Api api)
    {
        if (api == Api.TYPED)
        {
            final Hearsay node =
                host("client").call(
                    () -> Hearsay.builder().attach(directory).errorHandler(errors::add).build().start());
            resources.add(node);
            return new Application(
                () -> node.state() == Hearsay.State.RUNNING, value -> node.table("t").put("key", value), node);
        }

        final GossipClient client = host("client").call(() -> GossipClient.attach(
            directory, new ClientContext().reattach(api == Api.REATTACHING).errorHandler(errors::add)));
        resources.add(client);
        return new Application(client::isConnected, value -> client.table("t").put("key", value), client);
    }

    private void assertWorks(final Application application)
    {
        await(application.isConnected, "the connection");
        final String value = Long.toString(simulation.network().nowNs());
        application.put.accept(value);
        await(() -> value.equals(peer.table("t").get("key")), "the write to reach the peer");
    }

    private boolean hasClientFile()
    {
        return Stream.of(directory.toFile().list()).anyMatch(name -> name.startsWith("client-"));
    }
}
