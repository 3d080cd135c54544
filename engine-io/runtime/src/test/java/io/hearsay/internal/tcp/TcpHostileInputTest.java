package io.hearsay.internal.tcp;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.tcp.InboundConnection.AUTHENTICATION_TIMEOUT_NS;
import static io.hearsay.internal.tcp.Listener.MAX_UNAUTHENTICATED;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the limits on connections from unknown hosts. */
@Timeout(60)
class TcpHostileInputTest extends TcpFixture
{
    private final Node node = node();

    @ParameterizedTest
    @ValueSource(ints = {0, 26, 37, 8_193, 65_535})
    void shouldCloseAndCountAConnectionWithAnInvalidLength(final int length) throws IOException
    {
        final byte[] valid = frames(preamble(CLAIMED), data(1, SHORT));

        awaitClosed(connect(node, ByteBuffer.allocate(valid.length + 2).put(valid).putChar((char)length).array()));

        assertEquals(List.of(1), node.numbers);
        assertEquals(1, rejectedCount());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:7400", "10.0.0.1:0", "224.0.0.1:7400", "255.255.255.255:1", "[fd00::1]:7400"})
    void shouldRejectASenderToWhichItCannotRespond(final String address) throws IOException
    {
        awaitClosed(connect(node, frames(preamble(address), data(1, SHORT))));

        assertEquals(List.of(), node.numbers);
        assertEquals(1, rejectedCount());
    }

    @Test
    void shouldReportOtherProtocolsOnce() throws IOException
    {
        final byte[] otherVersion = preamble(CLAIMED);
        otherVersion[7] = 2;
        awaitClosed(connect(node, frames(otherVersion, data(1, SHORT))));
        assertEquals(List.of(), node.errors);
        for (int i = 0; i < 10; i++)
        {
            awaitClosed(connect(node, "PROXY TCP4 10.0.0.1 10.0.0.2 40000 7400\r\n".getBytes(US_ASCII)));
        }

        assertEquals(11, rejectedCount());
        assertEquals(1, node.errors.size());
        assertTrue(node.errors.get(0).getMessage().contains("PROXY protocol"), node.errors::toString);
    }

    @Test
    void shouldIgnoreAHealthCheckThatOnlyConnects() throws IOException
    {
        for (int i = 0; i < 5; i++)
        {
            final SocketChannel socket = connect(node, new byte[0]);
            socket.shutdownOutput();
            awaitClosed(socket);
        }

        assertEquals(0, rejectedCount());
        assertEquals(List.of(), node.errors);
    }

    @Test
    void shouldLimitTheLifetimeOfConnectionsThatDoNotAuthenticate() throws IOException
    {
        final SocketChannel idle = connect(node, new byte[0]);
        final SocketChannel trickling = connect(node, frames(preamble(CLAIMED)));
        final SocketChannel forging = connect(node, frames(preamble(CLAIMED)));
        final SocketChannel member = connect(node, frames(preamble(CLAIMED), data(FORGED, SHORT), data(1, SHORT)));
        final byte[] frame = frames(data(1, SHORT));
        for (int i = 0; i < 10; i++)
        {
            assertFalse(isClosed(idle) || isClosed(trickling) || isClosed(forging));
            write(trickling, new byte[]{frame[i]});
            write(forging, frames(data(FORGED, SHORT)));
            run(AUTHENTICATION_TIMEOUT_NS / 10);
        }

        List.of(idle, trickling, forging).forEach(this::awaitClosed);
        assertFalse(isClosed(member));
        assertEquals(2, rejectedCount(), "The protocol counts the forged packets");
    }

    @Test
    void shouldLimitTheBytesOfAConnectionThatDoesNotAuthenticate() throws IOException
    {
        final SocketChannel socket = connect(node, frames(preamble(CLAIMED)));
        for (int i = 0; i < 20; i++)
        {
            write(socket, frames(data(FORGED, LONGEST)));
        }

        awaitClosed(socket);
        assertEquals(InboundConnection.MAX_UNAUTHENTICATED_LENGTH / LONGEST + 1, node.numbers.size());
        assertEquals(1, rejectedCount());
    }

    @Test
    void shouldAdmitMembersWhileAnUnknownHostHoldsIdleConnections() throws IOException
    {
        final SocketChannel earlier = connect(node, frames(preamble(CLAIMED), data(1, SHORT)));
        awaitCount(node, 1);
        final List<SocketChannel> idle = openIdle(MAX_UNAUTHENTICATED + 20);

        node().send(node.address(), data(2, SHORT));
        awaitCount(node, 2);

        assertEquals(21, rejectedCount());
        idle.subList(0, 21).forEach(this::awaitClosed);
        assertFalse(isClosed(idle.get(21)));
        assertFalse(isClosed(earlier));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Other systems have only one loopback address.")
    void shouldNotDisplaceTheSlowHandshakeOfAnotherHost() throws IOException
    {
        final SocketChannel member = connect("127.0.0.2:0", node, frames(preamble(CLAIMED), data(FORGED, SHORT)));
        openIdle(MAX_UNAUTHENTICATED + 20);

        write(member, frames(data(1, SHORT)));

        await(() -> node.numbers.contains(1), "the member's first authentic packet");
        assertFalse(isClosed(member));
    }

    @Test
    void shouldLimitTheConnectionsThatReplayedPacketsHaveAuthenticated() throws IOException
    {
        final SocketChannel member = connect(node, frames(preamble(CLAIMED), data(0, SHORT)));
        final List<SocketChannel> replays = new ArrayList<>();
        for (int i = 1; i <= MAX_UNAUTHENTICATED; i++)
        {
            clock.advance(1);
            write(member, frames(data(i, SHORT)));
            replays.add(connect(node, frames(preamble(CLAIMED), data(i, SHORT))));
            awaitCount(node, 2 * i + 1);
        }

        awaitClosed(replays.get(0));
        assertFalse(isClosed(member));
        assertEquals(1, rejectedCount());
    }

    private List<SocketChannel> openIdle(final int count) throws IOException
    {
        final List<SocketChannel> sockets = new ArrayList<>();
        while (sockets.size() < count)
        {
            sockets.add(connect(node, new byte[0]));
        }
        poll();
        return sockets;
    }

    private long rejectedCount()
    {
        return node.count(CounterDescriptor.CONNECTIONS_REJECTED);
    }
}
