package io.hearsay.engine;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.net.AddressLiteral;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertTrue;

class SeedRetryTest
{
    /** The relay stands for a service address whose connection tracking sends the node's first flow nowhere. */
    @Tag("ci")
    @Test
    void shouldReachTheSeedFromANewPort(@TempDir final Path parent) throws IOException, InterruptedException
    {
        final Thread relay;
        try (DatagramChannel service = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
            GossipEngine seed = GossipEngine.launch(TestEngines.context(parent.resolve("seed")));
            GossipEngine node = GossipEngine.launch(TestEngines.context(parent.resolve("node"))
                .option("hearsay.probeInterval", "100ms").option("hearsay.peerTimeout", "300ms")
                .option("hearsay.discovery", AddressLiteral.format((InetSocketAddress)service.getLocalAddress()))))
        {
            relay = new Thread(() -> relay(service, addressOf(seed), addressOf(node)));
            relay.start();

            assertTrue(node.awaitMembers(2, 30, TimeUnit.SECONDS));
        }
        relay.join();
    }

    private static SocketAddress addressOf(final GossipEngine engine)
    {
        return AddressLiteral.parse(engine.localAddress(), 1);
    }

    private static void relay(final DatagramChannel service, final SocketAddress seed, final SocketAddress stale)
    {
        final ByteBuffer datagram = ByteBuffer.allocate(8_192);
        SocketAddress client = stale;
        try
        {
            while (service.isOpen())
            {
                final SocketAddress source = service.receive(datagram.clear());
                if (!source.equals(stale))
                {
                    if (!source.equals(seed))
                    {
                        client = source;
                    }
                    service.send(datagram.flip(), source.equals(seed) ? client : seed);
                }
            }
        }
        catch (final IOException ignore)
        {
            // The test has closed the channel.
        }
    }
}
