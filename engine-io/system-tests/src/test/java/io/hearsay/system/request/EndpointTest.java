package io.hearsay.system.request;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.Codec;
import io.hearsay.CodecException;
import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.MemberUnreachableException;
import io.hearsay.Message;
import io.hearsay.NoResponderException;
import io.hearsay.NodeClosedException;
import io.hearsay.RemoteFailureException;
import io.hearsay.Subscription;
import io.hearsay.TableFullException;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests requests and the choice of their responders. */
@Tag("ci")
class EndpointTest extends SimulatedFixture
{
    private static final Codec<Integer> NUMBER = Codec.json(Integer.class);

    private static Subscription serveName(final Hearsay node)
    {
        final Subscription subscription = node.endpoint("name").serveSync(request -> node.self().name());
        get(subscription.ready());
        return subscription;
    }

    @Test
    void shouldServeRequestsWhileEarlierResponsesArePending()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final CompletableFuture<Integer> slow = new CompletableFuture<>();
        b.endpoint("square", NUMBER, NUMBER).serve(request ->
            request.value() == 0 ? slow : CompletableFuture.completedFuture(request.value() * request.value()));
        final Endpoint<Integer, Integer> square = a.endpoint("square", NUMBER, NUMBER);

        final CompletableFuture<Integer> first = square.request(b.self(), 0, NEVER);
        assertEquals(49, get(square.request(b.self(), 7, NEVER)));
        slow.complete(0);

