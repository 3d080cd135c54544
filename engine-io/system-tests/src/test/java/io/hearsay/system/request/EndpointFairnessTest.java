package io.hearsay.system.request;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.NoResponderException;
import io.hearsay.cache.NearCache;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Verifies that the endpoints and topics of one destination take turns, and that each stays in order. */
class EndpointFairnessTest extends SimulatedFixture
{
    private static final String LARGE = "x".repeat(900_000);

    /** The link needs about 80 ms for a large message, and four times as long for a full queue. */
    private static final Duration TIMEOUT = ofMillis(200);
    private static final int COUNT = 12;

    private Hearsay client;
    private Hearsay server;
    private Member clientMember;
    private Member serverMember;
    private int largeCount;

    enum Bulk
    {
        DOWNLOADS, ASYNC_DOWNLOADS, UPLOADS, MESSAGES_TO_SERVER, MESSAGES_TO_CLIENT
    }

    private void start(final boolean isAttached)
    {
        client = startNode("client", isAttached);
        server = startNode("server", isAttached);
        clientMember = client.self();
        serverMember = server.self();
        server.endpoint("report").serveSync(request -> LARGE);
        server.endpoint("archive").serve(request ->
            CompletableFuture.supplyAsync(() -> LARGE, host("server").newScheduler("archive")));
        server.endpoint("upload").serveSync(request -> "");
        get(server.endpoint("price").serveSync(request -> "1").ready());
        List.of(client, server).forEach(node -> node.topic("files").subscribe(message -> largeCount++));
        simulation.network().limitHost(host("server").address(), new LinkRate(100_000_000, 100_000));
    }

    private Hearsay startNode(final String name, final boolean isAttached)
    {
        final Path directory = simulation.directory().resolve(name);
        final Hearsay owner = build(name, context -> context.directory(directory)).start();
        assertTrue(owner.awaitInitialSync(LONG));
        final Hearsay node = isAttached ? create(name, builder -> builder.attach(directory)).start() : owner;
        assertTrue(node.awaitInitialSync(LONG));
        return node;
    }

    /** Starts more large transfers than the queue of their destination can hold. */
    private void start(final Bulk bulk)
    {
        final Runnable transfer = switch (bulk)
        {
            case DOWNLOADS -> () -> transfer("report", "");
            case ASYNC_DOWNLOADS -> () -> transfer("archive", "");
            case UPLOADS -> () -> transfer("upload", LARGE);
            case MESSAGES_TO_SERVER -> () -> client.topic("files").send(serverMember, LARGE);
            case MESSAGES_TO_CLIENT -> () -> server.topic("files").send(clientMember, LARGE);
        };
        host(bulk == Bulk.MESSAGES_TO_CLIENT ? "server" : "client").newScheduler("bulk")
            .execute(() -> IntStream.range(0, COUNT).forEach(i -> transfer.run()));
        await(() -> largeCount > 0, "the first transfer");
    }

    private void transfer(final String endpoint, final String value)
    {
        client.endpoint(endpoint).request(serverMember, value, NEVER).thenRun(() -> largeCount++);
    }

    private void awaitTransfers()
    {
        assertTrue(largeCount < COUNT, "The transfers have ended too early.");
        await(() -> largeCount == COUNT, "all transfers");
    }

    private <T> List<T> repeat(final Function<Integer, T> operation)
    {
        final List<T> results = new ArrayList<>();
        for (int i = 0; i < 40; i++)
        {
            results.add(operation.apply(i));
            simulation.run(ofMillis(5));
        }
        return results;
    }

    @ParameterizedTest
    @CsvSource({
        "DOWNLOADS, false", "DOWNLOADS, true", "ASYNC_DOWNLOADS, false", "UPLOADS, false", "UPLOADS, true",
        "MESSAGES_TO_SERVER, false", "MESSAGES_TO_CLIENT, true"
    })
    void shouldServeSmallRequestsBesideLargeTransfers(final Bulk bulk, final boolean isAttached)
    {
        start(isAttached);
        start(bulk);

        repeat(i -> client.endpoint("price").request(serverMember, "EURUSD", TIMEOUT))
            .forEach(response -> assertEquals("1", get(response)));

        awaitTransfers();
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeliverSmallOneWayMessagesInOrderBesideDownloads(final boolean isFromDirectCallback)
    {
        start(false);
        client.topic("ticks").subscribe(message -> events.add(message.value()));
        server.topic("relay").subscribe(
            message -> server.topic("ticks").send(clientMember, message.value()), Hearsay.directExecutor());
        start(Bulk.DOWNLOADS);

        final List<String> sent = repeat(i ->
        {
            if (isFromDirectCallback)
            {
                client.topic("relay").send(serverMember, i.toString());
            }
            else
            {
                server.topic("ticks").send(clientMember, i.toString());
            }
            return i.toString();
        });
        simulation.run(TIMEOUT);

        assertEquals(sent, List.copyOf(events));
        awaitTransfers();
    }

    @Test
    void shouldKeepSmallMessagesBehindTheLargeMessagesOfTheirTopic()
    {
        start(false);
        client.topic("mixed").subscribe(message -> events.add(message.value().substring(0, 1)));

        IntStream.range(0, 10).forEach(i -> server.topic("mixed").send(clientMember, i + (i % 2 == 0 ? LARGE : "")));

        await(() -> events.size() == 10, "all messages");
        assertEquals("0123456789", String.join("", events));
    }

    @Test
    void shouldConfirmInvalidationsAndDeclineRequestsBesideDownloads()
    {
        start(false);
        final NearCache<String, String> cache = NearCache.create(client, "users", Caffeine.newBuilder());
        start(Bulk.DOWNLOADS);

        cache.invalidate("key");
        assertTrue(cache.awaitInvalidations(TIMEOUT));
        assertFails(NoResponderException.class, client.endpoint("unknown").request(serverMember, "", TIMEOUT));

        awaitTransfers();
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeclineOnlyUnexecutedRequestsIfEndpointsOvertakeEachOtherDuringAClose(final boolean isUpload)
    {
        start(false);
        for (final String endpoint : List.of("large", "small"))
        {
            get(server.endpoint(endpoint).serveSync(request ->
            {
                events.add(request.value().strip());
                return isUpload || "small".equals(endpoint) ? "" : " ".repeat(300_000);
            }).ready());
        }
        host("server").newScheduler("closer").execute(() ->
        {
            while (!events.contains("6"))
            {
                host("server").pause(ofMillis(1).toNanos());
            }
            server.close();
        });

        final String padding = " ".repeat(isUpload ? 300_000 : 0);
        final List<CompletableFuture<String>> responses = repeat(i -> i < 6 ?
            client.endpoint("large").requestAny(i + padding, NEVER) :
            client.endpoint("small").requestAny(i.toString(), NEVER));

        for (int i = 0; i < responses.size(); i++)
        {
            final Throwable failure = get(responses.get(i).handle((response, error) -> error));
            if (failure != null)
            {
                assertFails(NoResponderException.class, responses.get(i));
            }
            assertEquals(failure == null, events.contains(Integer.toString(i)), "request " + i);
        }
        assertFalse(events.contains(isUpload ? "5" : "39"), events::toString);
    }
}
