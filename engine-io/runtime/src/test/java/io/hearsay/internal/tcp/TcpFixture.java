package io.hearsay.internal.tcp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.TestCounters;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.net.AddressLiteral;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Runs transports on the test's thread, with real loopback sockets and a clock that only the test advances. */
abstract class TcpFixture
{
    static final String LOOPBACK = "127.0.0.1:0";
    static final String CLAIMED = "10.1.2.3:7400";
    static final int SHORT = 100;
    static final int LONGEST = PacketFlyweight.MAX_PACKET_LENGTH;
    static final int LIMIT = 64;

    /** The handler treats a packet with this number as forged. */
    static final int FORGED = -1;

    private static final int NUMBER_OFFSET = PacketFlyweight.PACKET_NUMBER_OFFSET;

    final CachedNanoClock clock = new CachedNanoClock();
    final Settings settings = new Settings();
    private final List<Node> nodes = new ArrayList<>();
    private final List<AutoCloseable> sockets = new ArrayList<>();

    /** A transport, and what it has passed to its handler. */
    final class Node implements PacketHandler
    {
        final EngineCounters counters = TestCounters.create();
        final List<Throwable> errors = new ArrayList<>();
        final List<Integer> numbers = new ArrayList<>();
        final List<String> senders = new ArrayList<>();
        final List<String> unreachable = new ArrayList<>();
        final TcpTransport transport;
        Runnable afterPacket = () -> {};
        boolean isPaused;

        Node(final String address)
        {
            transport = TcpTransport.bind(address, settings, counters, errors::add, clock);
        }

        String address()
        {
            return transport.localAddress();
        }

        boolean send(final String to, final byte[] packet)
        {
            final int result = transport.send(transport.resolve(to), new UnsafeBuffer(packet), 0, packet.length);
            transport.flush();
            return result == packet.length;
        }

        long count(final CounterDescriptor counter)
        {
            return counters.get(counter);
        }

        @Override
        public void onPacket(final int address, final MutableDirectBuffer buffer, final int offset, final int length)
        {
            final int number = buffer.getInt(offset + NUMBER_OFFSET);
            assertEquals((byte)(number + length), buffer.getByte(offset + length - 1), "The packet is damaged");
            numbers.add(number);
            senders.add(transport.describe(address));
            afterPacket.run();
        }

        @Override
        public boolean wasPacketAuthentic()
        {
            return numbers.get(numbers.size() - 1) != FORGED;
        }

        @Override
        public void onUnreachable(final int address)
        {
            unreachable.add(transport.describe(address));
        }
    }

    @AfterEach
    void closeAll()
    {
        nodes.forEach(node -> node.transport.close());
        CloseHelper.closeAll(sockets);
    }

    static byte[] data(final int number, final int length)
    {
        return packet(PacketFlyweight.PULL_RESPONSE, number, length);
    }

    static byte[] packet(final byte type, final int number, final int length)
    {
        final byte[] packet = new byte[length];
        packet[PacketFlyweight.TYPE_OFFSET] = type;
        new UnsafeBuffer(packet).putInt(NUMBER_OFFSET, number);
        packet[length - 1] = (byte)(number + length);
        return packet;
    }

    static byte[] preamble(final String address)
    {
        final byte[] preamble = new byte[Framing.PREAMBLE_LENGTH];
        Framing.putPreamble(new UnsafeBuffer(preamble), 0, AddressLiteral.parse(address, 0));
        return preamble;
    }

    static byte[] frames(final byte[]... contents)
    {
        final ByteBuffer frames =
            ByteBuffer.allocate(List.of(contents).stream().mapToInt(content -> Short.BYTES + content.length).sum());
        for (final byte[] content : contents)
        {
            frames.putChar((char)content.length).put(content);
        }
        return frames.array();
    }

    static String addressOf(final ServerSocketChannel server) throws IOException
    {
        return AddressLiteral.format((InetSocketAddress)server.getLocalAddress());
    }

