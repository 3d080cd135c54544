package io.hearsay.examples;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.crypto.keys.KeyFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs the example services from GETTING-STARTED.md in two processes each.
 */
@Timeout(120)
class ServiceTest
{
    private static final int MAX_LINES = 40;

    @TempDir
    Path directory;

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void shouldHaveTheSameLimitsInAllProcesses() throws IOException, InterruptedException
    {
        final Matcher source = Pattern.compile("(?s)```java\n(import[^`]*class RiskLimits.*?)```")
            .matcher(Documents.read("engine-io/docs/GETTING-STARTED.md"));
        assertTrue(source.find());
        assertTrue(source.group(1).lines().count() <= MAX_LINES);
        Files.writeString(directory.resolve("RiskLimits.java"), source.group(1));
        KeyFile.generate(directory.resolve("key"));

        final int[] ports = freePorts();
        final Process a = start("RiskLimits", "a", ports[0], ports[2], ports[3]);
        final Process b = start("RiskLimits", "b", ports[1], ports[3], ports[2]);
        try
        {
            Await.until(() -> request(ports[0], "peers", null).contains("b ("), "the nodes to discover each other");
            assertEquals("1000000\n", request(ports[0], "limits/EURUSD", "1000000"));
            assertEquals("1000000\n", request(ports[1], "limits/EURUSD", null));
            Await.until(() -> request(ports[1], "ready", null).equals("limits\n"), "the initial table sync");
            assertTrue(request(ports[1], "counters", null).contains("messages-by-push="));
        }
        finally
        {
            a.destroy();
            b.destroy();
        }
        assertEquals(143, a.waitFor()); // A JVM exits with status 143 after SIGTERM.
        assertEquals(143, b.waitFor());
    }

    @Test
    void shouldRunTheIntroductoryService() throws IOException, InterruptedException
    {
        final Matcher source = Pattern.compile("(?s)```java\n(import[^`]*class Pricing.*?)```")
            .matcher(Documents.read("engine-io/docs/GETTING-STARTED.md"));
        assertTrue(source.find());
        assertTrue(source.group(1).lines().count() <= 30);
        Files.writeString(directory.resolve("Pricing.java"), source.group(1));
        KeyFile.generate(directory.resolve("key"));

        final int[] ports = freePorts();
        final Process a = start("Pricing", "a", 0, ports[0], ports[1]);
        final Process b = start("Pricing", "b", 0, ports[1], ports[0]);
        try
        {
            Await.until(
                () -> Stream.of("b JOINED", "limit null -> Limit[symbol=EURUSD", "b breached Limit[symbol=EURUSD")
                    .allMatch(Documents.read(directory.resolve("a.out"))::contains),
                "the output of the first process");
        }
        finally
        {
            a.destroy();
            b.destroy();
        }
        assertEquals(143, a.waitFor());
        assertEquals(143, b.waitFor());
    }

    private static int[] freePorts() throws IOException
    {
        final int[] ports = new int[4];
        final ServerSocket[] sockets = new ServerSocket[ports.length];
        for (int i = 0; i < ports.length; i++)
        {
            sockets[i] = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            ports[i] = sockets[i].getLocalPort();
        }
        for (final ServerSocket socket : sockets)
        {
            socket.close();
        }

        return ports;
    }

    private Process start(final String main, final String name, final int http, final int port, final int other)
        throws IOException
    {
        return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-exports", "java.base/jdk.internal.misc=ALL-UNNAMED", "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC", "-Dhearsay.warmUp=false",
            "-cp", System.getProperty("java.class.path"),
            "-Dhearsay.nodeName=" + name, "-Dhearsay.directory=" + directory.resolve(name),
            "-Dhearsay.bind=127.0.0.1:" + port, "-Dhearsay.discovery=127.0.0.1:" + other,
            "-Dhearsay.keyFile=" + directory.resolve("key"),
            directory.resolve(main + ".java").toString(), Integer.toString(http))
            .redirectErrorStream(true).redirectOutput(directory.resolve(name + ".out").toFile()).start();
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
