package io.hearsay.internal.tcp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Tests how packets travel between working transports. All run on one thread, so a call that blocks would hang. */
@Timeout(60)
@Isolated("One test counts the descriptors of the process.")
class TcpTransportTest extends TcpFixture
{
    @Test
    void shouldWriteTheFramingOfTheSpecification() throws IOException
    {
        final ServerSocketChannel server = listen();
        final Node node = node();
        node.transport.advertise("10.0.0.5:7400");
        node.send(addressOf(server), data(1, 54));

        final SocketChannel socket = accept(server);
        final String expected = "001a 68656172736179 01 00000000000000000000ffff0a000005 1ce8 0036";
        assertEquals(expected.replace(" ", ""), HexFormat.of().formatHex(read(socket, 30)));
        assertArrayEquals(data(1, 54), read(socket, 54));
        assertTrue(Files.readString(Path.of("../../engine-core/PROTOCOL.md")).contains(expected));
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "0.0.0.0", "[::1]"})
    void shouldIdentifyASenderByTheAddressAtWhichItListens(final String host)
    {
        assumeTrue(!host.startsWith("[") || hasV6());
        final Node a = node(host + ":0");
        final Node b = node(host + ":0");

        a.send(b.address().replace("0.0.0.0", "127.0.0.1"), data(1, SHORT));
        awaitCount(b, 1);

        assertEquals(List.of(a.address().replace("0.0.0.0", "127.0.0.1")), b.senders);
    }

    @Test
    void shouldAnnounceAnAdvertisedAddressOnNewConnections()
    {
        final Node a = node();
        final Node b = node();
        a.send(b.address(), data(1, SHORT));
        awaitCount(b, 1);

        a.transport.advertise(CLAIMED);
        run(Reactor.TICK_NS);
        a.send(b.address(), data(2, SHORT));
        awaitCount(b, 2);

        assertEquals(List.of(a.address(), CLAIMED), b.senders);
    }

    @Test
    void shouldDeliverAResponseToASenderWithATemporaryHandle()
    {
        final Node a = node();
        final Node b = node();
        final PacketHandler echo = b.transport::send;
        b.isPaused = true;

        a.send(b.address(), data(7, SHORT));
        await(() ->
        {
            b.transport.poll(echo, LIMIT);
            b.transport.flush();
            return !a.numbers.isEmpty();
        }, "the response");

        assertEquals(List.of(7), a.numbers);
    }

    @Test
    void shouldKeepWorkingConnectionsIfTwoNodesConnectAtTheSameMoment()
    {
        final Node a = node();
        final Node b = node();
        for (int number = 0; number < 50; number++)
        {
            assertTrue(a.send(b.address(), data(number, SHORT)));
            assertTrue(b.send(a.address(), data(number, SHORT)));
            awaitCount(a, number + 1);
            awaitCount(b, number + 1);
            run(Reactor.TICK_NS);
        }

        assertEquals(range(50), a.numbers);
        assertEquals(range(50), b.numbers);
        assertEquals(0, a.count(CounterDescriptor.CONNECTIONS_REJECTED) + b.count(CounterDescriptor.SEND_FAILED));
    }

    @Test
    void shouldDeliverTheDataOfAConnectionAfterASecondHasArrivedFromTheSamePeer() throws IOException
    {
        final Node node = node();
        final SocketChannel first = connect(node, frames(preamble(CLAIMED), data(1, SHORT)));
        awaitCount(node, 1);
        connect(node, frames(preamble(CLAIMED), data(2, SHORT)));
        awaitCount(node, 2);

        write(first, frames(data(3, LONGEST), data(4, SHORT)));
        first.close();
        awaitCount(node, 4);

        assertEquals(List.of(1, 2, 3, 4), node.numbers);
        assertEquals(Set.of(CLAIMED), Set.copyOf(node.senders));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Other kernels discard unread data at a reset.")
    void shouldDeliverTheDataOfAConnectionThatItsSenderHasReset() throws IOException
    {
        final Node node = node();
        final SocketChannel socket = connect(node, frames(preamble(CLAIMED), data(1, SHORT)));
        awaitCount(node, 1);
        node.isPaused = true;
        write(socket, frames(data(2, SHORT)));
        socket.setOption(StandardSocketOptions.SO_LINGER, 0).close();

        node.isPaused = false;
        clock.advance(Reactor.TICK_NS);
        node.transport.poll(node, 0); // The tick writes a heartbeat, which fails, before the data is read.
        awaitCount(node, 2);

        assertEquals(List.of(1, 2), node.numbers);
    }

    @Test
    void shouldNotDeadlockIfTheBuffersOfTwoPeersAreFull()
    {
        final Node a = node();
        final Node b = node();
        final Node other = node();
        a.send(b.address(), data(0, SHORT));
        b.send(a.address(), data(0, SHORT));
        awaitCount(a, 1);
        awaitCount(b, 1);

        final int sentByA = fill(a, b.address());
        final int sentByB = fill(b, a.address());
        assertTrue(a.send(other.address(), data(1, LONGEST)), "A full peer must not block the others");
        awaitCount(b, sentByA);
        awaitCount(a, sentByB);
        awaitCount(other, 1);

        assertEquals(range(sentByA), b.numbers);
        assertEquals(range(sentByB), a.numbers);
    }

    @Test
    void shouldSendProbesAcksHandshakesAndDeparturesAheadOfBulkData() throws IOException
    {
        final ServerSocketChannel server = listen();
        final Node node = node();
        node.send(addressOf(server), data(0, SHORT));
        read(accept(server), 1);
        fill(node, addressOf(server));

        final byte[] padded = packet(PacketFlyweight.PUSH_MESSAGE, 3, LONGEST);
        PacketFlyweight.padding(new UnsafeBuffer(padded), 0, LONGEST - 54);
        final byte[] departure = packet(PacketFlyweight.PULL_SYNC, 5, SHORT);
        PacketFlyweight.flags(new UnsafeBuffer(departure), 0, PacketFlyweight.LEAVING);
        final byte[][] urgent = {
            preamble(node.address()), departure, packet(PacketFlyweight.PUSH_ACK, 1, SHORT),
            packet(PacketFlyweight.PUSH_MESSAGE, 2, 54), padded, packet(PacketFlyweight.KEY_EXCHANGE, 4, 1_100)};
        for (int i = 1; i < urgent.length; i++)
        {
            node.send(addressOf(server), packet(PacketFlyweight.PULL_SYNC, 0, 55));
            node.send(addressOf(server), packet(PacketFlyweight.PUSH_MESSAGE, 0, 86));
            assertTrue(node.send(addressOf(server), urgent[i]));
        }

        assertArrayEquals(frames(urgent), read(accept(server), frames(urgent).length));
    }

    @Test
    void shouldReassembleFramesThatAreSplitAtEveryByte() throws IOException
    {
        final Node node = node();
        final List<SocketChannel> sockets = List.of(connect(node, new byte[0]), connect(node, new byte[0]));
        final List<byte[]> streams = List.of(
            frames(preamble(CLAIMED), data(1, 38), data(3, 300)),
            frames(preamble("10.9.9.9:1"), data(2, 39), data(4, 299)));
        for (int i = 0; i < streams.get(0).length; i++)
        {
            for (int j = 0; j < sockets.size(); j++)
            {
                sockets.get(j).setOption(StandardSocketOptions.TCP_NODELAY, true);
                write(sockets.get(j), new byte[]{streams.get(j)[i]});
                poll();
            }
        }
        awaitCount(node, 4);

        assertEquals(List.of(1, 2, 3, 4), node.numbers.stream().sorted().toList());
        assertEquals("10.9.9.9:1", node.senders.get(node.numbers.indexOf(4)));
    }

    @Test
    void shouldLimitThePacketsOfAPollAndServeConnectionsInTurn() throws IOException
    {
        final Node node = node();
        final SocketChannel busy = connect(node, frames(preamble(CLAIMED), data(0, SHORT)));
        final SocketChannel quiet = connect(node, frames(preamble(CLAIMED), data(0, SHORT)));
        awaitCount(node, 2);
        node.isPaused = true;
        final ByteBuffer bulk = ByteBuffer.wrap(frames(data(1, SHORT)));
        write(quiet, frames(data(2, SHORT)));

        // The busy connection receives faster than the node reads.
        for (int pollCount = 0; !node.numbers.contains(2); pollCount++)
        {
            for (int i = 0; i < 2 * LIMIT; i++)
            {
                busy.write(bulk.hasRemaining() ? bulk : bulk.clear());
            }
            final int before = node.numbers.size();
            node.transport.poll(node, LIMIT);
            assertTrue(node.numbers.size() - before <= LIMIT);
            assertTrue(pollCount < 50, "The quiet connection should get its turn");
        }
    }

    @Test
    void shouldOpenOnlyAFewConnectionsInOnePoll() throws IOException
    {
        final Node node = node();
        final List<ServerSocketChannel> servers = new ArrayList<>();
        for (int i = 0; i < 20; i++)
        {
            servers.add(listen());
            node.send(addressOf(servers.get(i)), data(i, SHORT));
        }

        assertEquals(LIMIT / Reactor.CONNECTION_COST, node.transport.poll(node, LIMIT));

        assertEquals(null, servers.get(LIMIT / Reactor.CONNECTION_COST).accept());
        assertEquals(0, read(accept(servers.get(19)), 1)[0]);
    }

    @Test
    void shouldContinueAfterTheHandlerHasThrown() throws IOException
    {
        final Node node = node();
        node.afterPacket = () ->
        {
            node.afterPacket = () -> {};
            throw new IllegalStateException("handler");
        };
        final byte[] frames = frames(preamble(CLAIMED), data(1, SHORT), data(2, SHORT));

        assertThrows(IllegalStateException.class, () ->
        {
            connect(node, frames);
            awaitCount(node, 2);
        });
        awaitCount(node, 2);

        assertEquals(List.of(1, 2), node.numbers);
    }

    @Test
    void shouldCloseFromWithinTheHandler() throws IOException
    {
        final Node node = node();
        node.afterPacket = node.transport::close;

        awaitClosed(connect(node, frames(preamble(CLAIMED), data(1, SHORT), data(2, SHORT))));

        assertEquals(List.of(1), node.numbers);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldCloseInAnyOrderAndStateWithoutLeavingADescriptor() throws IOException
    {
        node().transport.close(); // The JDK keeps a descriptor from its first use of a socket.
        final long before = networkDescriptorCount();
        final Random random = new Random(1);
        for (int pollCount = 0; pollCount < 12; pollCount++)
        {
            final List<Node> nodes = new ArrayList<>(List.of(node(), node(), node()));
            nodes.forEach(from -> nodes.forEach(to -> from.send(to.address(), data(1, SHORT))));
            for (int i = 0; i < pollCount; i++)
            {
                nodes.forEach(node -> node.transport.poll(node, Reactor.CONNECTION_COST));
            }

            Collections.shuffle(nodes, random);
            for (final Node node : nodes)
            {
                final int handle = node.transport.resolve(nodes.get(2).address());
                node.transport.close();
                nodes.forEach(other -> other.transport.poll(other, LIMIT));
                node.transport.close();
                node.transport.flush();
                node.transport.wakeUp();
                node.transport.select(Long.MAX_VALUE);
                assertEquals(
                    PacketTransport.FAILED, node.transport.send(handle, new UnsafeBuffer(data(1, SHORT)), 0, SHORT));
                assertEquals(List.of(), node.errors);
            }
            assertEquals(before, networkDescriptorCount());
        }
    }

    @Test
    void shouldWriteQueuedPacketsBeforeClosing()
    {
        final Node a = node();
        final Node b = node();
        a.send(b.address(), data(0, SHORT));
        awaitCount(b, 1);

        a.transport.send(a.transport.resolve(b.address()), new UnsafeBuffer(data(1, SHORT)), 0, SHORT);
        a.transport.close();
        awaitCount(b, 2);

        assertEquals(range(2), b.numbers);
    }

    @Test
    void shouldExplainThatThePortIsInUse()
    {
        final String address = node().address();

        final String message = assertThrows(UncheckedIOException.class, () -> node(address)).getMessage();

        assertTrue(message.startsWith("Cannot bind to " + address + ": the port is already in use"), message);
    }

    @Test
    void shouldNotSleepWhileAConnectionHasToBeOpened()
    {
        final Node node = node();
        clock.advance(-Long.MAX_VALUE / 2); // No tick ends the sleep.
        node.send(node.address(), data(1, SHORT));

        for (int i = 0; node.numbers.isEmpty(); i++)
        {
            node.transport.select(Long.MAX_VALUE / 2);
            node.transport.poll(node, LIMIT);
            assertFalse(i > 10, "Each wake-up should make progress");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:0", "[::1]:0"})
    void shouldAllocateNothingInSteadyState(final String address)
    {
        assumeTrue(!address.startsWith("[") || hasV6());
        final TcpTransport hub = node(address).transport;
        final TcpTransport[] peers = {node(address).transport, node(address).transport};
        final int[] handles = {hub.resolve(peers[0].localAddress()), hub.resolve(peers[1].localAddress())};
        final PacketHandler[] echoes = {peers[0]::send, peers[1]::send};
        List.of(peers).forEach(peer -> peer.resolve(hub.localAddress()));
        final UnsafeBuffer data = new UnsafeBuffer(data(1, 1_400));
        final UnsafeBuffer ack = new UnsafeBuffer(packet(PacketFlyweight.PUSH_ACK, 1, SHORT));
        final int[] count = new int[1];
        final PacketHandler counter = (from, buffer, offset, length) -> count[0]++;

        Allocation.assertEndsAtZero(40, () ->
        {
            for (int i = 0; i < 2_000; i++)
            {
                final int peer = i % 2;
                clock.advance(Reactor.TICK_NS / 100);
                hub.send(handles[peer], data, 0, data.capacity());
                hub.send(handles[peer], ack, 0, ack.capacity());
                hub.flush();
                for (count[0] = 0; count[0] < 2; hub.poll(counter, LIMIT))
                {
                    peers[peer].poll(echoes[peer], LIMIT);
                    peers[peer].flush();
                }
            }
        });
    }

    /** Sends packets that are numbered from 1 until one is dropped, and returns the number of that packet. */
    private static int fill(final Node sender, final String to)
    {
        int number = 1;
        while (sender.send(to, data(number, LONGEST - number % 7)))
        {
            number++;
        }
        return number;
    }

    private static List<Integer> range(final int end)
    {
        return IntStream.range(0, end).boxed().toList();
    }

    private boolean hasV6()
    {
        try
        {
            return node("[::1]:0") != null;
        }
        catch (final UncheckedIOException ignore)
        {
            return false;
        }
    }

    private static long networkDescriptorCount() throws IOException
    {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd")))
        {
            return descriptors.filter(TcpTransportTest::isSocketOrSelector).count();
        }
    }

    private static boolean isSocketOrSelector(final Path descriptor)
    {
        try
        {
            return Files.readSymbolicLink(descriptor).toString().matches("(socket|anon_inode|pipe):.*");
        }
        catch (final IOException ignore)
        {
            return false; // The JVM's own threads briefly open files, so a descriptor may have been closed meanwhile.
        }
    }
}
