package io.hearsay.internal.metrics;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

import static java.net.HttpURLConnection.HTTP_BAD_REQUEST;
import static java.net.HttpURLConnection.HTTP_INTERNAL_ERROR;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * Serves one read-only HTTP request per connection, on one thread that never waits for a client. At its limits it
 * closes the oldest connections, so idle and slow clients cannot lock out a health probe. The JDK's HTTP server is
 * unsuitable, because it either rejects the newest connection or uses any number of file descriptors.
 */
final class HttpListener implements AutoCloseable
{
    static final int MAX_CONNECTIONS = 256;
    static final int MAX_HEAD_LENGTH = 16 * 1024;

    /** The limit for the responses that clients have not read yet. The latest response may exceed it. */
    private static final int MAX_UNSENT_LENGTH = 4 * 1024 * 1024;
    private static final int BACKLOG = 1_024;

    /** Is far below the connection limit, so that a request is read before later connections displace it. */
    private static final int ACCEPTS_PER_CYCLE = 16;
    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    private final ServerSocketChannel server;
    private final Selector selector;
    private final Handler handler;
    private final ErrorHandler errorHandler;
    private final Thread thread = new Thread(this::run, "hearsay-metrics");
    private final ByteBuffer input = ByteBuffer.allocate(MAX_HEAD_LENGTH);

    /** The open connections, oldest first. */
    private final Deque<Connection> connections = new ArrayDeque<>();
    private String lastFailure;
    private volatile boolean isClosed;

    @FunctionalInterface
    interface Handler
    {
        HttpResponse respond(HttpRequest request) throws IOException;
    }

    private static final class Connection
    {
        private final SocketChannel channel;
        private final StringBuilder head = new StringBuilder();

        /** Is null until the request is complete. */
        private ByteBuffer response;

        Connection(final SocketChannel channel)
        {
            this.channel = channel;
        }
    }

    private HttpListener(
        final ServerSocketChannel server, final Selector selector, final Handler handler, final ErrorHandler errors)
    {
        this.server = server;
        this.selector = selector;
        this.handler = handler;
        errorHandler = errors;
    }

    static HttpListener start(final InetSocketAddress bind, final Handler handler, final ErrorHandler errorHandler)
        throws IOException
    {
        final ServerSocketChannel server = ServerSocketChannel.open();
        Selector selector = null;
        try
        {
            selector = Selector.open();
            server.bind(bind, BACKLOG).configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            final HttpListener listener = new HttpListener(server, selector, handler, errorHandler);
            listener.thread.setDaemon(true);
            listener.thread.start();
            return listener;
        }
        catch (final IOException | RuntimeException | Error ex)
        {
            CloseHelper.quietCloseAll(server, selector);
            throw ex;
        }
    }

    int port()
    {
        return server.socket().getLocalPort();
    }

    /** Closes all connections, and waits briefly for the thread to end. This method is idempotent. */
    @Override
    public void close()
    {
        isClosed = true;
        selector.wakeup();
        try
        {
            thread.join(CLOSE_TIMEOUT_MS);
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }

    private void run()
    {
        while (!isClosed)
        {
            try
            {
                Thread.interrupted(); // An interrupted thread cannot wait in the selector.
                selector.select();
                for (final Iterator<SelectionKey> keys = selector.selectedKeys().iterator(); keys.hasNext();)
                {
                    final SelectionKey key = keys.next();
                    keys.remove();
                    if (key.attachment() == null)
                    {
                        accept();
                    }
                    else if (key.isValid())
                    {
                        serve(key, (Connection)key.attachment());
                    }
                }
            }
            catch (final Throwable ex) // The process may be out of memory or file descriptors for a while.
            {
                onFailure(ex);
            }
        }
        connections.forEach(connection -> CloseHelper.quietClose(connection.channel));
        CloseHelper.quietCloseAll(server, selector);
    }

    private void onFailure(final Throwable failure)
    {
        try
        {
            if (!connections.isEmpty())
            {
                disconnect(connections.getFirst());
            }
            if (!failure.toString().equals(lastFailure))
            {
                lastFailure = failure.toString();
                errorHandler.onError(new IllegalStateException("Cannot serve an HTTP request: " + failure, failure));
            }
        }
        catch (final Throwable ignore)
        {
            // The thread must survive, or all later requests would hang.
        }
        LockSupport.parkNanos(RETRY_INTERVAL_NS);
    }

    private void accept() throws IOException
    {
        for (int i = 0; i < ACCEPTS_PER_CYCLE; i++)
        {
            final SocketChannel channel = server.accept();
            if (channel == null)
            {
                return;
            }
            if (connections.size() == MAX_CONNECTIONS)
            {
                disconnect(connections.getFirst());
            }
            connections.addLast(new Connection(channel));
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, connections.getLast());
        }
    }

    private void serve(final SelectionKey key, final Connection connection)
    {
        boolean staysOpen = false;
        try
        {
            if (connection.response == null && read(connection))
            {
                connection.response = respond(HttpRequest.parse(connection.head.toString()));
                key.interestOps(SelectionKey.OP_WRITE);
            }
            if (connection.response != null)
            {
                connection.channel.write(connection.response);
            }
            staysOpen = connection.response == null || connection.response.hasRemaining();
        }
        catch (final IOException ignore)
        {
            // The client has disconnected, or its request is too long.
        }
        finally
        {
            if (!staysOpen)
            {
                disconnect(connection);
            }
        }
        if (staysOpen && connection.response != null)
        {
            limitUnsentLength(connection);
        }
    }

    /** Reads the available bytes, and returns true if the head of the request is complete. */
    private boolean read(final Connection connection) throws IOException
    {
        final StringBuilder head = connection.head;
        final int searchFrom = head.length() - 2;
        final int length = connection.channel.read(input.clear().limit(MAX_HEAD_LENGTH - head.length()));
        head.append(new String(input.array(), 0, input.position(), ISO_8859_1));
        final boolean isComplete = head.indexOf("\n\r\n", searchFrom) >= 0 || head.indexOf("\n\n", searchFrom) >= 0;
        if (!isComplete && (length < 0 || head.length() == MAX_HEAD_LENGTH))
        {
            throw new EOFException();
        }
        return isComplete;
    }

    private ByteBuffer respond(final HttpRequest request)
    {
        if (request == null || !request.method().equals("GET") && !request.method().equals("HEAD"))
        {
            return HttpResponse.text(HTTP_BAD_REQUEST, "Expected an HTTP/1 GET or HEAD request.\n").encode(true);
        }

        final boolean includesBody = request.method().equals("GET");
        try
        {
            return handler.respond(request).encode(includesBody);
        }
        catch (final IOException | RuntimeException ex) // It is not logged, because any client can cause it.
        {
            return HttpResponse.text(HTTP_INTERNAL_ERROR, ex + "\n").encode(includesBody);
        }
    }

    private void limitUnsentLength(final Connection exempt)
    {
        final List<Connection> others =
            connections.stream().filter(other -> other != exempt && other.response != null).toList();
        long length = others.stream().mapToLong(other -> other.response.capacity()).sum();
        for (int i = 0; length > MAX_UNSENT_LENGTH; i++)
        {
            length -= others.get(i).response.capacity();
            disconnect(others.get(i));
        }
    }

    private void disconnect(final Connection connection)
    {
        connections.remove(connection);
        connection.response = null; // The selector references the connection until its next cycle.
        CloseHelper.quietClose(connection.channel);
    }
}
