package io.hearsay.examples;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs the example services from GETTING-STARTED.md on two nodes each.
 */
@Tag("ci")
@Timeout(120)
class ServiceTest
{
    @TempDir
    Path directory;

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void shouldHaveTheSameLimitsInAllInstances() throws IOException
    {
        final String main = compile("RiskLimits", 40);
        try (GuideProgram first = new GuideProgram(directory, main, "a", null);
            GuideProgram second = new GuideProgram(directory, main, "b", first))
        {
            final int a = first.awaitHttpPort();
            final int b = second.awaitHttpPort();
            Await.until(() -> request(a, "peers", null).contains("b ("), "the nodes to discover each other");
            assertEquals("1000000\n", request(a, "limits/EURUSD", "1000000"));
            assertEquals("1000000\n", request(b, "limits/EURUSD", null));
            Await.until(() -> request(b, "ready", null).equals("limits\n"), "the initial table sync");
            assertTrue(request(b, "counters", null).contains("messages-by-push="));
        }
    }

    @Test
    void shouldRunTheIntroductoryService() throws IOException
    {
        final String main = compile("Pricing", 30);
        try (GuideProgram a = new GuideProgram(directory, main, "a", null);
            GuideProgram b = new GuideProgram(directory, main, "b", a))
        {
            Stream.of("b JOINED", "limit null -> Limit[symbol=EURUSD", "b breached Limit[symbol=EURUSD")
                .forEach(a::awaitOutput);
            b.awaitOutput("b breached");
        }
    }

    private String compile(final String name, final int maxLines) throws IOException
    {
        final Matcher source = Pattern.compile("(?s)```java\n(import[^`]*class " + name + ".*?)```")
            .matcher(Documents.read("engine-io/docs/GETTING-STARTED.md"));
        assertTrue(source.find());
        assertTrue(source.group(1).lines().count() <= maxLines);
        return GuideProgram.compile(directory, source.group(1));
    }

    /** Sends an HTTP request and returns the response body, or an empty string if the service is not listening yet. */
    private String request(final int port, final String path, final String limit)
    {
        final HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + path));
        try
        {
            return client.send(
                limit == null ? request.build() : request.PUT(HttpRequest.BodyPublishers.ofString(limit)).build(),
                HttpResponse.BodyHandlers.ofString()).body();
        }
        catch (final IOException | InterruptedException ignore)
        {
            return "";
        }
    }
}
