package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class MetricsCommandTest
{
    @TempDir
    Path directory;

    @RegisterExtension
    final HearsayProcesses processes = new HearsayProcesses();

    private final StringWriter err = new StringWriter();

    private String failure(final int exitCode, final String... args)
    {
        err.getBuffer().setLength(0);
        final CommandLine commandLine = HearsayCommand.commandLine();
        commandLine.setErr(new LineFeedWriter(err));
        assertEquals(exitCode, commandLine.execute(args));
        assertEquals(1, err.toString().lines().count(), err.toString());
        return err.toString();
    }

    @Test
    void shouldExitTwoForWrongArguments()
    {
        for (final String bind : List.of(
            "9100", "127.0.0.1", "127.0.0.1:http", "127.0.0.1:65536", ":9100", "1.2.3:9100"))
        {
            final String message = failure(2, "metrics", "--dir", directory.toString(), "--bind", bind);
            assertTrue(message.startsWith("hearsay: Cannot bind to \"" + bind + "\": expected host:port"), message);
        }
        assertTrue(failure(2, "metrics", "--port", "9100").contains("--port"));
    }

    @Test
    void shouldExitOneIfThePortIsTaken() throws IOException
    {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1")))
        {
            final String bind = "127.0.0.1:" + socket.getLocalPort();
            assertTrue(failure(1, "metrics", "--dir", directory.toString(), "--bind", bind)
                .startsWith("hearsay: Cannot bind to " + bind + ": the port is already in use"));
        }
    }

    @Tag("ci")
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Requires signals.")
    void shouldServeUntilTerminated() throws IOException, InterruptedException
    {
        final Path path = directory.resolve("engine");
        try (GossipEngine engine = GossipEngine.launch(TestEngines.context(path)))
        {
            final Process process = processes.fork("metrics", "--bind", "127.0.0.1:0", "--dir", path.toString());
            final String line = process.errorReader(UTF_8).readLine();
            assertTrue(line.startsWith("hearsay: Serving metrics for " + path + " at http://127.0.0.1:"), line);
            final String text = get(line.substring(line.indexOf("http:")));
            assertTrue(text.contains("\nhearsay_up 1.0\n"), text);
            assertTrue(text.contains("\nhearsay_duty_cycles_total "), text);
            assertFalse(text.contains("\nhearsay_duty_cycles_total 0.0\n"), text);
            assertTrue(engine.counter("duty-cycles") > 0);

            process.destroy();
            assertTrue(process.waitFor(20, TimeUnit.SECONDS));
            assertEquals(0, process.exitValue());
        }
    }

    private static String get(final String url) throws IOException, InterruptedException
    {
        return HttpClient.newHttpClient()
            .send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString()).body();
    }
}
