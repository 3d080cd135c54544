package io.hearsay.internal.metrics;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.shm.EngineFileDescriptor;
import io.hearsay.internal.shm.Mappings;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class MetricsServerTest
{
    private static final String PROTOBUF =
        "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited";

    @TempDir
    Path directory;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private MetricsServer start(final int port)
    {
        return MetricsServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            directory,
            () -> EngineFileFixture.START_MS + 100,
            errors::add);
    }

    private HttpResponse<String> get(final MetricsServer server, final String path)
        throws IOException, InterruptedException
    {
        final URI uri = URI.create("http://127.0.0.1:" + server.port() + path);
        return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void shouldServeSelfContainedPage() throws IOException, InterruptedException
    {
        try (MetricsServer server = start(0))
        {
            final HttpResponse<String> page = get(server, "/");
            assertEquals("text/html; charset=utf-8", page.headers().firstValue("Content-Type").orElse(""));
            assertTrue(page.body().contains("content=\"default-src 'none';"));
            assertFalse(page.body().matches("(?s).*(src|href)=.*"), "The page must be self-contained");
            assertEquals("No engine is running in " + directory + "\n", get(server, "/status").body());
            assertEquals(404, get(server, "/favicon.ico").statusCode());
        }
    }

    @Test
    void shouldServeFromAnEmbeddedNodeUntilItCloses() throws IOException, InterruptedException
    {
        final int port;
        try (MetricsServer unused = start(0))
        {
            port = unused.port();
        }
        final HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics")).build();

        try (Hearsay node = Hearsay.builder().bind("127.0.0.1:0").insecure(true)
            .metrics("127.0.0.1:" + port).build())
        {
            node.start();
            assertEquals(200, client.send(request, HttpResponse.BodyHandlers.ofString()).statusCode());
        }

        assertThrows(IOException.class, () -> client.send(request, HttpResponse.BodyHandlers.ofString()));
    }

    @Test
    void shouldRejectForeignHostNameOnLoopbackAddress() throws IOException
    {
        try (MetricsServer server = start(0))
        {
            for (final String host : List.of("localhost:9100", "[::1]", "rebound.example.org", "127.0.0.1.example.org"))
            {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port()))
                {
                    socket.getOutputStream()
                        .write(("GET /status HTTP/1.1\r\nHost: " + host + "\r\n\r\n").getBytes(UTF_8));
                    assertEquals(
                        host.endsWith(".org") ? "HTTP/1.1 403" : "HTTP/1.1 200",
                        new String(socket.getInputStream().readNBytes(12), UTF_8));
                }
            }
        }
    }

    @Tag("ci")
    @Test
    void shouldServeHealthProbes() throws IOException, InterruptedException
    {
        try (MetricsServer server = MetricsServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            directory.resolve("a"),
            SystemEpochClock.INSTANCE,
            errors::add))
        {
            assertEquals(503, get(server, "/live").statusCode());
            try (GossipEngine a = GossipEngine.launch(TestEngines.context(directory.resolve("a"))))
            {
                assertEquals(200, get(server, "/live").statusCode());
                assertTrue(a.awaitMembers(1, 30, TimeUnit.SECONDS));
                Await.until(() -> isReady(server), "the readiness of a node without peers");
            }
            try (GossipEngine a =
                GossipEngine.launch(TestEngines.context(directory.resolve("a")).discovery("127.0.0.1:1")))
            {
                assertTrue(a.awaitMembers(1, 30, TimeUnit.SECONDS));
                assertEquals(503, get(server, "/ready").statusCode(), "A node without the tables is not ready");
            }
            assertEquals(503, get(server, "/live").statusCode());
        }
    }

    private boolean isReady(final MetricsServer server)
    {
        try
        {
            return get(server, "/ready").statusCode() == 200;
        }
        catch (final IOException | InterruptedException ex)
        {
            throw new AssertionError(ex);
        }
    }

    private static HttpRequest request(final MetricsServer server, final String query)
    {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/metrics" + query)).build();
    }

    private String scrape(final MetricsServer server) throws IOException, InterruptedException
    {
        final HttpResponse<String> response = client.send(request(server, ""), HttpResponse.BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), response.body());
        assertTrue(response.headers().firstValue("Content-Type").orElse("").startsWith("text/plain"));
        return response.body();
    }

    @AfterEach
    void assertNothingLeft() throws IOException
    {
        Mappings.assertNoMapping(directory);
        Await.until(
            () -> Thread.getAllStackTraces().keySet().stream().map(Thread::getName)
                .noneMatch(name -> name.startsWith("hearsay")),
            "the server's threads to end");
    }

    @Test
    void shouldFollowEngineRestarts() throws IOException, InterruptedException
    {
        try (MetricsServer server = start(0))
        {
            assertEquals(
                List.of("hearsay_up 0.0"), scrape(server).lines().filter(line -> !line.startsWith("#")).toList());

            try (EngineFileFixture engine = new EngineFileFixture(directory, 1))
            {
                engine.counters.add(CounterDescriptor.PACKETS_SENT, 5);
                final String running = scrape(server);
                assertTrue(running.contains("node=\"0000000000000001\""), running);
                assertTrue(running.contains("\nhearsay_up 1.0\n"), running);
                assertTrue(running.contains("\nhearsay_packets_sent_total 5.0\n"), running);

                engine.counters.increment(CounterDescriptor.PACKETS_SENT);
                assertTrue(scrape(server).contains("\nhearsay_packets_sent_total 6.0\n"));
                engine.file.activityMs(EngineFileFixture.START_MS - 60_000);
            }

            final String dead = scrape(server);
            assertTrue(dead.contains("\nhearsay_up 0.0\n"), dead);
            assertTrue(dead.contains("\nhearsay_packets_sent_total 6.0\n"), dead);
            Mappings.assertNoMapping(directory);

            try (EngineFileFixture engine = new EngineFileFixture(directory, 2))
            {
                engine.counters.set(CounterDescriptor.PEERS_LIVE, 3);
                final String next = scrape(server);
                assertTrue(next.contains("node=\"0000000000000002\""), next);
                assertTrue(next.contains("\nhearsay_packets_sent_total 0.0\n"), next);
                assertTrue(next.contains("\nhearsay_peers_live 3.0\n"), next);
            }
            Files.delete(directory.resolve(EngineFileDescriptor.FILE_NAME));
            assertFalse(scrape(server).contains("hearsay_packets_sent_total"));
        }
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldReportEachReadFailureOnce() throws IOException, InterruptedException
    {
        final Path file = directory.resolve(EngineFileDescriptor.FILE_NAME);
        try (MetricsServer server = start(0))
        {
            Files.write(file, new byte[10]);
            assertTrue(scrape(server).contains("\nhearsay_up 0.0\n"));
            assertTrue(scrape(server).contains("\nhearsay_up 0.0\n"));
            assertEquals(1, errors.size(), errors.toString());
            assertTrue(errors.get(0).getMessage().contains("its length is 10 bytes"), errors.toString());

            Files.write(file, new byte[100_000]);
            scrape(server);
            scrape(server);
            assertEquals(2, errors.size(), errors.toString());

            Files.delete(file);
            scrape(server);
            Files.write(file, new byte[100_000]);
            scrape(server);
            assertEquals(3, errors.size(), "A failure of a new file is reported again");
        }
    }

    @Test
    void shouldServeConcurrentScrapes() throws IOException, InterruptedException
    {
        try (EngineFileFixture engine = new EngineFileFixture(directory, 1); MetricsServer server = start(0))
        {
            engine.counters.add(CounterDescriptor.PACKETS_SENT, 5);
            final List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
            for (int i = 0; i < 50; i++)
            {
                responses.add(client.sendAsync(request(server, ""), HttpResponse.BodyHandlers.ofString()));
            }

            final String first = scrape(server);
            assertTrue(first.contains("\nhearsay_packets_sent_total 5.0\n"), first);
            responses.forEach(response -> assertEquals(first, response.join().body()));
        }
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldServeProbesAndScrapesDespiteIdleAndSlowConnections() throws IOException, InterruptedException
    {
        final List<Socket> others = new ArrayList<>();
        try (EngineFileFixture engine = new EngineFileFixture(directory, 1); MetricsServer server = start(0))
        {
            for (int i = 0; i < 3 * HttpListener.MAX_CONNECTIONS; i++)
            {
                others.add(new Socket(InetAddress.getLoopbackAddress(), server.port()));
                others.get(i).getOutputStream().write((i % 2 == 0 ? "" : "GET /metr").getBytes(UTF_8));
            }
            engine.counters.set(CounterDescriptor.PEERS_LIVE, 3);

            assertEquals(200, get(server, "/live").statusCode());
            assertTrue(scrape(server).contains("\nhearsay_peers_live 3.0\n"));
            assertEquals(-1, others.get(0).getInputStream().read(), "The oldest connection is closed");
        }
        finally
        {
            CloseHelper.closeAll(others);
        }
    }

    @Test
    void shouldCompressMetricsOnRequest() throws IOException, InterruptedException
    {
        try (MetricsServer server = start(0))
        {
            final HttpResponse<InputStream> response = client.send(
                HttpRequest.newBuilder(request(server, "").uri()).header("Accept-Encoding", "gzip").build(),
                HttpResponse.BodyHandlers.ofInputStream());

            assertEquals("gzip", response.headers().firstValue("Content-Encoding").orElse(""));
            assertEquals(scrape(server), new String(new GZIPInputStream(response.body()).readAllBytes(), UTF_8));
        }
    }

    @Test
    void shouldHonorNameFilterAndAcceptHeader() throws IOException, InterruptedException
    {
        try (EngineFileFixture engine = new EngineFileFixture(directory, 1); MetricsServer server = start(0))
        {
            engine.counters.set(CounterDescriptor.PEERS_LIVE, 3);
            final String some = client.send(
                request(server, "?name%5B%5D=hearsay_peers_live"), HttpResponse.BodyHandlers.ofString()).body();
            assertTrue(some.contains("\nhearsay_peers_live 3.0\n"), some);
            assertFalse(some.contains("hearsay_packets_sent"), some);

            final HttpRequest request = HttpRequest.newBuilder(request(server, "").uri())
                .header("Accept", PROTOBUF + ",text/plain;version=0.0.4;q=0.5").build();
            final HttpResponse<String> text = client.send(request, HttpResponse.BodyHandlers.ofString());
            assertEquals(200, text.statusCode());
            assertTrue(text.body().contains("\nhearsay_peers_live 3.0\n"), "The server falls back to the text format");
            assertTrue(text.headers().firstValue("Content-Type").orElse("").startsWith("text/plain"));
        }
    }

    @Test
    void shouldFailWhenPortIsInUse()
    {
        try (MetricsServer server = start(0))
        {
            final UncheckedIOException ex =
                assertThrows(UncheckedIOException.class, () -> start(server.port()).close());
            assertEquals(
                "Cannot bind to 127.0.0.1:" + server.port() + ": the port is already in use. " +
                    "Choose another port, or 0 for any free port.",
                ex.getMessage());
        }
    }
}
