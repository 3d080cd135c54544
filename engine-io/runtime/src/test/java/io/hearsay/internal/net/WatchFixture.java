package io.hearsay.internal.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.tcp.TcpTransport;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.CachedNanoClock;

/** Runs transports of one kind on the test's thread, with loopback sockets and a clock that only the test advances. */
final class WatchFixture implements AutoCloseable
{
    static final int FIN = -1;
    static final int RESET = -2;

    private static final int MAX_BIND_ATTEMPTS = 8;

    final CachedNanoClock clock = new CachedNanoClock();
    final byte[] request;
    private final boolean usesTcp;
    private final List<Node> nodes = new ArrayList<>();
    private final List<AutoCloseable> sockets = new ArrayList<>();

    /** A transport, and what it has reported. */
    final class Node implements PacketHandler
    {
        final EngineCounters counters = NetFixture.newCounters();
        final List<Throwable> errors = new ArrayList<>();
        final List<String> events = new ArrayList<>();
        final PacketTransport transport;
        final String address;
        final Runnable changeAddress;

        private Node(final String bind, final boolean isEnabled) throws IOException
        {
            if (usesTcp)
            {
                final TcpTransport tcp = TcpTransport.bind(bind, new Settings(), counters, errors::add, clock);
                if (isEnabled)
                {
                    tcp.enableExitDetection();
                }
                transport = tcp;
                address = tcp.localAddress();
                changeAddress = tcp::onLocalAddressChanged;
            }
            else
            {
                final UdpTransport udp = isEnabled ? bindWatchable(bind) : bindUdp(bind);
                transport = udp;
                address = udp.localAddress();
                changeAddress = udp::onLocalAddressChanged;
            }
        }

        private UdpTransport bindUdp(final String bind)
        {
            return UdpTransport.bind(bind, new Settings(), counters, errors::add, 1, clock);
        }

        /** Another process can take the TCP port after the transport has selected its number. */
        private UdpTransport bindWatchable(final String bind) throws IOException
        {
            for (int attempt = 1; attempt < MAX_BIND_ATTEMPTS && bind.endsWith(":0"); attempt++)
            {
                try
                {
                    return openWatchPort(bindUdp(bind));
                }
                catch (final BindException ignore)
                {
                    // The next attempt gets another port.
                }
            }
            return openWatchPort(bindUdp(bind));
        }

        private static UdpTransport openWatchPort(final UdpTransport udp) throws IOException
        {
            try
            {
                udp.enableWatching();
                udp.openWatchPort();
                return udp;
            }
            catch (final IOException ex)
            {
                udp.close();
                throw ex;
            }
        }

        int watch(final String peer)
        {
            final int handle = transport.resolve(peer);
            transport.watch(handle);
            return handle;
        }

        long watchedCount()
        {
            return counters.get(CounterDescriptor.WATCHED_PEERS);
        }

        void awaitWatched(final int count)
        {
            await(() -> watchedCount() == count, count + " watched peers");
        }

        @Override
        public void onPacket(final int handle, final MutableDirectBuffer buffer, final int offset, final int length)
        {
            events.add("packet " + handle);
        }

        @Override
        public void onUnreachable(final int handle)
        {
            events.add("unreachable " + handle);
        }

        @Override
        public void onClosed(final int handle)
        {
            events.add("closed " + handle);
        }
    }

    WatchFixture(final boolean usesTcp)
    {
        this.usesTcp = usesTcp;
        request = HexFormat.of().parseHex(usesTcp ? "001a" + "6865617273617957" + "00".repeat(18) : "");
    }

    Node node() throws IOException
    {
        return node(NetFixture.V4, true);
    }

    Node node(final String bind, final boolean isEnabled) throws IOException
    {
        nodes.add(new Node(bind, isEnabled));
        return nodes.get(nodes.size() - 1);
    }

    void poll()
    {
        nodes.forEach(node -> node.transport.poll(node, 64));
    }

    void await(final BooleanSupplier condition, final String description)
    {
        Await.until(() ->
        {
            poll();
            return condition.getAsBoolean();
        }, description);
    }

    void advance(final long durationNs)
    {
        clock.advance(durationNs);
        poll();
    }

    /** Opens a plain listening socket, which stands for a peer that the test controls. */
    ServerSocketChannel listen() throws IOException
    {
        final ServerSocketChannel server = ServerSocketChannel.open().bind(AddressLiteral.parse(NetFixture.V4, 0), 256);
        sockets.add(server.configureBlocking(false));
        return server;
    }

    static String addressOf(final ServerSocketChannel server) throws IOException
    {
        return AddressLiteral.format((InetSocketAddress)server.getLocalAddress());
    }

    /** Returns a connection that is waiting, or null. */
    SocketChannel tryAccept(final ServerSocketChannel server)
    {
        try
        {
            final SocketChannel socket = server.accept();
            if (socket != null)
            {
                sockets.add(socket.configureBlocking(false));
            }
            return socket;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Accepts a watcher's connection, and reads its request. */
    SocketChannel accept(final ServerSocketChannel server)
    {
        final SocketChannel[] accepted = new SocketChannel[1];
        await(() -> (accepted[0] = tryAccept(server)) != null, "a connection");
        read(accepted[0], request.length);
        return accepted[0];
    }

    static ByteBuffer greetingOf(final SocketChannel accepted) throws IOException
    {
        return WatchGreeting.encode(accepted.getRemoteAddress(), accepted.getLocalAddress());
    }

    /** Connects a plain socket from a source IP address, and sends the watch request. */
    SocketChannel connect(final String source, final Node node) throws IOException
    {
        final SocketChannel socket = SocketChannel.open().bind(AddressLiteral.parse(source + ":0", 0));
        sockets.add(socket);
        socket.connect(AddressLiteral.parse(node.address, 1));
        socket.write(ByteBuffer.wrap(request));
        socket.configureBlocking(false);
        return socket;
    }

    SocketChannel connectAndGreet(final String source, final Node node) throws IOException
    {
        final SocketChannel socket = connect(source, node);
        read(socket, WatchGreeting.LENGTH);
        return socket;
    }

    /** Reads a number of bytes, unless the connection ends first. */
    byte[] read(final SocketChannel socket, final int length)
    {
        final ByteBuffer buffer = ByteBuffer.allocate(length);
        await(() -> tryRead(socket, buffer) < 0 || !buffer.hasRemaining(), length + " bytes");
        return buffer.array();
    }

    /** Returns {@link #FIN}, {@link #RESET}, or a positive number if data arrives instead. */
    int awaitEnd(final SocketChannel socket)
    {
        final int[] result = new int[1];
        await(() -> (result[0] = tryRead(socket)) != 0, "the end of the connection");
        return result[0];
    }

    static int tryRead(final SocketChannel socket)
    {
        return tryRead(socket, ByteBuffer.allocate(1));
    }

    @Override
    public void close()
    {
        nodes.forEach(node -> node.transport.close());
        CloseHelper.closeAll(sockets);
    }

    private static int tryRead(final SocketChannel socket, final ByteBuffer buffer)
    {
        try
        {
            return socket.read(buffer);
        }
        catch (final IOException ex)
        {
            return RESET;
        }
    }
}
