package io.hearsay.internal.net;

import java.io.IOException;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.net.WatchFixture.Node;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TcpExitWatchTest extends ExitWatchTest
{
    TcpExitWatchTest()
    {
        super(true);
    }

    @Test
    void shouldResetAWatcherSilentlyIfDisabled() throws IOException
    {
        final Node node = net.node(NetFixture.V4, false);

        assertEquals(WatchFixture.RESET, net.awaitEnd(net.connect("127.0.0.1", node)));
        assertEquals(0, node.counters.get(CounterDescriptor.CONNECTIONS_REJECTED));
    }

    @Test
    void shouldKeepTheConnectionsToTheOwnAddressOfANode() throws IOException
    {
        final int handle = watcher.watch(net.node(NetFixture.V4, true).address);
        assertEquals(handle, watcher.transport.openFlow(handle));

        watcher.awaitWatched(1);

        assertEquals(PacketTransport.NULL_ADDRESS, watcher.transport.openFlow(handle));
    }
}
