package io.hearsay.internal.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.BitSet;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.spi.PacketHandler;
import org.agrona.CloseHelper;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The sockets of exit detection, for both transports. A node keeps an idle TCP connection to each watched peer, which
 * the peer's kernel ends with FIN when the process ends. A connection with traffic is not suitable, because the kernel
 * resets a socket that has unread data, just as a firewall does.
 * <p>
 * A FIN is reported only after the expected {@link WatchGreeting}, because the end of a connection to a proxy or to
 * another program proves nothing about the peer. While all connections are established, there is no timer.
 * <p>
 * The sockets are served during the transport's select calls, and {@link #poll} passes the results to the protocol.
 * Like the transport, this class is set up by the launching thread and then confined to the agent thread.
 */
@NullMarked
public final class ExitWatch
{
    /** Limits the watches, and separately the port checks. Further requests are ignored. */
    static final int MAX_ADDRESSES = 64;

    static final long MIN_BACKOFF_NS = MILLISECONDS.toNanos(100);
    static final long MAX_BACKOFF_NS = SECONDS.toNanos(5);

    /** A proxy or another program is unlikely to go away soon, and may log every connection. */
    static final long WRONG_GREETING_BACKOFF_NS = SECONDS.toNanos(60);

    static final long GREETING_TIMEOUT_NS = SECONDS.toNanos(5);
    static final long CHECK_TIMEOUT_NS = SECONDS.toNanos(1);
    static final long ACCEPT_PAUSE_NS = SECONDS.toNanos(1);

    private static final int BACKLOG = Watchers.MAX_CONNECTIONS;

    private enum Mode
    {
        DISABLED,

        /** This node watches its peers, but has no port at which they can watch it. */
        WATCHING,
        WATCHABLE
    }

    private enum State
    {
        BACKING_OFF, CONNECTING, AWAITING_GREETING, ESTABLISHED
    }

    private final Selector selector;
    private final LocalAddress local;
    private final AddressTable addresses;
    private final EngineCounters counters;
    private final ErrorReporter errors;
    private final NanoClock clock;
    private final Watchers watchers;
    private final Int2ObjectHashMap<Watch> watches = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<PortCheck> checks = new Int2ObjectHashMap<>();
    /** The handles that the next poll reports. */
    private final BitSet closed = new BitSet();
    private final BitSet refused = new BitSet();
    /** Has space for one byte more than a greeting, so that a read also finds any data that follows. */
    private final ByteBuffer received = ByteBuffer.allocate(WatchGreeting.LENGTH + 1);
    private Mode mode = Mode.DISABLED;
    private byte[] request = new byte[0];
    private @Nullable WatchPort port;
    /** Is true if {@link #poll} has work at {@link #dueNs}, or the local address has changed. */
    private volatile boolean isArmed;
    private volatile boolean hasLocalAddressChanged;
    private long dueNs;

    /**
     * Creates a disabled instance.
     *
     * @param selector the transport's selector, which must run each attachment that is a {@link Runnable}.
     */
    public ExitWatch(
        final Selector selector,
        final LocalAddress local,
        final AddressTable addresses,
        final EngineCounters counters,
        final ErrorReporter errors,
        final NanoClock clock)
    {
        this.selector = selector;
        this.local = local;
        this.addresses = addresses;
        this.counters = counters;
        this.errors = errors;
        this.clock = clock;
        watchers = new Watchers(selector, addresses, counters);
        dueNs = clock.nanoTime();
    }

    /**
     * Enables both directions for a transport that listens on the TCP port itself.
     *
     * @param watchRequest the bytes that make a peer's transport pass a new connection to {@link #adopt}.
     */
    public void enableOnSharedPort(final byte[] watchRequest)
    {
        request = watchRequest;
        mode = Mode.WATCHABLE;
    }

    /** Enables only the watching of peers. */
    void enableWatching()
    {
        mode = Mode.WATCHING;
    }

