package io.hearsay.internal.tcp;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.tcp.OutboundConnection.MAX_TIMEOUT_NS;
import static io.hearsay.internal.tcp.OutboundConnection.MIN_TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that failed connections are replaced. The failures come from plain sockets that play the peer. */
@Timeout(60)
class TcpRecoveryTest extends TcpFixture
{
    private static final byte[] HEARTBEAT = {Framing.HEARTBEAT};

    private final Node node = node();

    @Test
    void shouldReportRefusedConnectionsAndRetryWithBackoff()
    {
        final String address = closedAddress();
        final List<Long> delaysMs = new ArrayList<>();
        for (int attempt = 1; attempt <= 10; attempt++)
        {
            long delayMs = 0;
            for (; !node.send(address, data(attempt, SHORT)); delayMs++)
            {
                clock.advance(MS_NS);
            }
            delaysMs.add(delayMs);
            await(() -> node.unreachable.size() == delaysMs.size(), "the refusal");
        }

        assertEquals(List.of(0L, 0L, 10L, 20L, 40L, 80L, 160L, 320L, 500L, 500L), delaysMs);
        assertEquals(address, node.unreachable.get(0));
        assertEquals(10, node.count(CounterDescriptor.SEND_FAILED));
        assertEquals(List.of(), node.errors);
    }

    @Test
    void shouldEndTheBackoffWhenThePeerConnects()
    {
        final String address = closedAddress();
        while (node.send(address, data(1, SHORT)))
        {
            final int count = node.unreachable.size();
            await(() -> node.unreachable.size() > count, "the refusal");
        }

        final Node peer = node(address);
        peer.send(node.address(), data(1, SHORT));
        awaitCount(node, 1);

        assertTrue(node.send(address, data(2, SHORT)));
        awaitCount(peer, 1);
    }

