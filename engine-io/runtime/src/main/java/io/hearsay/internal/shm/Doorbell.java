package io.hearsay.internal.shm;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.hearsay.internal.host.ChannelSelector;
import io.hearsay.internal.platform.PlatformFiles;
import org.agrona.CloseHelper;

/**
 * Carries the wake-ups between an engine and its clients. The flags in shared memory decide whether one is needed.
 * <p>
 * A client in the engine's process calls this object directly. Any other client connects
 * to a Unix domain socket in that directory and sends its ID as 8 big-endian bytes. After that, any byte in either
 * direction is a wake-up. A client that can do neither polls, and so does its engine.
 * <p>
 * The operating system closes the socket of a process that dies, so a disconnection means that the other side has
 * ended.
 */
public final class Doorbell implements AutoCloseable
{
    private static final int BUFFER_LENGTH = 64;

    private final Path directory;
    private final Runnable engineWaker;
    private final List<SocketClient> sockets = new ArrayList<>();

    /** Is replaced on every change, so that the engine's thread can read it without a lock. */
    private volatile Listener[] listeners = new Listener[0];
    /** The IDs of the clients that have disconnected. */
    private final Queue<Long> disconnected = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosed;
    private ServerSocketChannel server;
    private ByteBuffer buffer;

    private record Listener(long clientId, Runnable waker)
    {
    }

    /** The connection of a client in another process. Only the engine's thread uses it. */
    private final class SocketClient implements Runnable
    {
        private final SocketChannel channel;
        private final ByteBuffer id = ByteBuffer.allocate(Long.BYTES);

        SocketClient(final SocketChannel channel)
        {
            this.channel = channel;
        }

        /** Wakes the client. If the socket's buffer is full, the client already has wake-ups to read. */
        @Override
        public void run()
        {
            try
            {
                channel.write(buffer.clear().limit(1));
            }
            catch (final IOException ignore)
            {
                close(); // The client's process has ended.
            }
        }

        void onReadable()
        {
            try
            {
                final boolean isIdentified = !id.hasRemaining();
                if (channel.read(isIdentified ? buffer.clear() : id) < 0)
                {
                    close();
                }
                else if (!isIdentified && !id.hasRemaining())
                {
                    addListener(id.getLong(0), this);
                    run(); // The engine may have taken a request for a wake-up before it could deliver one.
                }
            }
            catch (final IOException ignore)
            {
                close();
            }
        }

        void close()
        {
            removeListener(this);
            sockets.remove(this);
            CloseHelper.quietClose(channel);
        }
    }

    public Doorbell(final Path directory, final Runnable engineWaker)
    {
        this.directory = directory;
        this.engineWaker = engineWaker;
    }

    /**
     * Accepts clients from other processes. They poll instead if the socket cannot be created.
     */
    public void listen(final ChannelSelector selector, final int maxConnections)
    {
        try (SocketPath socketPath = new SocketPath(directory))
        {
            buffer = ByteBuffer.allocateDirect(BUFFER_LENGTH);
            server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            final Path path = directory.resolve(EngineFileDescriptor.SOCKET_NAME);
            server.bind(socketPath.address(), maxConnections);
            if (PlatformFiles.isUnix(path))
            {
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
            }
            server.configureBlocking(false);
            selector.register(server, SelectionKey.OP_ACCEPT, () -> accept(selector, maxConnections));
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            stopListening();
        }
    }

    private void accept(final ChannelSelector selector, final int maxConnections)
    {
        SocketChannel channel = null;
        try
        {
            channel = server.accept();
            if (channel != null && sockets.size() < maxConnections)
            {
                final SocketClient client = new SocketClient(channel);
                selector.register(channel.configureBlocking(false), SelectionKey.OP_READ, client::onReadable);
                sockets.add(client);
                return;
            }
        }
        catch (final IOException ignore)
        {
            // The process may be out of file descriptors. The selector would then report the connection forever.
            if (channel == null)
            {
                stopListening();
            }
        }
        CloseHelper.quietClose(channel);
    }

    /** Deletes the socket too, because a refused connection would mean that the engine has died. */
    private void stopListening()
    {
        directory.resolve(EngineFileDescriptor.SOCKET_NAME).toFile().delete();
        CloseHelper.quietClose(server);
    }

    public boolean hasDisconnected()
    {
        return !disconnected.isEmpty();
    }

    /** Returns the ID of the next client that has disconnected. Only the engine's thread may call this method. */
    public long takeDisconnected()
    {
        return disconnected.remove();
    }

    boolean isClosed()
    {
        return isClosed;
    }

    /** Wakes the engine, whether or not it is asleep. Any thread may call this method. */
    public void wakeEngine()
    {
        engineWaker.run();
    }

    /** Wakes a client. Only the engine's thread may call this method. */
    public void wakeClient(final long clientId)
    {
        for (final Listener listener : listeners)
        {
            if (listener.clientId == clientId)
            {
                listener.waker.run();
            }
        }
    }

    /** Returns true if a client and the engine can wake each other. */
    public boolean isConnected(final long clientId)
    {
        for (final Listener listener : listeners)
        {
            if (listener.clientId == clientId)
            {
                return true;
            }
        }
        return false;
    }

    synchronized void addListener(final long clientId, final Runnable waker)
    {
        final Listener[] extended = Arrays.copyOf(listeners, listeners.length + 1);
        extended[listeners.length] = new Listener(clientId, waker);
        listeners = extended;
    }

    synchronized void removeListener(final Runnable waker)
    {
        final Listener[] previous = listeners;
        listeners = Arrays.stream(previous).filter(listener -> listener.waker != waker).toArray(Listener[]::new);
        Arrays.stream(previous).filter(listener -> listener.waker == waker && !isConnected(listener.clientId))
            .forEach(listener -> disconnected.add(listener.clientId));
    }

    @Override
    public void close()
    {
        isClosed = true;
        List.copyOf(sockets).forEach(SocketClient::close);
        Arrays.stream(listeners).forEach(listener -> listener.waker.run());
        CloseHelper.quietClose(server);
    }
}
