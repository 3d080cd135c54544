package io.hearsay.internal.cli;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.fasterxml.jackson.jr.ob.JSON;
import io.hearsay.Health;
import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.metrics.MetricsServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.hearsay.internal.cli.HearsayProcesses.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Compares the conditions that the API, the HTTP paths and the commands show for one node. */
@Tag("ci")
@Timeout(120)
class ViewsOfHealthTest
{
    private static final Pattern PARAGRAPH = Pattern.compile("(?m)^(problem|notice) for [^:]+: (.*)$");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Semaphore gate = new Semaphore(0);

    @TempDir
    Path directory;

    @Test
    void shouldShowTheSameRowsInEveryView() throws Exception
    {
        final Path a = directory.resolve("a");
        try (Hearsay node = TestEngines.builder(a).errorHandler(error -> {}).build().start();
            Hearsay other = TestEngines.builder(directory.resolve("b")).discovery(GossipEngine.of(node).localAddress())
                .option("hearsay.tableLength", "1m").errorHandler(error -> {}).build().start();
            MetricsServer server = MetricsServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), a, Host.REAL, error -> {}))
        {
            try
            {
                assertTrue(other.awaitMembers(2, Duration.ofSeconds(30)));
                blockListenerAndHandler(node);
                Await.until(
                    () -> !node.health().isHealthy() && Stream.of("quote", "orders", "OPTIONS_DIFFER")
                    .allMatch(rows(node.health()).toString()::contains),
                    "a problem and a notice of the node, and a notice of its engine");

                // A condition can start or end between two readings, but the views must agree while none does.
                List<String> rows;
                List<List<String>> views;
                do
                {
                    rows = rows(node.health());
                    views = readViews(server, a.toString(), rows);
                }
                while (!rows.equals(rows(node.health())));

                for (int i = 0; i < views.size(); i++)
                {
                    assertEquals(rows, views.get(i), "view " + i);
                }
                Await.until(
                    () -> call(0, "members", "--dir", directory.resolve("b").toString()).contains(" degraded "),
                    "the other member to show the node as degraded");
            }
            finally
            {
                gate.release(2);
            }
        }
    }

    private void blockListenerAndHandler(final Hearsay node) throws Exception
    {
        node.topic("orders").subscribe(message -> gate.acquireUninterruptibly());
        node.endpoint("quote").serveSync(request ->
        {
            gate.acquireUninterruptibly();
            return "";
        });
        assertTrue(node.awaitInitialSync(Duration.ofSeconds(30)));
        node.topic("orders").publish("x");
        node.endpoint("quote").request(node.self(), "x", Duration.ofSeconds(100));
    }

    private List<List<String>> readViews(final MetricsServer server, final String engine, final List<String> expected)
        throws IOException, InterruptedException
    {
        final List<List<String>> views = new ArrayList<>();
        views.add(rowsOfLine(get(server, "/status", HttpURLConnection.HTTP_OK), expected));
        views.add(rowsOfLine(get(server, "/ready", HttpURLConnection.HTTP_UNAVAILABLE), expected));
        views.add(get(server, "/inventory", HttpURLConnection.HTTP_OK).lines().map(line -> line.split("\t"))
            .filter(fields -> fields[0].equals("condition")).map(fields -> row(fields[1], fields[4], fields[2]))
            .toList());
        for (final String command : List.of("stat", "members", "peers"))
        {
            views.add(PARAGRAPH.matcher(call(0, command, "--dir", engine).replace("\n  ", " ")).results()
                .map(match -> match.group(1) + " " + match.group(2)).toList());
        }

        final List<String> json = new ArrayList<>();
        for (final String line : call(0, "stat", "--json", "--dir", engine).lines().toList())
        {
            final Map<String, Object> fields = JSON.std.mapFrom(line);
            if (fields.containsKey("condition"))
            {
                json.add(row(fields.get("level"), fields.get("text"), fields.get("condition")));
            }
        }
        views.add(json);
        return views;
    }

    /** Splits the first line of a text, which has no levels, so each row gets the expected level. */
    private static List<String> rowsOfLine(final String text, final List<String> expected)
    {
        final String[] parts = text.lines().findFirst().orElseThrow().split("(?<=[A-Z]]); ");
        final List<String> rows = new ArrayList<>();
        for (int i = 0; i < parts.length - 1; i++)
        {
            rows.add((i < expected.size() ? expected.get(i).split(" ")[0] : "extra") + " " + parts[i]);
        }
        return rows;
    }

    private static List<String> rows(final Health health)
    {
        return Stream.concat(
            health.problems().stream().map(text -> "problem " + text),
            health.notices().stream().map(text -> "notice " + text)).toList();
    }

    private static String row(final Object level, final Object text, final Object code)
    {
        return level + " " + text + " [" + code + "]";
    }

    private String get(final MetricsServer server, final String path, final int statusCode)
        throws IOException, InterruptedException
    {
        final HttpResponse<String> response = http.send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path)).build(),
            HttpResponse.BodyHandlers.ofString());
        assertEquals(statusCode, response.statusCode(), path);
        return response.body();
    }
}
