package io.hearsay.system.request;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.hearsay.BackPressureException;
import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.NoResponderException;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Verifies that the pending requests of one endpoint do not block the other endpoints of its member. */
class PendingRequestIsolationTest extends SimulatedFixture
{
    private static final Duration TIMEOUT = ofMillis(200);

    private Hearsay client;
    private Hearsay server;
    private Member member;

    private void start()
    {
        client = create("client", builder -> builder.maxBlockTime(TIMEOUT).errorHandler(errors::add)).start();
        server = join("server");
        member = server.self();
        get(server.endpoint("price").serveSync(request -> "1").ready());
    }

    /** Sends requests until one fails, and returns that request. */
    private CompletableFuture<String> flood(final String name, final String value, final int burstCount)
    {
        final Endpoint<String, String> endpoint = client.endpoint(name);
        for (int i = 1; true; i++)
        {
            final CompletableFuture<String> response = endpoint.request(member, value, NEVER);
            if (i % burstCount == 0)
            {
                simulation.run(ofMillis(20));
            }
            if (response.isDone())
            {
                return response;
            }
        }
    }

    private void assertOtherEndpointResponds()
    {
        final List<CompletableFuture<String>> responses =
            IntStream.range(0, 200).mapToObj(i -> client.endpoint("price").request(member, "", TIMEOUT)).toList();
        responses.forEach(response -> assertEquals("1", get(response)));
        assertEquals("1", get(client.endpoint("price").requestAny("", TIMEOUT)));
    }

    @Tag("ci")
    @Test
    void shouldSendToOtherEndpointsWhileTheCallerHasTooManyPendingRequests()
    {
        start();

        for (final String name : List.of("report", "export", "search"))
        {
            get(server.endpoint(name).serve(request -> new CompletableFuture<>()).ready());
            final BackPressureException failure = assertFails(BackPressureException.class, flood(name, "", 1_000));
            assertTrue(failure.getMessage().contains("too many futures"), failure.getMessage());

            assertOtherEndpointResponds();
        }
    }

    @Test
    void shouldServeOtherEndpointsWhileAHandlerIsBlockedWithAFullBacklog()
    {
        start();
        get(server.endpoint("report").serveSync(request -> block()).ready());

        assertFails(NoResponderException.class, flood("report", "x".repeat(500_000), 1));

        assertOtherEndpointResponds();
    }
}
