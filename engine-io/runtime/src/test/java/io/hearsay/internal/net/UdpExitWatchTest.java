package io.hearsay.internal.net;

import java.io.IOException;
import java.net.BindException;
import java.nio.channels.ServerSocketChannel;

import io.hearsay.internal.net.WatchFixture.Node;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

class UdpExitWatchTest extends ExitWatchTest
{
    UdpExitWatchTest()
    {
        super(false);
    }

    @Test
    void shouldStillWatchPeersIfTheTcpPortIsTaken() throws IOException
    {
        final Node node = net.node(NetFixture.V4, false);
        final UdpTransport udp = (UdpTransport)node.transport;
        try (ServerSocketChannel other = ServerSocketChannel.open())
        {
            other.bind(NetFixture.target(udp));
            udp.enableWatching();

            assertThrows(BindException.class, udp::openWatchPort);

            assertFalse(udp.isWatchable());
            node.watch(watcher.address);
            node.awaitWatched(1);
        }
    }
}
