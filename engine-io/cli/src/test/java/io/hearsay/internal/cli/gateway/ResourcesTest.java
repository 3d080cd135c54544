package io.hearsay.internal.cli.gateway;

import java.io.IOException;
import java.net.Socket;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

import io.hearsay.Codec;
import io.hearsay.FileStore;
import io.hearsay.Hearsay;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.internal.cli.gateway.TestGateway.Events;
import io.hearsay.internal.core.testing.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.cli.gateway.TestGateway.AUTHORIZATION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Uses each resource through a gateway, and checks the effect on another node. */
@Tag("ci")
@Timeout(60)
class ResourcesTest
{
    private static final byte[] BINARY = {8, -106, 1, -1};
    private static final byte[] EMPTY = {};
    private static final String RECEIPT = "{\"memberCount\":2}\n";

    @TempDir
    static Path directory;

    private static Hearsay peer;
    private static Hearsay node;
    private static FileStore peerFiles;
    private static TestGateway gateway;

    @BeforeAll
    static void start() throws IOException
    {
        peer = TestGateway.builder(directory, "peer").build().start();
        node = TestGateway.builder(directory, "gateway").discovery(peer.self().address()).build().start();
        peerFiles = peer.files("models", directory.resolve("peer-files"));
        final FileStore files = node.files("models", directory.resolve("gateway-files"));
        gateway =
            new TestGateway(TestGateway.options(directory, null, 100, 256 << 20), node, Map.of("models", files));
        assertTrue(peer.awaitMembers(2, Duration.ofSeconds(30)) && node.awaitMembers(2, Duration.ofSeconds(30)));
        peerFiles.ready().join();
        files.ready().join();
    }

    @AfterAll
    static void stop()
    {
        CloseHelper.closeAll(gateway, node, peer);
    }

