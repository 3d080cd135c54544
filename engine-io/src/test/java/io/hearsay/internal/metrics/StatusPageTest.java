package io.hearsay.internal.metrics;

import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.errors.DistinctErrorLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Renders the status page in a headless browser. The test is skipped unless <code>chromium</code> is on the path.
 */
@Timeout(180)
class StatusPageTest
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    @TempDir
    Path directory;

    @Test
    void shouldRenderHealthyCluster() throws IOException, InterruptedException
    {
        final Path browser = Stream.of(System.getenv("PATH").split(":")).map((folder) -> Path.of(folder, "chromium"))
            .filter(Files::isExecutable).findFirst().orElse(null);
        assumeTrue(browser != null, "chromium is not on the path");

        try (GossipEngine a = launch("a");
            GossipEngine b = launch("b", a.localAddress());
            MetricsServer server = MetricsServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                a.directory(),
                SystemEpochClock.INSTANCE,
                (error) -> {}))
        {
            assertTrue(b.awaitMembers(2, TIMEOUT_NS) && a.awaitMembers(2, TIMEOUT_NS));

            final String page = render(browser, "http://127.0.0.1:" + server.port() + "/");

            assertTrue(page.contains("class=\"good\">2 of 2 members alive; no messages lost</h1>"), page);
            assertEquals(2, Pattern.compile("class=\"good\">alive</td>").matcher(page).results().count());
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

    private GossipEngine launch(final String name, final String... seeds)
    {
        return GossipEngine.launch(
            TestEngines.context(directory.resolve(name)).nodeName(name).discovery(seeds));
    }

    /** Returns the DOM after the browser has run the page for five seconds of virtual time. */
    private String render(final Path browser, final String address) throws IOException, InterruptedException
    {
        final List<String> command = new ArrayList<>(List.of(
            browser.toString(), "--headless", "--disable-gpu", "--disable-quic", "--no-first-run",
            "--disable-background-networking", "--disable-component-update", "--disable-sync",
            "--user-data-dir=" + directory.resolve("profile"), "--virtual-time-budget=5000", "--dump-dom", address));
        if ("root".equals(System.getProperty("user.name")))
        {
            command.add(1, "--no-sandbox"); // Chromium requires this flag when it runs as root.
        }
        final Path page = directory.resolve("page");
        final Process process = new ProcessBuilder(command)
            .redirectOutput(page.toFile()).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        assertEquals(0, process.waitFor());
        return Files.readString(page, StandardCharsets.UTF_8);
    }
}
