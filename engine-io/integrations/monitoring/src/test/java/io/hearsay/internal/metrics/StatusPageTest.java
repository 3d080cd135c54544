package io.hearsay.internal.metrics;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import com.sun.net.httpserver.HttpServer;
import io.hearsay.ClearCause;
import io.hearsay.FileInfo;
import io.hearsay.FileStore;
import io.hearsay.Hearsay;
import io.hearsay.Role;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTableDescriptor;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Chromium;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.launch.OwnerView;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.errors.DistinctErrorLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.ThrowingSupplier;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Renders the status page in a headless browser. The test is skipped unless <code>chromium</code> is on the path.
 */
@Tag("ci")
@Timeout(180)
class StatusPageTest
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final String HOSTILE = "<img/src=x>" + "W".repeat(180);

    @TempDir
    Path directory;

    @Test
    void shouldRenderHealthyCluster() throws IOException, InterruptedException
    {
        final Chromium browser = Chromium.find();
        try (GossipEngine a = launch("a");
            GossipEngine b = launch("b", a.localAddress());
            MetricsServer server = MetricsServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                a.directory(),
                SystemEpochClock.INSTANCE,
                (error) -> {}))
        {
            assertTrue(b.awaitMembers(2, TIMEOUT_NS, TimeUnit.NANOSECONDS) &&
                a.awaitMembers(2, TIMEOUT_NS, TimeUnit.NANOSECONDS));
            Await.until(() -> a.counter("synced") == 1, "the initial sync");

            final String page = render(browser, "http://127.0.0.1:" + server.port() + "/");

            assertTrue(page.contains("class=\"good\">2 of 2 members alive; no messages lost</h1>"), page);
            assertEquals(2, Pattern.compile("class=\"state good\"[^>]*>ready</td>").matcher(page).results().count());
        }
    }

    @Test
    void shouldShowHoldersOfFilesAndRoles() throws Exception
    {
        try (Hearsay node = TestEngines.builder(directory.resolve("a")).nodeName("a").build().start();
            MetricsServer server = MetricsServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), GossipEngine.of(node).directory(),
                SystemEpochClock.INSTANCE, (error) -> {}))
        {
            final Role role = node.role("<i>feed");
            final FileStore store = node.files("models", directory.resolve("files"));
            store.put("<b>ranking", new ByteArrayInputStream(new byte[5])).get();
            final FileInfo file = store.list().getFirst();
            final StatusPage status = new StatusPage(GossipEngine.of(node).directory(), SystemEpochClock.INSTANCE);
            Await.until(() -> role.isHeld() && status.inventory().contains("role\t<i>feed\ta\t"), "the role");
            assertTrue(status.inventory().contains("file\tmodels\t<b>ranking\t" + file.version() + "\t" +
                file.writtenAt().toEpochMilli() + "\t5\ta\t\t\n"), status::inventory);

            final String page = render(Chromium.find(), "http://127.0.0.1:" + server.port() + "/");

            for (final String cell : List.of(
                "name\">&lt;b&gt;ranking", "on\">a", "role\">&lt;i&gt;feed", "holder\">a"))
            {
                assertTrue(page.contains("data-label=\"" + cell + "</td>"), page);
            }
        }
    }

    /** The page takes the first two lines as its headings, and the remaining lines as errors. */
    @Test
    void shouldStartStatusOfDeadEngineWithTwoHeadings() throws IOException
    {
        try (EngineFileFixture engine = new EngineFileFixture(directory, 1))
        {
            new DistinctErrorLog(engine.file.errorLog(), () -> 1).record(new IllegalStateException("injected"));

            engine.file.ownerConditions().write(List.of(new Condition("ENGINE_STUCK", true, 0, 0, 2, "Stuck.")));
            final String text = new StatusPage(directory, () -> Long.MAX_VALUE / 2).status().text();

            assertTrue(
                text.matches("pid \\d+ died .*; Stuck. \\[ENGINE_STUCK]\nnode .*\n.*injected.*\n"), text);
        }
    }

    @Test
    void shouldShowHostileNamesWithoutClippingAtBothWidths() throws Exception
    {
        final Chromium browser = Chromium.find();
        try (EngineFileFixture engine = new EngineFileFixture(directory, 1, 16))
        {
            engine.member(0, 1, MemberEntry.STATE_ALIVE, entry("a", "west").with(MemberEntry.UNREACHABLE, HOSTILE));
            engine.member(1, 2, MemberEntry.STATE_ALIVE, entry("slow", "east"));
            engine.member(2, 3, MemberEntry.STATE_ALIVE, entry("fast", "west"));
            engine.member(3, 4, MemberEntry.STATE_FAILED, entry(HOSTILE, HOSTILE));
            engine.row(CounterScope.CLIENT, 0, 1, "p".repeat(60), Map.of());
            engine.counters.set(CounterDescriptor.TABLE_CAPACITY, 32 << 20);
            engine.counters.set(CounterDescriptor.TABLE_USED, 3 << 20);
            engine.file.engineConditions().write(List.of(new Condition("MINORITY", false, 0, 0, 1, HOSTILE)));
            engine.file.ownerConditions().write(List.of(new Condition("ENGINE_STUCK", true, 0, 0, 2, "Stuck.")));
            engine.topic(0, 7, HOSTILE, 1, 1);
            IntStream.range(1, 12).forEach(slot -> engine.topic(slot, 100 + slot, "t" + slot, 100 - slot, 1));
            engine.table(1, HOSTILE, 2_000, 3 << 20, 1);
            new DistinctErrorLog(engine.file.errorLog(), () -> 1).record(new IllegalStateException(HOSTILE));

            final String report = measure(browser, engine);

            for (final String line : List.of(
                "clipped: none",
                "injected: 0",
                "headline: 1 problem; 1 notice; 3 of 4 members alive; " +
                HOSTILE.substring(0, CounterTableDescriptor.MAX_LABEL_LENGTH) + " never seen; " +
                "no messages lost; 1 record in 'hearsay errors'; the node's state is DEGRADED",
                "conditions: problem|Stuck.|ENGINE_STUCK|notice|" + HOSTILE + "|MINORITY",
                "readiness: 1 failed|1 degraded|2 ready",
                "zones: " + HOSTILE + ": 0 of 1 ready|east: 1 of 1 ready|west: 1 of 2 ready",
                "members: " + HOSTILE + "|a (this node)|slow|fast",
                "lag: ||1.2K|5",
                "waited: ||100%|",
                "topics: " + HOSTILE + "|t1|t2|t3|t4|t5|t6|t7|t8|t9|All other topics",
                "caches: " + HOSTILE + "|0|never|75%|14|6",
                "tables: " + HOSTILE + "|2K|3 MiB|0",
                "capacity: Tables: 3 MiB of 32 MiB",
                "time axis: \u221260 s|\u221230 s|now",
                "latency axes: 0%|1%|2%|100 \u00b5s|10 ms|1 s"))
            {
                assertTrue(report.contains("390 " + line + "\n"), () -> line + "\n" + report);
                assertTrue(report.contains("1280 " + line + "\n"), () -> line + "\n" + report);
            }
        }
    }

    @Test
    void shouldReplaceTerminalEscapesInStatus() throws IOException
    {
        try (EngineFileFixture engine = new EngineFileFixture(directory, 1))
        {
            new DistinctErrorLog(engine.file.errorLog(), () -> EngineFileFixture.START_MS)
                .record(new IllegalStateException("Member \u001b[2Jb has failed."));

            final String text = new StatusPage(directory, () -> EngineFileFixture.START_MS).status().text();
            assertTrue(text.contains("Member ?[2Jb has failed."), text);
        }
    }

    private static MemberEntry entry(final String name, final String zone)
    {
        return MemberEntry.UNKNOWN.with(MemberEntry.NAME, name).with(MemberEntry.ZONE, zone)
            .with(MemberEntry.STATE, "running")
            .with(MemberEntry.ADDRESS, "[2001:db8:1111:2222:3333:4444:5555:6666]:23403");
    }

    /** Serves the page of a busy engine inside <code>frames.html</code>, and returns the report of that file. */
    private String measure(final Chromium browser, final EngineFileFixture engine) throws Exception
    {
        final OwnerView.CacheCounts cache =
            new OwnerView.CacheCounts(HOSTILE, 3, 1, 7, Map.of(ClearCause.GAP, 1L, ClearCause.INVALIDATION, 2L));
        final StatusPage page = new StatusPage(
            directory, () -> EngineFileFixture.START_MS,
            new OwnerView(List::of, () -> List.of(cache, cache)));
        final AtomicLong scrapeCount = new AtomicLong();
        final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        serve(server, "/", StatusPage::html);
        serve(server, "/status", () -> page.status().text());
        serve(server, "/inventory", () ->
        {
            engine.topic(0, 7, HOSTILE, 1, 1);
            return page.inventory();
        });
        serve(server, "/metrics", () ->
        {
            final long limitingNs = TimeUnit.MINUTES.toNanos(scrapeCount.incrementAndGet());
            engine.row(CounterScope.PEER, 0, 2, "slow", Map.of(
                CounterDescriptor.PEER_LAG, 1_200L, CounterDescriptor.PEER_LIMITING_TIME, limitingNs));
            engine.row(CounterScope.PEER, 1, 3, "fast", Map.of(CounterDescriptor.PEER_LAG, 5L));
            engine.counters.add(CounterDescriptor.BYTES_SENT, 300_000_000);
            return page.metrics();
        });
        serve(server, "/frames", () -> Files.readString(Path.of(getClass().getResource("frames.html").toURI())));
        server.start();
        try
        {
            return render(browser, "http://127.0.0.1:" + server.getAddress().getPort() + "/frames")
                .replace("&lt;", "<").replace("&gt;", ">");
        }
        finally
        {
            server.stop(0);
        }
    }

    private static void serve(final HttpServer server, final String path, final ThrowingSupplier<String> text)
    {
        server.createContext(path, exchange ->
        {
            try (exchange)
            {
                final byte[] body = assertDoesNotThrow(text).getBytes(StandardCharsets.UTF_8);
                exchange.getResponseHeaders().set("Content-Type", "text/html; charset=utf-8");
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
    }

    private GossipEngine launch(final String name, final String... seeds)
    {
        return GossipEngine.launch(
            TestEngines.context(directory.resolve(name)).nodeName(name).discovery(seeds));
    }

    /** Returns the DOM after the browser has run the page for five seconds of virtual time. */
    private String render(final Chromium browser, final String address) throws IOException, InterruptedException
    {
        final Path page = directory.resolve("page");
        final Process process = browser
            .command(directory.resolve("profile"), "--virtual-time-budget=5000", "--dump-dom", address)
            .redirectOutput(page.toFile()).start();
        assertEquals(0, process.waitFor());
        return Files.readString(page, StandardCharsets.UTF_8);
    }
}
