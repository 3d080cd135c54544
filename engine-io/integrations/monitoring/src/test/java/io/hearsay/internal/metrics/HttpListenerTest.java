package io.hearsay.internal.metrics;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class HttpListenerTest
{
    /** Is longer than the socket buffers, and than the limit for unread responses. */
    private static final int LARGE_LENGTH = 16 * 1024 * 1024;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private HttpListener listener;

    @BeforeEach
    void start() throws IOException
    {
        listener = HttpListener.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            request -> switch (request.path())
            {
                case "/large" -> new HttpResponse(200, Map.of(), new byte[LARGE_LENGTH]);
                case "/exception" -> throw new IllegalArgumentException("injected");
                case "/error" -> throw new OutOfMemoryError("injected");
                default -> HttpResponse.text(200, request.query() + " " + request.headers().get("name"));
            },
            errors::add);
    }

    @AfterEach
    void close()
    {
        listener.close();
    }

    private Socket send(final String text) throws IOException
    {
        final Socket socket = new Socket(InetAddress.getLoopbackAddress(), listener.port());
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        return socket;
    }

    private String exchange(final String text) throws IOException
    {
        try (Socket socket = send(text))
        {
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    @Test
    void shouldServeARequestThatArrivesByteByByte() throws IOException
    {
        try (Socket slow = send(""))
        {
            slow.setTcpNoDelay(true);
            for (final byte next : "GET /?q HTTP/1.1\r\nName: a\r\nNAME:b \r\n\r\n".getBytes(ISO_8859_1))
            {
                assertTrue(exchange("HEAD / HTTP/1.0\n\n").endsWith("Length: 9\r\nConnection: close\r\n\r\n"));
                slow.getOutputStream().write(next);
            }

            assertTrue(new String(slow.getInputStream().readAllBytes(), ISO_8859_1).endsWith("\r\n\r\nq a,b"));
        }
    }

    @Test
    void shouldDisconnectTheOldestClientThatDoesNotRead() throws IOException
    {
        try (Socket first = send("GET /large HTTP/1.1\r\n\r\n"))
        {
            assertEquals('H', first.getInputStream().read());
            try (Socket second = send("GET /large HTTP/1.1\r\n\r\n"))
            {
                assertEquals('H', second.getInputStream().read());

                assertTrue(exchange("GET / HTTP/1.1\r\n\r\n").startsWith("HTTP/1.1 200 OK\r\n"));
                assertTrue(first.getInputStream().transferTo(OutputStream.nullOutputStream()) < LARGE_LENGTH);
                assertTrue(second.getInputStream().transferTo(OutputStream.nullOutputStream()) > LARGE_LENGTH);
            }
        }
    }

    @Test
    void shouldSurviveInvalidRequestsAndFailures() throws IOException
    {
        for (final String invalid : List.of("", "GET", "POST / HTTP/1.1", "GET / HTTP/2", "GET / HTTP/1.1\r\nname"))
        {
            assertTrue(exchange(invalid + "\r\n\r\n").startsWith("HTTP/1.1 400 "), invalid);
        }
        try (Socket endless = send("x".repeat(HttpListener.MAX_HEAD_LENGTH)))
        {
            assertEquals(-1, endless.getInputStream().read());
        }
        assertTrue(exchange("GET /exception HTTP/1.1\r\n\r\n").startsWith("HTTP/1.1 500 "));
        assertEquals("", exchange("GET /error HTTP/1.1\r\n\r\n"));

        assertTrue(exchange("GET / HTTP/1.1\r\n\r\n").startsWith("HTTP/1.1 200 "));
        assertEquals(1, errors.size(), errors::toString);
    }

    @Test
    void shouldParseOrRejectMutatedRequests()
    {
        final Random random = new Random(1);
        for (int i = 0; i < 10_000; i++)
        {
            final StringBuilder head = new StringBuilder("GET /a?b HTTP/1.1\r\nHost: c\r\nAccept: d\r\n\r\n");
            for (int count = random.nextInt(4); count >= 0; count--)
            {
                final int at = random.nextInt(head.length() + 1);
                final char next =
                    random.nextBoolean() ? " :?\r\n".charAt(random.nextInt(5)) : (char)random.nextInt(256);
                head.replace(at, at + random.nextInt(8), String.valueOf(next));
            }

            final HttpRequest request = HttpRequest.parse(head.toString());
            assertTrue(request == null || request.path().startsWith("/"), head::toString);
        }
    }
}