    /** Opens the TCP port with the number of the node's UDP port, so that peers can watch this node. */
    void listen() throws IOException
    {
        final ServerSocketChannel server = ServerSocketChannel.open(LocalAddress.familyOf(local.address));
        try
        {
            server.bind(local.address, BACKLOG).configureBlocking(false);
            port = new WatchPort(server);
            mode = Mode.WATCHABLE;
        }
        catch (final IOException ex)
        {
            CloseHelper.quietClose(server);
            throw ex;
        }
    }

    public boolean isWatchable()
    {
        return mode == Mode.WATCHABLE;
    }

    /** Takes over a connection that has sent the watch request. */
    public void adopt(final SocketChannel channel)
    {
        if (isWatchable())
        {
            watchers.add(channel);
        }
        else
        {
            TcpSockets.reset(channel);
        }
    }

    /** Frees the descriptors that unknown hosts hold. */
    public void onAcceptFailed()
    {
        watchers.trim(0);
    }

    public void watch(final int address)
    {
        if (canAdd(watches, address))
        {
            final Watch watch = new Watch(address);
            watches.put(address, watch);
            watch.connect();
        }
    }

    public void unwatch(final int address)
    {
        final Watch watch = watches.remove(address);
        if (watch != null)
        {
            watch.disconnect();
            closed.clear(address);
        }
    }

    /** Returns true if a greeting has shown that an address belongs to a node itself, and not to a proxy. */
    public boolean isEstablished(final int address)
    {
        final Watch watch = watches.get(address);
        return watch != null && watch.state == State.ESTABLISHED;
    }

    public void checkPort(final int address)
    {
        if (canAdd(checks, address))
        {
            final PortCheck check = new PortCheck(address);
            checks.put(address, check);
            check.open(CHECK_TIMEOUT_NS);
        }
    }

    /** Ends all activity for a handle that has been released, so that no result is reported for its next address. */
    public void onReleased(final int address)
    {
        unwatch(address);
        final PortCheck check = checks.get(address);
        if (check != null)
        {
            check.end();
        }
        refused.clear(address);
    }

    /** Makes the next poll replace the connections, whose source address is outdated. Any thread may call this. */
    public void onLocalAddressChanged()
    {
        hasLocalAddressChanged = true;
        isArmed = true;
    }

    /** Returns the time for which the transport may block, which is not positive if {@link #poll} has work. */
    public long limitWait(final long timeoutNs)
    {
        if (!isArmed)
        {
            return timeoutNs;
        }
        return hasLocalAddressChanged ? 0 : Math.min(timeoutNs, dueNs - clock.nanoTime());
    }

    /** Runs the timers that are due, reports the results, and returns their number. */
    public int poll(final PacketHandler handler)
    {
        return isArmed && limitWait(Long.MAX_VALUE) <= 0 ? doWork(handler) : 0;
    }

    /**
     * Closes all sockets, which reports the end of this node to its watchers. The transport must have closed its own
     * port and its selector, because a socket stays open for as long as it is registered.
     */
    public void close()
    {
        assert !selector.isOpen();
        mode = Mode.DISABLED;
        if (port != null)
        {
            CloseHelper.quietClose(port.server);
            port = null;
        }
        watchers.close();
        List.copyOf(watches.keySet()).forEach(this::unwatch);
        List.copyOf(checks.keySet()).forEach(this::onReleased);
        refused.clear();
    }

    private boolean canAdd(final Int2ObjectHashMap<?> table, final int address)
    {
        return mode != Mode.DISABLED && addresses.isRetained(address) && !table.containsKey(address) &&
            table.size() < MAX_ADDRESSES;
    }

