package io.hearsay.internal.shm;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.function.Consumer;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.host.EventSource;
import io.hearsay.internal.host.Signal;
import org.agrona.CloseHelper;

/**
 * A client's end of a {@link Doorbell}. A client in another process has a socket, which a thread reads once the client
 * has started to wait for events. The socket is non-blocking, so an interrupt cannot close it. Thread-safe.
 */
public final class DoorbellLink implements EventSource, AutoCloseable
{
    private static final int BUFFER_LENGTH = 64;

    private final Path directory;
    private final long clientId;
    private final Signal signal;
    private volatile Doorbell local;
    private volatile SocketChannel channel;
    private volatile ByteBuffer wakeUp;
    private final Runnable listener = this::onWakeUp;
    private volatile Runnable handler;

    /** Is created together with the thread that reads the socket. */
    private volatile Selector selector;
    private volatile boolean isBroken;

    /** Is true once the engine has used the socket. If the socket then closes, the engine has stopped. */
    private volatile boolean isAccepted;
    private volatile boolean mayRetry = true;

    /**
     * Connects to the engine in a directory, if possible.
     *
     * @param signal receives the engine's wake-ups.
     */
    public DoorbellLink(final Path directory, final long clientId, final Signal signal)
    {
        this.signal = signal;
        handler = signal::signal;
        this.directory = directory;
        this.clientId = clientId;
        open();
    }

    /** Passes the engine's wake-ups to a handler, which must raise the signal. */
    public void handler(final Runnable newHandler)
    {
        handler = newHandler;
    }

    private void onWakeUp()
    {
        handler.run();
    }

    /** Makes a second attempt to connect, because a starting engine opens its doorbell after its file. */
    public void onAttached()
    {
        if (mayRetry)
        {
            retry();
        }
    }

    private synchronized void retry()
    {
        if (mayRetry && local == null && channel == null)
        {
            open();
        }
        mayRetry = false;
    }

    private void open()
    {
        local = Doorbell.find(directory);
        if (local != null)
        {
            local.addListener(clientId, listener);
        }
        else
        {
            wakeUp = ByteBuffer.allocateDirect(1);
            channel = connect(directory, clientId);
        }
        isBroken = local == null && channel == null;
    }

    private static SocketChannel connect(final Path directory, final long clientId)
    {
        SocketChannel channel = null;
        try
        {
            channel = SocketChannel.open(StandardProtocolFamily.UNIX);
            channel.configureBlocking(false);
            if (channel.connect(UnixDomainSocketAddress.of(directory.resolve(EngineFileDescriptor.SOCKET_NAME))) &&
                channel.write(ByteBuffer.allocate(Long.BYTES).putLong(0, clientId)) == Long.BYTES)
            {
                return channel;
            }
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            // The engine has no socket, so both sides poll.
        }
        CloseHelper.quietClose(channel);
        return null;
    }

    /** Wakes the engine. The caller must have {@linkplain EngineFile#takeAsleep() taken} the engine's flag. */
    public void wakeEngine()
    {
        if (local != null)
        {
            local.wakeEngine();
        }
        else if (channel != null)
        {
            try
            {
                synchronized (wakeUp)
                {
                    channel.write(wakeUp.clear());
                }
            }
            catch (final IOException ignore)
            {
                isBroken = true; // The engine has stopped, which the client's heartbeat check reports.
            }
        }
    }

    /** Starts receiving wake-ups if necessary. Returns false if the client must poll instead. */
    public boolean listen()
    {
        if (channel != null && selector == null && !isBroken)
        {
            startReader();
        }
        return !isBroken || isAccepted;
    }

    @Override
    public long prepare()
    {
        return signal.prepare();
    }

    @Override
    public void await(final long token, final long timeoutNs)
    {
        signal.await(token, Math.min(timeoutNs, listen() ? CycleClock.HOUSEKEEPING_NS : Signal.POLL_INTERVAL_NS));
    }

    private synchronized void startReader()
    {
        try
        {
            if (selector == null && !isBroken)
            {
                selector = Selector.open();
                channel.register(selector, SelectionKey.OP_READ);
                final Thread thread = new Thread(this::read, "hearsay-doorbell");
                thread.setDaemon(true);
                thread.start();
            }
        }
        catch (final IOException | OutOfMemoryError ignore)
        {
            isBroken = true;
        }
    }

    private void read()
    {
        try
        {
            final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_LENGTH);
            final Consumer<SelectionKey> noAction = key -> {};
            for (int count = 0; count >= 0; count = channel.read(buffer.clear()))
            {
                isAccepted |= count > 0;
                listener.run();
                Thread.interrupted();
                selector.select(noAction);
            }
        }
        catch (final IOException | ClosedSelectorException ignore)
        {
            // The client has closed, or the engine has stopped.
        }
        finally
        {
            isBroken = true;
            listener.run();
        }
    }

    @Override
    public synchronized void close()
    {
        isBroken = true;
        mayRetry = false;
        if (local != null)
        {
            local.removeListener(listener);
        }
        CloseHelper.quietCloseAll(selector, channel);
    }
}
