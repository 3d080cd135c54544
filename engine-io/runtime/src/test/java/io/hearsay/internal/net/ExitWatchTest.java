package io.hearsay.internal.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.host.ChannelSelector;
import io.hearsay.internal.net.WatchFixture.Node;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.net.WatchFixture.FIN;
import static io.hearsay.internal.net.WatchFixture.RESET;
import static io.hearsay.internal.net.WatchFixture.addressOf;
import static io.hearsay.internal.net.WatchFixture.greetingOf;
import static io.hearsay.internal.net.WatchFixture.tryRead;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** The behavior of watch connections that both transports share. */
@Timeout(60)
abstract class ExitWatchTest
{
    final WatchFixture net;
    Node watcher;

    ExitWatchTest(final boolean usesTcp)
    {
        net = new WatchFixture(usesTcp);
    }

    @BeforeEach
    void start() throws IOException
    {
        watcher = net.node();
    }

    @AfterEach
    void close()
    {
        net.close();
        assertEquals(List.of(), watcher.errors);
        assertEquals(0, watcher.watchedCount());
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1 127.0.0.1", "0.0.0.0 127.0.0.1", "[::1] [::1]", "[::] [::1]", "[::] 127.0.0.1"})
    void shouldReportTheEndOfAPeerAndThenItsRefusal(final String boundAndReached) throws IOException
    {
        final String[] hosts = boundAndReached.split(" ");
        assumeTrue(!hosts[0].startsWith("[") || NetFixture.hasV6());
        final Node node = net.node(hosts[0] + ":0", true);
        final Node peer = net.node(hosts[0] + ":0", true);
        assertTrue(peer.transport.isWatchable());
        final int handle = node.watch(peer.address.replace(hosts[0], hosts[1]));
        node.awaitWatched(1);

        peer.transport.close();
        net.await(() -> !node.events.isEmpty(), "the FIN");
        node.transport.checkPort(handle);
        net.await(() -> node.events.size() == 2, "the refusal");

        assertEquals(List.of("closed " + handle, "unreachable " + handle), node.events);
        assertEquals(0, node.watchedCount());
    }

    @Test
    void shouldWriteOnlyTheGreeting() throws IOException
    {
        final SocketChannel socket = net.connect("127.0.0.1", watcher);
        final String loopback = "00000000000000000000ffff7f000001";

        assertEquals(
            "6865617273617957%s%04x%s%04x"
                .formatted(loopback, socket.socket().getLocalPort(), loopback, socket.socket().getPort()),
            HexFormat.of().formatHex(net.read(socket, WatchGreeting.LENGTH)));
        net.advance(TimeUnit.HOURS.toNanos(1));
        assertEquals(0, tryRead(socket));
        watcher.transport.close();
        assertEquals(FIN, net.awaitEnd(socket));
    }

    @Test
    void shouldResetAWatcherThatSendsDataOrFin() throws IOException
    {
        final SocketChannel talking = net.connectAndGreet("127.0.0.1", watcher);
        final SocketChannel closing = net.connectAndGreet("127.0.0.1", watcher);

        talking.write(ByteBuffer.allocate(1));
        closing.shutdownOutput();

        assertEquals(RESET, net.awaitEnd(talking));
        assertEquals(RESET, net.awaitEnd(closing));
        assertEquals(List.of(), watcher.events);
    }

    @Test
    void shouldAcceptAGreetingThatArrivesInPieces() throws IOException
    {
        final ServerSocketChannel server = net.listen();
        watcher.watch(addressOf(server));
        final SocketChannel socket = net.accept(server);
        final ByteBuffer greeting = greetingOf(socket);

        for (int i = 1; i <= WatchGreeting.LENGTH; i++)
        {
            net.poll();
            assertEquals(0, watcher.watchedCount());
            socket.write(greeting.limit(i));
        }

        watcher.awaitWatched(1);
    }

    /** The offsets are those of the magic number, and of the last byte of each IP address and each port. */
    @ParameterizedTest
    @ValueSource(ints = {0, 23, 25, 41, 43})
    void shouldNotTrustAProxyOrAnotherProgram(final int differingOffset) throws IOException
    {
        final ServerSocketChannel server = net.listen();
        watcher.watch(addressOf(server));
        final SocketChannel socket = net.accept(server);
        final ByteBuffer greeting = greetingOf(socket);

        socket.write(greeting.put(differingOffset, (byte)(greeting.get(differingOffset) + 1)));

        assertEquals(RESET, net.awaitEnd(socket));
        net.advance(ExitWatch.WRONG_GREETING_BACKOFF_NS - 1);
        assertNull(net.tryAccept(server));
        assertEquals(0, watcher.watchedCount());
        net.advance(1);
        establish(server);
        assertEquals(List.of(), watcher.events);
    }

    @Test
    void shouldNotTrustAConnectionWithDataAfterTheGreeting() throws IOException
    {
        final ServerSocketChannel server = net.listen();
        watcher.watch(addressOf(server));
        final SocketChannel socket = establish(server);

        socket.write(ByteBuffer.allocate(1));
        socket.close();

        watcher.awaitWatched(0);
        net.poll();
        assertEquals(List.of(), watcher.events);
    }

    @Test
    void shouldIgnoreAFinBeforeTheWholeGreeting() throws IOException
    {
        final ServerSocketChannel server = net.listen();
        watcher.watch(addressOf(server));
        final SocketChannel socket = net.accept(server);

        socket.write(greetingOf(socket).limit(WatchGreeting.LENGTH - 1));
        socket.shutdownOutput();

        assertEquals(RESET, net.awaitEnd(socket));
        assertEquals(List.of(), watcher.events);
    }

    @Test
    void shouldReplaceAResetConnectionWithAGrowingBackoff() throws IOException
    {
        final ServerSocketChannel server = net.listen();
        watcher.watch(addressOf(server));
        SocketChannel socket = establish(server);
        for (final int backoffMs : new int[]{100, 200, 400, 800, 1_600, 3_200, 5_000, 5_000})
        {
            socket = assertReplacedAfter(TimeUnit.MILLISECONDS.toNanos(backoffMs), server, socket);
        }

        net.advance(ExitWatch.MAX_BACKOFF_NS);
        assertReplacedAfter(ExitWatch.MIN_BACKOFF_NS, server, socket);
        assertEquals(List.of(), watcher.events);
    }

    @Test
    void shouldReplaceAConnectionWithoutAGreeting() throws IOException
    {
        final ServerSocketChannel server = net.listen();
        watcher.watch(addressOf(server));
        final SocketChannel silent = net.accept(server);

        net.advance(ExitWatch.GREETING_TIMEOUT_NS);

        assertEquals(RESET, net.awaitEnd(silent));
        net.advance(ExitWatch.MIN_BACKOFF_NS);
        establish(server);
    }

    @Test
    void shouldWatchARestartedPeerWithoutReportingTheRefusalsInBetween() throws IOException
    {
        final Node peer = net.node();
        final int handle = watcher.watch(peer.address);
        watcher.awaitWatched(1);
        peer.transport.close();
        watcher.awaitWatched(0);
        for (int i = 0; i < 10; i++)
        {
            net.advance(ExitWatch.MAX_BACKOFF_NS);
        }

        net.node(peer.address, true);

        net.await(() ->
        {
            net.advance(ExitWatch.MIN_BACKOFF_NS);
            return watcher.watchedCount() == 1;
        }, "the new process to be watched");
        assertEquals(List.of("closed " + handle), watcher.events);
    }

    @Test
    void shouldAllocateNothingWhileAllWatchesAreEstablished() throws IOException
    {
        watcher.watch(net.node().address);
        watcher.awaitWatched(1);
        net.advance(ExitWatch.GREETING_TIMEOUT_NS);

        Allocation.assertEndsAtZero(40, () ->
        {
            for (int i = 0; i < 2_000; i++)
            {
                net.clock.advance(ExitWatch.MIN_BACKOFF_NS);
                watcher.transport.poll(watcher, 1);
            }
        });
    }

    @Test
    void shouldWakeUpForTheEndOfABackoff() throws IOException
    {
        final ServerSocketChannel server = net.listen();
        watcher.watch(addressOf(server));
        TcpSockets.reset(establish(server));
        watcher.awaitWatched(0);

        ((ChannelSelector)watcher.transport).select(TimeUnit.HOURS.toNanos(1));
    }

    @Test
    void shouldReplaceConnectionsWhenTheLocalAddressChanges() throws IOException
    {
        final ServerSocketChannel server = net.listen();
        watcher.watch(addressOf(server));
        final SocketChannel previous = establish(server);
        net.advance(ExitWatch.GREETING_TIMEOUT_NS);

        watcher.changeAddress.run();

        assertEquals(RESET, net.awaitEnd(previous));
        establish(server);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndAWatchWithAReset(final boolean isReleased) throws IOException
    {
        final ServerSocketChannel server = net.listen();
        final int handle = watcher.watch(addressOf(server));
        watcher.transport.watch(handle);
        final SocketChannel socket = establish(server);

        if (isReleased)
        {
            watcher.transport.release(handle);
        }
        else
        {
            watcher.transport.unwatch(handle);
        }

        assertEquals(RESET, net.awaitEnd(socket));
        net.advance(ExitWatch.WRONG_GREETING_BACKOFF_NS);
        assertNull(net.tryAccept(server));
        assertEquals(0, watcher.watchedCount());
    }

    @Test
    void shouldReportNothingForTheNextAddressOfAReleasedHandle() throws IOException
    {
        final Node peer = net.node();
        final int handle = watcher.watch(peer.address);
        watcher.awaitWatched(1);
        peer.transport.close();
        watcher.transport.checkPort(handle);
        while (watcher.watchedCount() > 0)
        {
            ((ChannelSelector)watcher.transport).select(1);
        }

        watcher.transport.release(handle);

        assertEquals(handle, watcher.transport.resolve(net.node().address));
        net.advance(ExitWatch.MAX_BACKOFF_NS);
        assertEquals(List.of(), watcher.events);
    }

    @Test
    void shouldCheckAnOpenPortWithOneConnectionAtATime() throws IOException
    {
        final ServerSocketChannel server = net.listen();
        final int handle = watcher.transport.resolve(addressOf(server));
        for (int i = 0; i < 2; i++)
        {
            watcher.transport.checkPort(handle);
            watcher.transport.checkPort(handle);

            final SocketChannel[] socket = new SocketChannel[1];
            net.await(() -> (socket[0] = net.tryAccept(server)) != null, "a connection");
            assertEquals(RESET, net.awaitEnd(socket[0]));
            assertNull(net.tryAccept(server));
        }
        assertEquals(List.of(), watcher.events);
    }

    @Test
    void shouldIgnoreWatchesBeyondTheLimit() throws IOException
    {
        for (int i = 0; i < ExitWatch.MAX_ADDRESSES; i++)
        {
            watcher.watch(addressOf(net.listen()));
        }
        final ServerSocketChannel server = net.listen();

        final int handle = watcher.watch(addressOf(server));

        net.poll();
        assertNull(net.tryAccept(server));
        watcher.transport.unwatch(0);
        watcher.transport.watch(handle);
        establish(server);
    }

    @Test
    void shouldNotWatchIfDisabled() throws IOException
    {
        final Node node = net.node(NetFixture.V4, false);
        final ServerSocketChannel server = net.listen();

        node.transport.checkPort(node.watch(addressOf(server)));

        net.poll();
        assertNull(net.tryAccept(server));
        assertFalse(node.transport.isWatchable());
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldKeepTheConnectionsOfMembersDuringAFlood() throws IOException
    {
        watcher.transport.resolve("127.0.0.1:1");
        watcher.transport.resolve("127.0.0.2:1");
        final SocketChannel member = net.connectAndGreet("127.0.0.1", watcher);
        final List<SocketChannel> flood = new ArrayList<>();
        for (int i = 0; i < 100; i++)
        {
            flood.add(net.connectAndGreet("127.0.1." + (1 + i), watcher));
        }
        assertEquals(RESET, net.awaitEnd(flood.remove(0)));
        for (int i = 0; i < 100; i++)
        {
            flood.add(net.connectAndGreet("127.0.0.1", watcher));
        }

        final SocketChannel lateMember = net.connectAndGreet("127.0.0.2", watcher);

        final int keptCount = Watchers.MAX_BEYOND_QUOTA + Watchers.QUOTA_PER_ADDRESS - 1;
        net.await(() -> flood.stream().filter(socket -> tryRead(socket) == 0).count() == keptCount, "the limit");
        assertEquals(200 - keptCount, watcher.counters.get(CounterDescriptor.CONNECTIONS_REJECTED));
        assertEquals(0, tryRead(member));
        assertEquals(0, tryRead(lateMember));
    }

    @Test
    void shouldAcceptAllMembersOfALargeClusterOnOneHost() throws IOException
    {
        for (int port = 1; port <= Watchers.MAX_CONNECTIONS; port++)
        {
            watcher.transport.resolve("127.0.0.1:" + port);
        }
        for (int i = 0; i < Watchers.MAX_CONNECTIONS; i++)
        {
            net.connectAndGreet("127.0.0.1", watcher);
        }
        assertEquals(0, watcher.counters.get(CounterDescriptor.CONNECTIONS_REJECTED));

        net.connect("127.0.0.1", watcher);

        net.await(() -> watcher.counters.get(CounterDescriptor.CONNECTIONS_REJECTED) == 1, "the limit");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldUseOnlyTheBoundAddress() throws IOException
    {
        final Node node = net.node("127.0.0.2:0", true);
        final ServerSocketChannel server = net.listen();
        node.watch(addressOf(server));
        final int other = watcher.transport.resolve(node.address.replace("127.0.0.2", "127.0.0.3"));

        watcher.transport.checkPort(other);

        assertEquals("127.0.0.2", ((InetSocketAddress)net.accept(server).getRemoteAddress()).getHostString());
        net.await(() -> watcher.events.contains("unreachable " + other), "the refusal");
    }

    private SocketChannel assertReplacedAfter(
        final long backoffNs, final ServerSocketChannel server, final SocketChannel socket) throws IOException
    {
        TcpSockets.reset(socket);
        watcher.awaitWatched(0);
        net.advance(backoffNs - 1);
        assertNull(net.tryAccept(server));
        net.advance(1);
        return establish(server);
    }

    private SocketChannel establish(final ServerSocketChannel server) throws IOException
    {
        final SocketChannel socket = net.accept(server);
        socket.write(greetingOf(socket));
        watcher.awaitWatched(1);
        return socket;
    }
}