    private int doWork(final PacketHandler handler)
    {
        isArmed = false; // Each timer that is still running arms it again.
        if (hasLocalAddressChanged)
        {
            hasLocalAddressChanged = false;
            watches.values().forEach(Watch::replace);
        }

        final long nowNs = clock.nanoTime();
        watches.values().forEach(watch -> watch.onTimer(nowNs));
        checks.values().stream().filter(check -> isDue(check.deadlineNs, nowNs)).toList().forEach(PortCheck::end);
        if (port != null)
        {
            port.onTimer(nowNs);
        }

        // A refusal comes first, because the protocol must not take it for one that has followed the FIN.
        int count = 0;
        for (int address = refused.nextSetBit(0); address >= 0; address = refused.nextSetBit(address + 1), count++)
        {
            refused.clear(address);
            handler.onUnreachable(address);
        }
        for (int address = closed.nextSetBit(0); address >= 0; address = closed.nextSetBit(address + 1), count++)
        {
            closed.clear(address);
            handler.onClosed(address);
        }
        return count;
    }

    /** Returns true if a deadline has passed, and otherwise arms the timer for it. */
    private boolean isDue(final long deadlineNs, final long nowNs)
    {
        if (nowNs - deadlineNs >= 0)
        {
            return true;
        }
        arm(deadlineNs);
        return false;
    }

    /** Makes {@link #poll} do its work after a delay, and returns that deadline. */
    private long armAfter(final long delayNs)
    {
        final long deadlineNs = clock.nanoTime() + delayNs;
        arm(deadlineNs);
        return deadlineNs;
    }

    private void arm(final long deadlineNs)
    {
        if (!isArmed || deadlineNs - dueNs < 0)
        {
            dueNs = deadlineNs;
        }
        isArmed = true;
    }

    /** The listening socket of a node that uses UDP. */
    private final class WatchPort
    {
        private final ServerSocketChannel server;
        private final SelectionKey key;
        private long resumeNs;

        WatchPort(final ServerSocketChannel server) throws IOException
        {
            this.server = server;
            key = server.register(selector, SelectionKey.OP_ACCEPT, (Runnable)this::accept);
        }

        void onTimer(final long nowNs)
        {
            if (key.interestOps() == 0 && isDue(resumeNs, nowNs))
            {
                key.interestOps(SelectionKey.OP_ACCEPT);
            }
        }

        private void accept()
        {
            try
            {
                final SocketChannel channel = server.accept();
                if (channel != null)
                {
                    watchers.add(channel);
                }
            }
            catch (final IOException ex)
            {
                // Without a free descriptor, the socket remains ready, and the engine would spin.
                key.interestOps(0);
                resumeNs = armAfter(ACCEPT_PAUSE_NS);
                onAcceptFailed();
                errors.onError(new IOException(
                    ex.getMessage() + ", so a TCP connection for exit detection was not accepted. Check ulimit -n."));
            }
        }
    }

    /** A socket that this node opens to the watch port of a peer. */
    private abstract class Connection
    {
        final int address;
        final InetSocketAddress peer;
        long openedNs;
        long deadlineNs;
        private @Nullable SocketChannel channel;

        Connection(final int address)
        {
            this.address = address;
            peer = addresses.get(address);
        }

        /** Is called when the connection has been established, and then whenever it is readable. */
        abstract void onReady(SocketChannel socket) throws IOException;

        abstract void onFailed(IOException error);

        final void open(final long timeoutNs)
        {
            openedNs = clock.nanoTime();
            deadlineNs = armAfter(timeoutNs);
            try
            {
                final SocketChannel socket = SocketChannel.open(LocalAddress.familyOf(peer));
                channel = socket;
                socket.configureBlocking(false);
                // Binding also reserves the source port, so a proxy on this host cannot connect from the same one.
                final boolean isWildcard = local.address.getAddress().isAnyLocalAddress();
                socket.bind(isWildcard ? null : new InetSocketAddress(local.address.getAddress(), 0));
                socket.register(selector, SelectionKey.OP_CONNECT, (Runnable)() -> onSelected(socket));
                if (socket.connect(peer))
                {
                    onReady(socket);
                }
            }
            catch (final IOException ex)
            {
                onFailed(ex);
            }
        }

