package io.hearsay.internal.cli.gateway;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

import com.fasterxml.jackson.jr.ob.JSON;
import io.hearsay.FileStore;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.TestCa;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** A gateway on a free port of the loopback interface, and clients for it. Closing it fails after an internal error. */
final class TestGateway implements AutoCloseable
{
    static final String TOKEN = "write-0123456789abcdef";
    static final String READ_TOKEN = "read-0123456789abcdef";
    static final String AUTHORIZATION = "Authorization: Bearer " + TOKEN + "\r\n";
    static final String ORIGIN = "https://app.example.com";

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Gateway gateway;
    private final URI url;

    TestGateway(final Gateway.Options options, final Hearsay node, final Map<String, FileStore> stores)
        throws IOException
    {
        gateway = new Gateway(options, errors::add);
        url = URI.create(gateway.start(node, stores));
    }

    TestGateway(final Path directory, final Hearsay node) throws IOException
    {
        this(options(directory, null, Gateway.MAX_CONNECTIONS, 256 << 20), node, Map.of());
    }

    static Gateway.Options options(
        final Path directory, final Path tlsDirectory, final int maxConnections, final long heapLength)
    {
        TestCa.write(directory.resolve("token"), TOKEN + "\n");
        TestCa.write(directory.resolve("read-token"), READ_TOKEN + "\n");
        return new Gateway.Options(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), directory.resolve("token"),
            directory.resolve("read-token"), tlsDirectory, Set.of(ORIGIN), maxConnections, heapLength);
    }

    /** Returns a builder for a node whose initial sync is short. */
    static HearsayBuilder builder(final Path directory, final String name)
    {
        return TestEngines.builder(directory.resolve(name)).nodeName(name).errorHandler(_ -> {})
            .option("hearsay.warmUp", "false").option("hearsay.probeInterval", "100ms");
    }

    int port()
    {
        return url.getPort();
    }

    List<Throwable> errors()
    {
        return errors;
    }

    /** Sends a request with the write token, unless the headers replace it. The path follows <code>/v1</code>. */
    HttpResponse<byte[]> send(final String method, final String path, final byte[] body, final String... headers)
    {
        return client.sendAsync(request(method, path, body, headers), HttpResponse.BodyHandlers.ofByteArray()).join();
    }

    /** Returns the body of a request that must succeed. */
    String call(final String method, final String path, final String body)
    {
        final HttpResponse<byte[]> response = send(method, path, body.getBytes(UTF_8));
        assertEquals(200, response.statusCode(), () -> new String(response.body(), UTF_8));
        return new String(response.body(), UTF_8);
    }

    /** Returns the status and the short type of a problem, such as "404 not-found", or only the status of a success. */
    String outcome(final String method, final String path, final String body, final String... headers)
    {
        final HttpResponse<byte[]> response = send(method, path, body.getBytes(UTF_8), headers);
        if (response.statusCode() < 400)
        {
            return String.valueOf(response.statusCode());
        }

        final Map<String, Object> problem = json(new String(response.body(), UTF_8));
        assertEquals("application/problem+json", response.headers().firstValue("content-type").orElseThrow());
        assertEquals(response.statusCode(), problem.get("status"));
        return response.statusCode() + " " + problem.get("type").toString().replace("urn:hearsay:", "");
    }

    static Map<String, Object> json(final String text)
    {
        try
        {
            return JSON.std.mapFrom(text);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    Events stream(final String method, final String path, final String body, final String... headers)
    {
        final HttpResponse<InputStream> response = client.sendAsync(
            request(method, path, body.getBytes(UTF_8), headers), HttpResponse.BodyHandlers.ofInputStream()).join();
        assertEquals("text/event-stream", response.headers().firstValue("content-type").orElseThrow());
        return new Events(response.body());
    }

    private HttpRequest request(final String method, final String path, final byte[] body, final String... headers)
    {
        final HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + "/v1" + path))
            .method(method, HttpRequest.BodyPublishers.ofByteArray(body)).header("Authorization", "Bearer " + TOKEN);
        for (int i = 0; i < headers.length; i += 2)
        {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return request.build();
    }

    /** Opens a socket with a small receive buffer, and sends one byte for each character. */
    Socket connect(final String request) throws IOException
    {
        final Socket socket = new Socket();
        socket.setReceiveBufferSize(16_384);
        socket.setSoTimeout(30_000);
        socket.connect(new InetSocketAddress(url.getHost(), url.getPort()));
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        return socket;
    }

    /** Returns everything that the gateway sends until it closes the connection. */
    String raw(final String request) throws IOException
    {
        try (Socket socket = connect(request))
        {
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    /** Opens a stream that reads nothing ahead. HTTP/1.0 has no chunks, so its events can be parsed directly. */
    Events slowStream(final String path) throws IOException
    {
        return new Events(connect("GET /v1" + path + " HTTP/1.0\r\n" + AUTHORIZATION + "\r\n").getInputStream());
    }

    void stop()
    {
        gateway.close();
    }

    @Override
    public void close()
    {
        client.shutdownNow();
        gateway.close();
        assertEquals(List.of(), errors);
    }

    /** Reads server-sent events. */
    static final class Events implements AutoCloseable
    {
        private final InputStream input;
        private final BufferedReader lines;

        Events(final InputStream input)
        {
            this.input = input;
            lines = new BufferedReader(new InputStreamReader(input, UTF_8));
        }

        /** Returns the name and the data of the next event, separated by a space, or null at the end. */
        String next() throws IOException
        {
            for (String line = lines.readLine(); line != null; line = lines.readLine())
            {
                if (line.startsWith("event: "))
                {
                    return line.substring("event: ".length()) + lines.readLine().substring("data:".length());
                }
            }
            return null;
        }

        /** Returns the fields of the next event, which must have the given name. */
        Map<String, Object> next(final String name) throws IOException
        {
            final String[] event = next().split(" ", 2);
            assertEquals(name, event[0], event[1]);
            return json(event[1]);
        }

        @Override
        public void close() throws IOException
        {
            input.close();
        }
    }
}