    @Test
    void shouldBackOffIfAProxyAcceptsConnectionsAndClosesThem() throws IOException
    {
        final ServerSocketChannel proxy = listen();
        for (int attempt = 0; attempt < 2; attempt++)
        {
            final SocketChannel socket = sendAndAccept(proxy);
            socket.shutdownOutput();
            awaitClosed(socket);
        }

        assertFalse(node.send(addressOf(proxy), data(1, SHORT)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"close", "reset", "garbage"})
    void shouldReplaceAWorkingConnectionAtOnce(final String failure) throws IOException
    {
        final ServerSocketChannel server = listen();
        for (int i = 0; i < 5; i++)
        {
            final SocketChannel socket = sendAndAccept(server);
            write(socket, HEARTBEAT);
            run(MIN_TIMEOUT_NS);
            switch (failure)
            {
                case "close" -> socket.close();
                case "reset" -> socket.setOption(StandardSocketOptions.SO_LINGER, 0).close();
                default -> write(socket, "HTTP/1.1 400".getBytes());
            }
            poll();
        }

        assertEquals(List.of(), node.errors);
    }

    /** A firewall that has lost its state, or a host that has lost power, looks like this peer. */
    @Test
    void shouldReplaceASilentConnectionAfterTimeoutsThatDouble() throws IOException
    {
        final ServerSocketChannel server = listen();
        for (final long timeoutMs : List.of(800, 1_600, 3_200, 5_000, 5_000))
        {
            assertReplacedAfter(timeoutMs * MS_NS, sendAndAccept(server));
        }

        final SocketChannel socket = sendAndAccept(server);
        write(socket, HEARTBEAT);
        run(10 * MAX_TIMEOUT_NS);
        assertFalse(isClosed(socket), "A connection without new data needs no heartbeat");
        node.send(addressOf(server), data(2, SHORT));
        assertReplacedAfter(MIN_TIMEOUT_NS, socket);
    }

    /** Behind a path that drops large packets, each new connection carries its first small packets. */
    @Test
    void shouldExtendTheTimeoutAndReportIfConnectionsKeepStallingAfterTheyHaveWorked() throws IOException
    {
        final ServerSocketChannel server = listen();
        for (final long timeoutMs : List.of(800, 1_600, 3_200, 5_000, 5_000))
        {
            final SocketChannel socket = sendAndAccept(server);
            confirmAndSend(server, socket);
            assertReplacedAfter(timeoutMs * MS_NS, socket);
            assertEquals(timeoutMs == 5_000 ? 1 : 0, node.errors.size());
        }
        assertTrue(node.errors.get(0).getMessage().contains("MTU"), node.errors::toString);

        final SocketChannel stable = sendAndAccept(server);
        write(stable, HEARTBEAT);
        run(OutboundConnection.STABLE_NS);
        confirmAndSend(server, stable);
        assertReplacedAfter(MIN_TIMEOUT_NS, stable);
    }

    @Test
    void shouldExtendTheTimeoutByTheDelayOfThePath() throws IOException
    {
        final ServerSocketChannel server = listen();
        final SocketChannel socket = sendAndAccept(server);
        run(700 * MS_NS);
        write(socket, HEARTBEAT);
        poll();

        node.send(addressOf(server), data(2, SHORT));

        assertReplacedAfter(MIN_TIMEOUT_NS + 700 * MS_NS, socket);
    }

    @Test
    void shouldKeepAConnectionWhileTheQueueOfItsPathGrows() throws IOException
    {
        final ServerSocketChannel server = listen();
        final SocketChannel socket = sendAndAccept(server);
        for (final long delayMs : List.of(600, 1_200, 1_800))
        {
            confirmAndSend(server, socket);
            run(delayMs * MS_NS);
            assertFalse(isClosed(socket));
        }
    }

    @Test
    void shouldKeepAConnectionWhoseHeartbeatArrivedDuringALocalPause() throws IOException
    {
        final SocketChannel socket = sendAndAccept(listen());
        node.isPaused = true;
        connect(node, new byte[0]);
        node.transport.poll(node, 0); // The listener now waits for its turn, so the next poll does not select.
        write(socket, HEARTBEAT);
        clock.advance(MAX_TIMEOUT_NS);

        node.isPaused = false;
        poll();

        assertFalse(isClosed(socket));
    }

    @Test
    void shouldRespondToDataWithOneHeartbeatPerTick() throws IOException
    {
        final SocketChannel socket = connect(node, frames(preamble(CLAIMED), data(1, SHORT)));
        write(socket, frames(data(2, SHORT)));
        awaitCount(node, 2);
        run(5 * Reactor.TICK_NS);
        write(socket, new byte[1]); // On a slow link, even a part of a frame is progress.
        run(5 * Reactor.TICK_NS);
        socket.shutdownOutput();

        assertArrayEquals(new byte[]{Framing.HEARTBEAT, Framing.HEARTBEAT}, read(socket, 2));
        awaitClosed(socket);
    }

    @Test
    void shouldCloseIdleAndHalfOpenConnections() throws IOException
    {
        final ServerSocketChannel server = listen();
        final SocketChannel outbound = sendAndAccept(server);
        write(outbound, HEARTBEAT);
        final SocketChannel inbound = connect(node, frames(preamble(CLAIMED), data(1, SHORT)));
        awaitCount(node, 1);

        run(OutboundConnection.MAX_IDLE_NS + Reactor.TICK_NS);
        awaitClosed(outbound);
        assertFalse(isClosed(inbound));
        run(InboundConnection.MAX_IDLE_NS - OutboundConnection.MAX_IDLE_NS);
        awaitClosed(inbound);

        sendAndAccept(server);
        assertEquals(0, node.count(CounterDescriptor.CONNECTIONS_REJECTED));
    }

    @Test
    void shouldReconnectToASeedThatMayBeALoadBalancer() throws IOException
    {
        final ServerSocketChannel server = listen();
        final SocketChannel first = sendAndAccept(server);

        final int seed = node.transport.resolve(addressOf(server));
        assertEquals(seed, node.transport.openFlow(seed));

        awaitClosed(first);
        sendAndAccept(server);
    }

    @Test
    void shouldOpenAFlowDuringABackoff() throws IOException
    {
        final Node absent = node();
        final int seed = node.transport.resolve(absent.address());
        absent.transport.close();
        while (node.send(absent.address(), data(1, SHORT)))
        {
            final int count = node.unreachable.size();
            await(() -> node.unreachable.size() > count, "the refusal");
        }
        node.unreachable.clear();

        assertEquals(seed, node.transport.openFlow(seed));

        assertTrue(node.send(absent.address(), data(1, SHORT)));
        await(() -> !node.unreachable.isEmpty(), "the refusal");
    }

    private void confirmAndSend(final ServerSocketChannel server, final SocketChannel socket) throws IOException
    {
        write(socket, HEARTBEAT);
        poll();
        node.send(addressOf(server), data(2, SHORT));
    }

    private void assertReplacedAfter(final long timeoutNs, final SocketChannel socket)
    {
        run(timeoutNs - Reactor.TICK_NS);
        assertFalse(isClosed(socket), "The connection was closed too early");
        run(Reactor.TICK_NS);
        awaitClosed(socket);
    }

    /** Sends a packet, and asserts that it arrives on a new connection. */
    private SocketChannel sendAndAccept(final ServerSocketChannel server) throws IOException
    {
        assertTrue(node.send(addressOf(server), data(1, SHORT)));
        final SocketChannel socket = accept(server);
        final byte[] expected = frames(preamble(node.address()), data(1, SHORT));
        assertArrayEquals(expected, read(socket, expected.length));
        return socket;
    }

    private String closedAddress()
    {
        final Node closed = node();
        closed.transport.close();
        return closed.address();
    }
}
