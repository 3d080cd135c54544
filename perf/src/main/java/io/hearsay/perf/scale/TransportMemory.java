package io.hearsay.perf.scale;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.testing.MemoryFootprint;
import io.hearsay.internal.core.testing.MemoryGrowth;
import io.hearsay.internal.core.testing.TestCounters;
import io.hearsay.internal.net.UdpTransport;
import io.hearsay.perf.rig.Results;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Measures the memory that the UDP transport uses per address and per connected socket, excluding kernel memory.
 */
final class TransportMemory
{
    private static final String LOOPBACK = "127.0.0.1:0";
    private static final int FIRST_ADDRESSES = 64;
    private static final int LAST_ADDRESSES = 4_096;
    private static final int FIRST_CHANNELS = 4;
    private static final int MAX_ROUNDS = 1_000_000;
    private static final PacketHandler IGNORE = (address, buffer, offset, length) -> {};
    private static final ErrorHandler THROW = (throwable) -> { throw new IllegalStateException(throwable); };

    private final Settings settings = new Settings().conclude();
    private final EngineCounters counters = TestCounters.create();
    private final UnsafeBuffer datagram = new UnsafeBuffer(ByteBuffer.allocateDirect(Long.BYTES));
    private final List<DatagramChannel> peers = new ArrayList<>();
    private int known;

    private TransportMemory()
    {
    }

    static void addTo(final Results results) throws IOException
    {
        MemoryRig.add(results, "address in the transport", new TransportMemory().ofAddresses());
        MemoryRig.add(results, "connected channel, excluding kernel memory", new TransportMemory().ofChannels());
    }

    private MemoryGrowth ofAddresses()
    {
        try (UdpTransport transport = UdpTransport.bind(LOOPBACK, settings, counters, THROW))
        {
            return MemoryGrowth.measure(FIRST_ADDRESSES, LAST_ADDRESSES, (count) ->
            {
                for (; known < count; known++)
                {
                    transport.resolve("127.0." + (known >> 8) + '.' + (known & 0xFF) + ":7400");
                }
                return length(transport);
            });
        }
    }

    private MemoryGrowth ofChannels() throws IOException
    {
        final int lastCount = UdpTransport.MAX_CONNECTED;
        try (UdpTransport transport = UdpTransport.bind(LOOPBACK, settings, counters, THROW))
        {
            final InetSocketAddress target = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), Integer.parseInt(transport.localAddress().split(":")[1]));
            final int[] handles = new int[lastCount];
            for (int i = 0; i < lastCount; i++)
            {
                final DatagramChannel peer = DatagramChannel.open();
                peers.add(peer);
                peer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                final InetSocketAddress local = (InetSocketAddress)peer.getLocalAddress();
                handles[i] = transport.resolve("127.0.0.1:" + local.getPort());
            }
            return MemoryGrowth.measure(FIRST_CHANNELS, lastCount, (count) ->
            {
                for (; known < count; known++)
                {
                    connect(transport, handles[known], peers.get(known), target);
                }
                return length(transport);
            });
        }
        finally
        {
            CloseHelper.quietCloseAll(peers);
        }
    }

    /** Exchanges datagrams with a peer until the transport assigns it a dedicated connected socket. */
    private void connect(
        final UdpTransport transport, final int handle, final DatagramChannel peer, final InetSocketAddress target)
    {
        final long before = transport.connectedCount();
        try
        {
            for (int i = 0; transport.connectedCount() == before; i++)
            {
                if (i == MAX_ROUNDS)
                {
                    throw new IllegalStateException(
                        "The transport did not connect a socket to the peer after " + MAX_ROUNDS + " datagrams.");
                }
                peer.send(ByteBuffer.allocate(1), target);
                transport.poll(IGNORE, GossipAgent.RECEIVE_LIMIT);
                transport.send(handle, datagram, 0, 1);
                transport.flush();
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private long length(final UdpTransport transport)
    {
        return new MemoryFootprint().exclude(counters, THROW).add(transport).length();
    }
}