        final void closeSocket()
        {
            if (channel != null)
            {
                TcpSockets.reset(channel);
                channel = null;
            }
        }

        private void onSelected(final SocketChannel socket)
        {
            try
            {
                if (socket == channel && socket.finishConnect())
                {
                    onReady(socket);
                }
            }
            catch (final IOException ex)
            {
                onFailed(ex);
            }
        }
    }

    private final class PortCheck extends Connection
    {
        PortCheck(final int address)
        {
            super(address);
        }

        @Override
        void onReady(final SocketChannel socket)
        {
            end();
        }

        @Override
        void onFailed(final IOException error)
        {
            end();
            if (TcpSockets.isRefusal(error, clock.nanoTime() - openedNs))
            {
                refused.set(address);
                armAfter(0);
            }
        }

        void end()
        {
            closeSocket();
            checks.remove(address);
        }
    }

    private final class Watch extends Connection
    {
        private State state = State.BACKING_OFF;
        /** The part of the greeting that has not arrived yet. */
        private ByteBuffer expected = ByteBuffer.allocate(0);
        private long backoffNs = MIN_BACKOFF_NS;

        Watch(final int address)
        {
            super(address);
        }

        void connect()
        {
            transitionTo(State.CONNECTING);
            open(GREETING_TIMEOUT_NS);
        }

        void disconnect()
        {
            closeSocket();
            transitionTo(State.BACKING_OFF);
        }

        void replace()
        {
            disconnect();
            connect();
        }

        void onTimer(final long nowNs)
        {
            if (state == State.ESTABLISHED || !isDue(deadlineNs, nowNs))
            {
                return;
            }

            if (state == State.BACKING_OFF)
            {
                connect();
            }
            else
            {
                backOff();
            }
        }

        @Override
        void onReady(final SocketChannel socket) throws IOException
        {
            if (state == State.CONNECTING)
            {
                TcpSockets.keepAlive(socket);
                socket.write(ByteBuffer.wrap(request)); // The send buffer is empty.
                socket.keyFor(selector).interestOps(SelectionKey.OP_READ);
                expected = WatchGreeting.encode(socket.getLocalAddress(), socket.getRemoteAddress());
                transitionTo(State.AWAITING_GREETING);
            }
            else if (socket.read(received.clear()) < 0)
            {
                onFin();
            }
            else
            {
                onData(received.flip());
            }
        }

        @Override
        void onFailed(final IOException error)
        {
            backOff();
        }

        private void onFin()
        {
            if (state == State.ESTABLISHED)
            {
                closed.set(address);
                armAfter(0);
            }
            backOff();
        }

        private void onData(final ByteBuffer data)
        {
            while (data.hasRemaining())
            {
                if (!expected.hasRemaining() || data.get() != expected.get())
                {
                    disconnect();
                    deadlineNs = armAfter(WRONG_GREETING_BACKOFF_NS);
                    return;
                }
            }
            if (!expected.hasRemaining())
            {
                transitionTo(State.ESTABLISHED);
            }
        }

        /** Only a connection that has lasted resets the backoff, because a peer at its limit evicts new connections. */
        private void backOff()
        {
            if (state == State.ESTABLISHED && clock.nanoTime() - openedNs >= MAX_BACKOFF_NS)
            {
                backoffNs = MIN_BACKOFF_NS;
            }
            disconnect();
            deadlineNs = armAfter(backoffNs);
            backoffNs = Math.min(MAX_BACKOFF_NS, 2 * backoffNs);
        }

        private void transitionTo(final State next)
        {
            if (state == State.ESTABLISHED)
            {
                counters.add(CounterDescriptor.WATCHED_PEERS, -1);
            }
            if (next == State.ESTABLISHED)
            {
                counters.add(CounterDescriptor.WATCHED_PEERS, 1);
            }
            state = next;
        }
    }
}