        assertEquals(0, get(first));
    }

    @Test
    void shouldReportEachKindOfFailureWithItsOwnType()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final Member member = b.self();
        b.endpoint("silent").serve(request -> new CompletableFuture<>());
        b.endpoint("failing").serve(request -> CompletableFuture.failedFuture(new IOException("disk")));
        b.endpoint("plumless").serveSync(Message::value);
        b.endpoint("typed", NUMBER, NUMBER).serveSync(Message::value);

        assertFails(TimeoutException.class, a.endpoint("silent").request(member, "", Duration.ofMillis(20)));
        assertTrue(assertFails(RemoteFailureException.class, a.endpoint("failing").request(member, "", NEVER))
            .getMessage().contains("IOException: disk"));
        assertFails(NoResponderException.class, a.endpoint("buckeroo").request(member, "", NEVER));
        assertFails(NoResponderException.class, a.endpoint("absent").requestAny("", NEVER));
        assertFails(RemoteFailureException.class, a.endpoint("typed").request(member, "x", NEVER));
        assertFails(CodecException.class, a.endpoint("plumless", Codec.text(), NUMBER).request(member, "x", NEVER));
        b.close();
        await(() -> a.members().size() == 1, "b to leave");
        assertFails(MemberUnreachableException.class, a.endpoint("silent").request(member, "", NEVER));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -1})
    void shouldNeitherSendNorBlameTheServerIfTheDeadlineHasPassed(final int timeoutSeconds)
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final List<String> served = new ArrayList<>();
        get(b.endpoint("log").serveSync(request -> String.valueOf(served.add(request.value()))).ready());
        final Endpoint<String, String> log = a.endpoint("log");
        final Duration timeout = Duration.ofSeconds(timeoutSeconds);

        for (int i = 0; i < 10; i++)
        {
            assertTrue(assertFails(TimeoutException.class, log.requestAny("late", timeout))
                .getMessage().contains("was not sent"));
            assertFails(TimeoutException.class, log.request(b.self(), "late", timeout));
            assertFails(TimeoutException.class, log.requestAll("late", timeout).get(b.self()));
        }
        assertEquals(List.of(), a.health().notices());

        get(log.requestAny("in time", NEVER));
        assertEquals(List.of("in time"), served);
    }

    @Test
    void shouldSpreadRequestsOverTheMembersThatServe()
    {
        final Endpoint<String, String> name = join("a").endpoint("name");
        final Subscription b = serveName(join("b"));
        serveName(join("c"));
        join("d");

        assertEquals(Set.of("b", "c"), responders(name));
        assertEquals(
            Map.of("b", "b", "c", "c"),
            name.requestAll("", NEVER).entrySet().stream()
                .collect(Collectors.toMap(entry -> entry.getKey().name(), entry -> get(entry.getValue()))));

        b.close();
        assertEquals(Set.of("c"), responders(name));
        await(() -> name.servers().size() == 1, "the advertisement to be removed");
    }

    private static Set<String> responders(final Endpoint<String, String> endpoint)
    {
        return IntStream.range(0, 100).mapToObj(i -> get(endpoint.requestAny("", NEVER))).collect(Collectors.toSet());
    }

    @Test
    void shouldFindAServerImmediatelyAfterStart()
    {
        serveName(join("a"));

        assertEquals("a", get(build("b", context -> context).start().endpoint("name").requestAny("", NEVER)));
    }

    @Test
    void shouldAllowOneHandlerAtATime()
    {
        final Hearsay a = join("a");
        final Subscription first = serveName(a);

        assertThrows(IllegalStateException.class, () -> serveName(a));
        first.close();
        a.endpoint("name").serve(request -> CompletableFuture.completedFuture("second"), Runnable::run);

        assertEquals("second", get(a.endpoint("name").requestAny("", NEVER)));
    }

    @Test
    void shouldFailAPendingRequestWhenItsMemberLeaves()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        b.endpoint("slow").serve(request ->
        {
            events.add(request.value());
            return new CompletableFuture<>();
        });
        final CompletableFuture<String> response = request(a, "b", "slow", "received", NEVER);
        assertEquals("received", take(events));

        b.close();

        assertFails(MemberUnreachableException.class, response);
        assertThrows(NodeClosedException.class, () -> b.endpoint("slow").requestAll("", NEVER));
    }

    @Test
    void shouldAdvertiseAnEndpointWhileTheTablesAreFull()
    {
        final Hearsay a = join("a", context -> context.option("hearsay.tableLength", "64k"));
        final Hearsay b = join("b", context -> context.option("hearsay.tableLength", "64k"));
        assertTrue(IntStream.range(0, 10_000).anyMatch(i ->
            get(b.table("t").put("" + i, "").handle((receipt, error) -> error instanceof TableFullException))));

        get(b.endpoint("echo").serveSync(Message::value).ready());

        assertEquals("1", get(a.endpoint("echo").requestAny("1", NEVER)));
    }

    @Test
    void shouldReportNoResponderWhenTheOnlyServerClosesWithoutExecuting()
    {
        final Endpoint<String, String> name = join("a").endpoint("name");
        final Hearsay b = join("b");
        serveName(b);

        simulation.network().defaultLink(SimulatedLink.LAN.withDelay(20_000_000, 20_000_000));
        host("b").newScheduler("main").execute(b::close);

        assertFails(NoResponderException.class, name.requestAny("", NEVER));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500})
    void shouldWaitForAnAttachedServerWhileTheEngineRestarts(final int serverDelayMs)
    {
        final Path directory = simulation.directory().resolve("shared");
        final Hearsay engine = join("engine", context -> context.directory(directory));
        final Hearsay client = create("client", builder -> builder.attach(directory).errorHandler(errors::add)).start();
        serveName(create("server", builder -> builder.attach(directory).errorHandler(errors::add)).start());
        final Endpoint<String, String> name = client.endpoint("name");
        assertEquals("engine", get(name.requestAny("", NEVER)));

        host("engine").newScheduler("main").execute(engine::close);
        simulation.run(Duration.ofMillis(150));
        final CompletableFuture<String> whileClosing = name.requestAny("", NEVER);
        engine.close();
        simulation.run(Duration.ofSeconds(1));
        final CompletableFuture<String> whileAbsent = name.requestAny("", NEVER);
        final CompletableFuture<String> unserved = client.endpoint("absent").requestAny("", NEVER);
        assertFails(NoResponderException.class, name.requestAny("", Duration.ofMillis(100)));

        assertTrue(create("engine", builder -> builder.directory(directory)).start().awaitInitialSync(LONG));
        host("server").suspend(Duration.ofMillis(serverDelayMs));

        assertEquals("engine", get(whileAbsent));
        assertEquals("engine", get(whileClosing));
        assertFails(NoResponderException.class, unserved);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotSendRequestsToTheKilledEngine(final boolean isServedByClient)
    {
        join("seed");
        final Path directory = simulation.directory().resolve("shared");
        final Hearsay engine = join("engine", context -> context.directory(directory));
        final Hearsay client = create("client", builder -> builder.attach(directory).errorHandler(errors::add)).start();
        serveName(isServedByClient ? client : engine);
        final Endpoint<String, String> name = client.endpoint("name");
        assertEquals("engine", get(name.requestAny("", NEVER)));

        host("engine").kill();
        await(() -> name.servers().isEmpty(), "the disconnection");
        final CompletableFuture<String> response = name.requestAny("", Duration.ofSeconds(20));
        final Hearsay next = create("next", builder -> builder.directory(directory)).start();
        if (!isServedByClient)
        {
            serveName(next);
        }

        assertEquals("next", get(response));
    }
}
