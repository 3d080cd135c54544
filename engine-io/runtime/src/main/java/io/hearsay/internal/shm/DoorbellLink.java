package io.hearsay.internal.shm;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

import org.agrona.CloseHelper;

/**
 * A client's end of a {@link Doorbell}. A client in another process has a socket, which a thread reads once the client
 * has started to wait for events. The socket is non-blocking, so an interrupt cannot close it. Thread-safe.
 */
public final class DoorbellLink implements AutoCloseable
{
    private static final int BUFFER_LENGTH = 64;

    private final Doorbell local;
    /** Is null if the engine is in this JVM, or has no socket. */
    private final SocketChannel channel;
    private final ByteBuffer output = DirectMemory.allocate(Long.BYTES);
    private final ByteBuffer input = DirectMemory.allocate(BUFFER_LENGTH);
    /** Belongs to {@link #checkDisconnected}, which runs concurrently with the reading thread. */
    private final ByteBuffer checkInput = DirectMemory.allocate(BUFFER_LENGTH);
    private final Runnable listener = this::onWakeUp;
    private volatile Runnable handler = () -> {};
    private volatile Reader reader = Reader.NOT_STARTED;
    private volatile boolean isDisconnected;
    private Selector selector;

    private enum Reader
    {
        NOT_STARTED, STARTED, UNAVAILABLE
    }

    /**
     * Connects to an engine, if possible.
     *
     * @param local the engine's doorbell if it is in this JVM, or else null.
     */
    public DoorbellLink(final Path directory, final Doorbell local)
    {
        this.local = local;
        channel = local == null ? connect(directory.resolve(EngineFileDescriptor.SOCKET_NAME)) : null;
    }

    private SocketChannel connect(final Path path)
    {
        SocketChannel socket = null;
        try (SocketPath socketPath = new SocketPath(path.getParent()))
        {
            socket = SocketChannel.open(StandardProtocolFamily.UNIX);
            socket.configureBlocking(false);
            if (socket.connect(socketPath.address()))
            {
                return socket;
            }
        }
        catch (final IOException | UnsupportedOperationException ex)
        {
            // A socket without a listener remains after a crash. If there is no socket, both sides poll.
            isDisconnected = ex instanceof ConnectException && Files.exists(path);
        }

        CloseHelper.quietClose(socket);
        return null;
    }

    /** Sends the client's ID. From now on, the engine releases the client's file when this link disconnects. */
    public void identify(final long clientId)
    {
        if (local != null)
        {
            local.addListener(clientId, listener);
        }
        else
        {
            write(clientId, Long.BYTES);
        }
    }

    /** Sets the handler of the engine's wake-ups, which also runs when the engine ends. */
    public void handler(final Runnable newHandler)
    {
        handler = newHandler;
    }

    private void onWakeUp()
    {
        handler.run();
    }

    /** Returns false if only heartbeats can show whether the engine is alive. */
    public boolean isAvailable()
    {
        return local != null || channel != null;
    }

    /** Returns true if the engine has been found to have ended. */
    public boolean isDisconnected()
    {
        return local == null ? isDisconnected : local.isClosed();
    }

    /** Checks without blocking whether the engine has closed the socket, unless a thread is reading it. */
    public synchronized void probe()
    {
        if (channel != null && reader != Reader.STARTED && !isDisconnected)
        {
            drain();
        }
    }

    /**
     * Returns true if the engine has ended, even if the reading thread has not run since then. This method makes a
     * system call, but does not block.
     */
    public boolean checkDisconnected()
    {
        if (channel != null && !isDisconnected)
        {
            readAll();
        }
        return isDisconnected();
    }

    /** Leaves the wake-ups to the reading thread, because the handler can run the application's callbacks. */
    private synchronized void readAll()
    {
        boolean hasWakeUp = false;
        while (channel.isOpen() && readOnce(checkInput) > 0)
        {
            hasWakeUp = true;
        }
        if (hasWakeUp && reader == Reader.STARTED)
        {
            selector.wakeup();
        }
    }

    /** Wakes the engine. The caller must have {@linkplain EngineFile#takeAsleep() taken} the engine's flag. */
    public void wakeEngine()
    {
        if (local != null)
        {
            local.wakeEngine();
        }
        else
        {
            write(0, 1);
        }
    }

    private void write(final long value, final int length)
    {
        try
        {
            synchronized (output)
            {
                if (channel != null)
                {
                    channel.write(output.clear().putLong(0, value).limit(length));
                }
            }
        }
        catch (final IOException ignore)
        {
            isDisconnected = true;
        }
    }

    /** Starts receiving wake-ups if necessary. Returns false if the client must poll instead. */
    public boolean listen()
    {
        if (channel != null && reader == Reader.NOT_STARTED)
        {
            startReader();
        }

        return local != null || reader == Reader.STARTED;
    }

    private synchronized void startReader()
    {
        try
        {
            if (reader == Reader.NOT_STARTED)
            {
                selector = Selector.open();
                channel.register(selector, SelectionKey.OP_READ);
                final Thread thread = new Thread(this::read, "hearsay-doorbell");
                thread.setDaemon(true);
                thread.start();
                reader = Reader.STARTED;
            }
        }
        catch (final IOException | OutOfMemoryError ignore)
        {
            reader = Reader.UNAVAILABLE;
        }
    }

    private void read()
    {
        try
        {
            final Consumer<SelectionKey> noAction = key -> {};
            while (!isDisconnected)
            {
                listener.run();
                Thread.interrupted();
                selector.select(noAction);
                readOnce(input);
            }
        }
        catch (final IOException | ClosedSelectorException ignore)
        {
            // The client has closed.
        }
        finally
        {
            synchronized (this)
            {
                reader = Reader.UNAVAILABLE;
            }
            listener.run();
        }
    }

    /** Reads twice, because the end of the stream can follow wake-ups that nobody has waited for. */
    private void drain()
    {
        if (readOnce(input) > 0)
        {
            readOnce(input);
        }
    }

    private int readOnce(final ByteBuffer buffer)
    {
        try
        {
            final int count = channel.read(buffer.clear());
            if (count >= 0)
            {
                return count;
            }
        }
        catch (final IOException ignore)
        {
            // The connection is reset if the engine has died with unread wake-ups.
        }

        isDisconnected = true;
        return 0;
    }

    @Override
    public synchronized void close()
    {
        reader = Reader.UNAVAILABLE;
        if (local != null)
        {
            local.removeListener(listener);
            local.wakeEngine();
        }
        CloseHelper.quietCloseAll(selector, channel);
    }
}