    @Test
    void shouldPutGetListAndDeleteKeys()
    {
        final Table<byte[]> table = peer.table("keys", Codec.bytes());
        assertEquals(RECEIPT, new String(gateway.send("PUT", "/tables/keys/a/1", BINARY).body(), UTF_8));
        assertEquals(RECEIPT, gateway.call("PUT", "/tables/keys/b?ttl=1h", ""));

        assertArrayEquals(BINARY, table.get("a/1"));
        assertNotNull(table.entry("b").expiresAt());
        assertArrayEquals(BINARY, gateway.send("GET", "/tables/keys/a%2F1", EMPTY).body());
        assertEquals("4", header(gateway.send("HEAD", "/tables/keys/a/1", EMPTY), "content-length"));
        final String first = "{\"key\":\"a/1\",\"value\":\"CJYB/w==\",\"valueEncoding\":\"base64\"}\n";
        assertEquals(first + "{\"key\":\"b\",\"value\":\"\"}\n", gateway.call("GET", "/tables/keys", ""));
        assertEquals(first, gateway.call("GET", "/tables/keys?prefix=a/", ""));
        assertEquals(first, gateway.call("GET", "/tables/keys?key=a/1&key=c", ""));

        assertEquals(RECEIPT, gateway.call("DELETE", "/tables/keys/b", ""));
        assertNull(table.get("b"));
        assertEquals("404 not-found", gateway.outcome("GET", "/tables/keys/b", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "a/../b//", "100%", "%2F", "a+b c", "?#;&=", "..", "", "\u00e9\ud83d\ude00\0", "x\r\nSet-Cookie: a=b",
        "\n\nevent: synced\ndata: {}\n\n", "\u2028\u0085\r"})
    void shouldPassAnyKeyAndValueUnchanged(final String text) throws IOException
    {
        final String encoded = URLEncoder.encode(text, UTF_8);
        final String inPath = text.isEmpty() ? "?key=" : encoded.replace("+", "%20").replace("%2B", "+");
        try (Events events = gateway.stream("GET", "/tables/texts?watch&key=" + encoded, ""))
        {
            events.next("synced");
            gateway.call("PUT", "/tables/texts/" + inPath, text);

            final String event = events.next();
            assertFalse(event.matches("(?s).*\\R.*"), event);
            assertEquals(Map.of("key", text, "value", text), TestGateway.json(event.substring("put ".length())));
            assertEquals(text, peer.table("texts").get(text));
            assertEquals(text, gateway.call("GET", "/tables/texts/?key=" + encoded, ""));
        }
    }

    @Test
    void shouldWatchPrefixAndMarkTheEndOfTheExistingEntries() throws IOException
    {
        final Table<String> table = peer.table("watched");
        table.putAll(Map.of("a/1", "x", "b/1", "y")).join();
        try (Events events = gateway.stream("GET", "/tables/watched?watch=true&prefix=a/", ""))
        {
            assertEquals("put {\"key\":\"a/1\",\"value\":\"x\"}", events.next());
            assertEquals("synced {\"synced\":true}", events.next());
            table.put("b/2", "y");
            table.remove("a/1");
            assertEquals("remove {\"key\":\"a/1\",\"value\":null,\"cause\":\"removed\"}", events.next());
        }
    }

    @Test
    void shouldKeepEphemeralEntryWhileAnyRequestHoldsIt() throws IOException
    {
        final Table<String> table = peer.table("workers");
        final Events first = gateway.stream("PUT", "/tables/workers/w?ephemeral", "first");
        assertEquals("stored {\"memberCount\":2}", first.next());
        final Events second = gateway.stream("PUT", "/tables/workers/w?ephemeral", "second");
        final Events third = gateway.stream("PUT", "/tables/workers/w?ephemeral", "third");
        assertEquals("third", table.get("w"));

        first.close();
        third.close();
        Await.until(() -> "second".equals(table.get("w")), "the earlier value");
        second.close();
        Await.until(() -> table.get("w") == null, "the withdrawal");
    }

    @Test
    void shouldPublishAndSubscribe() throws IOException
    {
        try (Events one = gateway.stream("GET", "/topics/book.eur", "");
            Events all = gateway.stream("GET", "/topics?prefix=book.", "", "Last-Event-ID", "0"))
        {
            one.next("subscribed");
            assertEquals("gap {\"gap\":\"disconnected\",\"count\":0}", all.next());
            all.next("subscribed");

            assertEquals(RECEIPT, gateway.call("POST", "/topics/book.usd?header=desk=a=b", "1"));
            assertEquals(Map.of("desk", "a=b"), all.next("message").get("headers"));
            assertEquals("400 invalid-request",
                gateway.outcome("POST", "/topics/book.eur?batch", "{\"text\":\"0\"}\n{\"text\""));
            assertEquals("{\"memberCount\":2,\"sentCount\":2}\n", gateway.call("POST", "/topics/book.eur?batch",
                "{\"text\":\"2\"}\r\n{\"text\":\"Mw==\",\"textEncoding\":\"base64\"}"));
            peer.topic("book.eur", Codec.bytes()).publish(BINARY);

            for (final Events events : List.of(one, all))
            {
                assertEquals("2", events.next("message").get("text"));
                assertEquals("3", events.next("message").get("text"));
                assertEquals(
                    Map.of("origin", "%016x".formatted(peer.self().nodeId()), "name", "peer", "topic", "book.eur",
                        "text", "CJYB/w==", "textEncoding", "base64"),
                    events.next("message"));
            }
        }
    }

    @Test
    void shouldCountTheMessagesThatWereSentBeforeABatchFailed()
    {
        final String tooLong = "{\"text\":\"\",\"headers\":{\"a\":\"" + "b".repeat(5_000) + "\"}}";
        final HttpResponse<byte[]> response =
            gateway.send("POST", "/topics/partial?batch", ("{\"text\":\"1\"}\n" + tooLong).getBytes(UTF_8));

        assertEquals(413, response.statusCode());
        assertEquals(1, TestGateway.json(new String(response.body(), UTF_8)).get("sentCount"));
    }

    @Test
    void shouldSkipWithAGapOnlyForTheSubscriberThatStopsReading() throws IOException
    {
        final int count = 600;
        final Topic<String> topic = peer.topic("bulk");
        final String padding = " ".repeat(50_000);
        try (Events stopped = gateway.slowStream("/topics/bulk"); Events reader = gateway.slowStream("/topics/bulk"))
        {
            stopped.next("subscribed");
            reader.next("subscribed");
            for (int i = 0; i < count; i++)
            {
                topic.publish(i + padding);
                assertEquals(i + padding, reader.next("message").get("text"));
            }

            int gapCount = 0;
            for (int i = 0; i < count;)
            {
                final Map<String, Object> event = TestGateway.json(stopped.next().split(" ", 2)[1]);
                if ("slow-consumer".equals(event.get("gap")))
                {
                    i += (Integer)event.get("count");
                    gapCount++;
                }
                else
                {
                    assertEquals(i++ + padding, event.get("text"));
                }
            }
            assertEquals(1, gapCount);
        }
    }

    @Test
    void shouldSendTheLatestValuesToAWatcherThatResumesReading() throws IOException
    {
        final Table<String> table = peer.table("busy");
        try (Events stopped = gateway.slowStream("/tables/busy?watch"))
        {
            stopped.next("synced");
            for (int i = 0; i < 400; i++)
            {
                table.put("key-" + i % 4, i + " ".repeat(50_000)).join();
            }
            table.put("transient", "x").join();
            table.remove("transient").join();
            table.remove("key-0").join();
            table.put("last", "x").join();

            final Map<Object, Object> copy = new HashMap<>();
            int eventCount = 0;
            while (!copy.equals(table.entries("")))
            {
                final Map<String, Object> event = TestGateway.json(stopped.next().split(" ", 2)[1]);
                copy.compute(event.get("key"), (_, _) -> event.get("value"));
                eventCount++;
            }
            assertTrue(eventCount < 400, "Intermediate values should have been skipped");
        }
    }

    @Test
    void shouldSendRequests()
    {
        peer.endpoint("echo", Codec.bytes(), Codec.bytes()).serveSync(request -> request.value()).ready().join();
        peer.endpoint("silent").serve(_ -> new CompletableFuture<>()).ready().join();
        peer.endpoint("broken").serve(_ -> CompletableFuture.failedFuture(new IllegalStateException())).ready().join();

        assertArrayEquals(BINARY, gateway.send("POST", "/endpoints/echo", BINARY).body());
        assertEquals("x", gateway.call("POST", "/endpoints/echo?member=peer", "x"));
        assertEquals("503 no-responder", gateway.outcome("POST", "/endpoints/echo?member=gateway", ""));
        assertEquals("503 no-responder", gateway.outcome("POST", "/endpoints/unknown", ""));
        assertEquals("502 remote-failure", gateway.outcome("POST", "/endpoints/broken", ""));
        assertEquals("504 response-timeout", gateway.outcome("POST", "/endpoints/silent?timeout=50ms", ""));
    }

    @Test
    void shouldStreamFilesWithRangesAndVersions() throws IOException
    {
        final String path = "/files/models/..%2Fa/b";
        final byte[] contents = new byte[5_000_000];
        new Random(1).nextBytes(contents);
        assertEquals(RECEIPT, new String(gateway.send("PUT", path, contents).body(), UTF_8));
        assertArrayEquals(contents, Files.readAllBytes(peerFiles.get("../a/b").orElseThrow().path()));

        final HttpResponse<byte[]> whole = gateway.send("GET", path, EMPTY);
        final String tag = header(whole, "etag");
        assertArrayEquals(contents, whole.body());
        assertEquals('"' + peerFiles.get("../a/b").orElseThrow().version() + '"', tag);
        assertEquals("5000000", header(gateway.send("HEAD", path, EMPTY), "content-length"));
        assertTrue(gateway.call("GET", "/files/models", "").contains("{\"name\":\"../a/b\",\"length\":5000000,"));

        final HttpResponse<byte[]> part = gateway.send("GET", path, EMPTY, "Range", "bytes=7-3000000", "If-Range", tag);
        assertEquals("bytes 7-3000000/5000000", header(part, "content-range"));
        assertArrayEquals(Arrays.copyOfRange(contents, 7, 3_000_001), part.body());
        assertArrayEquals(Arrays.copyOfRange(contents, 4_999_990, 5_000_000),
            gateway.send("GET", path, EMPTY, "Range", "bytes=-10").body());
        assertEquals("206", gateway.outcome("GET", path, "", "Range", "bytes=4999999-99999999999999999999"));
        assertEquals("200", gateway.outcome("GET", path, "", "Range", "bytes=1-", "If-Range", "\"old\""));
        assertEquals("416 invalid-range", gateway.outcome("GET", path, "", "Range", "bytes=5000000-"));
        assertEquals("304", gateway.outcome("GET", path, "", "If-None-Match", "\"old\", W/" + tag));
        assertEquals("412 version-changed", gateway.outcome("GET", path, "", "If-Match", "\"old\""));

        assertEquals(RECEIPT, gateway.call("PUT", path, ""));
        assertEquals("", gateway.call("GET", path, ""));
        assertEquals(RECEIPT, gateway.call("DELETE", path, ""));
        assertEquals("404 not-found", gateway.outcome("GET", path, ""));
        assertEquals("404 not-found", gateway.outcome("PUT", "/files/other/a", "x"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 10\r\n\r\nhalf", "Transfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\n"})
    void shouldPublishNothingIfAnUploadIsCutOff(final String rest) throws IOException
    {
        gateway.call("PUT", "/files/models/cut", "whole");
        try (Socket socket = gateway.connect("PUT /v1/files/models/cut HTTP/1.1\r\n" + AUTHORIZATION + rest))
        {
            socket.shutdownOutput();
            assertFalse(new String(socket.getInputStream().readAllBytes(), UTF_8).contains(" 200 "));
        }

        Await.until(() -> Thread.getAllStackTraces().keySet().stream()
            .noneMatch(thread -> thread.getName().equals("hearsay-gateway-upload")), "the end of the upload");
        assertEquals("whole", gateway.call("GET", "/files/models/cut", ""));
    }

    @Test
    void shouldHandARoleOverWhenTheRequestOfItsHolderEnds() throws IOException
    {
        final Events first = gateway.stream("POST", "/roles/feed", "");
        final long term = awaitHeld(first);
        try (Events second = gateway.stream("POST", "/roles/feed", ""))
        {
            assertEquals(false, second.next("state").get("held"));
            first.close();
            assertTrue(awaitHeld(second) > term);
        }
    }

    private static long awaitHeld(final Events events) throws IOException
    {
        while (true)
        {
            final Map<String, Object> state = events.next("state");
            if (state.get("held").equals(true))
            {
                assertEquals("gateway", state.get("holder"));
                return (Long)state.get("term");
            }
        }
    }

    @Test
    void shouldAddToCounters()
    {
        Await.until(() ->
        {
            final long before = node.counters("hits", Duration.ofDays(1)).get("a/b");
            gateway.call("POST", "/counters/hits/a/b?window=1d", "");
            final String expected = "{\"total\":" + (before + 5) + "}\n";
            return expected.equals(gateway.call("POST", "/counters/hits/a/b?window=24h&delta=4", "")) &&
                expected.equals(gateway.call("GET", "/counters/hits/a/b?window=1d", ""));
        }, "three requests within one window");
        assertEquals("400 invalid-request", gateway.outcome("POST", "/counters/hits/a", ""));
    }

    @Test
    void shouldListAndWatchMembers() throws IOException
    {
        assertEquals(List.of("peer", "gateway"),
            gateway.call("GET", "/members", "").lines().map(line -> TestGateway.json(line).get("name")).toList());
        try (Events events = gateway.stream("GET", "/members?watch", ""))
        {
            events.next("joined");
            events.next("joined");
            peer.updateTags(Map.of("role", "web"));
            assertEquals(Map.of("role", "web"), events.next("updated").get("tags"));
        }
    }

    private static String header(final HttpResponse<byte[]> response, final String name)
    {
        return response.headers().firstValue(name).orElse(null);
    }
}