    Node node()
    {
        return node(LOOPBACK);
    }

    Node node(final String address)
    {
        nodes.add(new Node(address));
        return nodes.get(nodes.size() - 1);
    }

    /** Polls all transports until a condition holds. */
    void await(final BooleanSupplier condition, final String description)
    {
        Await.until(() ->
        {
            poll();
            return condition.getAsBoolean();
        }, description);
    }

    void awaitCount(final Node node, final int count)
    {
        await(() -> node.numbers.size() >= count, count + " packets");
    }

    /** Polls all transports until they are idle. */
    void poll()
    {
        int work = 1;
        while (work > 0)
        {
            work = nodes.stream().filter(node -> !node.isPaused)
                .mapToInt(node -> node.transport.poll(node, LIMIT)).sum();
        }
    }

    /** Advances the clock by a duration, one tick at a time. */
    void run(final long durationNs)
    {
        poll();
        for (long passedNs = 0; passedNs < durationNs; passedNs += Reactor.TICK_NS)
        {
            clock.advance(Math.min(Reactor.TICK_NS, durationNs - passedNs));
            poll();
        }
    }

    /** Opens a plain listening socket, which stands for a peer that the test controls. */
    ServerSocketChannel listen() throws IOException
    {
        final ServerSocketChannel server = ServerSocketChannel.open().bind(AddressLiteral.parse(LOOPBACK, 0));
        server.configureBlocking(false);
        sockets.add(server);
        return server;
    }

    SocketChannel accept(final ServerSocketChannel server) throws IOException
    {
        final SocketChannel[] accepted = new SocketChannel[1];
        await(() -> (accepted[0] = tryAccept(server)) != null, "a connection");
        sockets.add(accepted[0].configureBlocking(false));
        return accepted[0];
    }

    /** Connects a plain socket from a source address, and writes bytes to it. */
    SocketChannel connect(final String source, final Node node, final byte[] bytes) throws IOException
    {
        final SocketChannel socket = SocketChannel.open().bind(AddressLiteral.parse(source, 0));
        sockets.add(socket);
        socket.connect(AddressLiteral.parse(node.address(), 1));
        socket.configureBlocking(false);
        write(socket, bytes);
        return socket;
    }

    SocketChannel connect(final Node node, final byte[] bytes) throws IOException
    {
        return connect(LOOPBACK, node, bytes);
    }

    /** Writes all bytes, unless the other side closes the connection first. */
    void write(final SocketChannel socket, final byte[] bytes)
    {
        final ByteBuffer buffer = ByteBuffer.wrap(bytes);
        await(() -> !tryWrite(socket, buffer) || !buffer.hasRemaining(), "the socket to take the bytes");
    }

    byte[] read(final SocketChannel socket, final int length)
    {
        final ByteBuffer buffer = ByteBuffer.allocate(length);
        await(() -> tryRead(socket, buffer) && !buffer.hasRemaining(), length + " bytes");
        return buffer.array();
    }

    /** Discards the received bytes, and returns true if the other side has closed the connection. */
    static boolean isClosed(final SocketChannel socket)
    {
        final ByteBuffer buffer = ByteBuffer.allocate(LONGEST);
        boolean isOpen;
        do
        {
            isOpen = tryRead(socket, buffer.clear());
        }
        while (isOpen && buffer.position() > 0);
        return !isOpen;
    }

    void awaitClosed(final SocketChannel socket)
    {
        await(() -> isClosed(socket), "the connection to be closed");
    }

    private static SocketChannel tryAccept(final ServerSocketChannel server)
    {
        try
        {
            return server.accept();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static boolean tryRead(final SocketChannel socket, final ByteBuffer buffer)
    {
        try
        {
            return socket.read(buffer) >= 0;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    private static boolean tryWrite(final SocketChannel socket, final ByteBuffer buffer)
    {
        try
        {
            socket.write(buffer);
            return true;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }
}
