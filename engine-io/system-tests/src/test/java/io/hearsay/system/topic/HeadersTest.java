package io.hearsay.system.topic;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import io.hearsay.Codec;
import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.Response;
import io.hearsay.Topic;
import io.hearsay.engine.TopicName;
import io.hearsay.test.TestCluster;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HeadersTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Map<String, String> HEADERS = Map.of("tenant", "Zürich", "", "");

    /** The example in PROTOCOL.md. */
    private static final byte[] PAYLOAD = HexFormat.of().parseHex("ff01740006" + "00016b000176" + "2a");

    @Test
    void shouldDeliverTheHeadersOfMessages()
    {
        TestCluster.test(1, cluster ->
        {
            final Hearsay a = cluster.join("a");
            final Hearsay b = cluster.join("b");
            cluster.run(TIMEOUT);
            final List<Object> received = new ArrayList<>();
            b.topic("t").subscribe(message -> received.add(List.of(message.value().length(), message.headers())));
            final Topic<String> topic = a.topic("t");
            final Map<String, String> longest = Map.of("k", "v".repeat(4_091));

            topic.publish("", HEADERS);
            topic.publish("x");
            topic.publish("x".repeat(100_000), longest);
            cluster.run(TIMEOUT);
            topic.send(b.self(), "xx", HEADERS);
            cluster.run(TIMEOUT);

            assertEquals(
                List.of(List.of(0, HEADERS), List.of(1, Map.of()), List.of(100_000, longest), List.of(2, HEADERS)),
                received);
            assertThrows(IllegalArgumentException.class, () -> topic.publish("", Map.of("k", "v".repeat(4_092))));
        });
    }

    @Test
    void shouldDeliverTheHeadersOfRequestsAndResponses()
    {
        TestCluster.test(1, cluster ->
        {
            final Hearsay a = cluster.join("a");
            final Codec<Response<String>> codec = Response.codec(Codec.text());
            cluster.join("b").endpoint("echo", Codec.text(), codec)
                .serveSync(request -> new Response<>(request.value(), request.headers()));
            cluster.run(TIMEOUT);
            final Endpoint<String, Response<String>> echo = a.endpoint("echo", Codec.text(), codec);

            assertEquals(new Response<>("x", HEADERS), echo.requestAny("x", HEADERS, TIMEOUT).join());
            assertEquals(new Response<>("x", Map.of()), echo.requestAny("x", TIMEOUT).join());
            assertEquals("x", a.endpoint("echo", Codec.text(), Codec.text()).requestAny("x", HEADERS, TIMEOUT).join());
        });
    }

    @Test
    void shouldReadTheSpecifiedFormatAndRejectEveryTruncatedBlock()
    {
        final TopicName name = TopicName.of("t");
        final UnsafeBuffer buffer = new UnsafeBuffer(PAYLOAD);
        assertTrue(name.matches(name.number(), buffer, 0, PAYLOAD.length));
        assertEquals(Map.of("k", "v"), name.headers(buffer, 0, PAYLOAD.length));
        assertEquals(PAYLOAD.length - 1, name.valueOffset(buffer, 0, PAYLOAD.length));

        for (int i = 3; i < PAYLOAD.length - 1; i++)
        {
            final int length = i;
            assertEquals(length, name.valueOffset(buffer, 0, length));
            assertThrows(IllegalArgumentException.class, () -> name.headers(buffer, 0, length));
        }
    }
}
