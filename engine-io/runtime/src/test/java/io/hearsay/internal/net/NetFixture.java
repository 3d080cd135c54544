package io.hearsay.internal.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.platform.Platform;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.agrona.concurrent.status.CountersReader;

import static org.junit.jupiter.api.Assertions.fail;

/**
 * Provides counters, an error list and plain UDP sockets for transport tests.
 */
final class NetFixture
{
    static final String V4 = "127.0.0.1:0";
    static final String V6 = "[::1]:0";
    static final PacketHandler IGNORE = (address, buffer, offset, length) -> {};

    private static final int MAX_ATTEMPTS = 2_000_000;

    final Settings settings = new Settings();
    final EngineCounters counters = newCounters();
    final List<Throwable> errors = new ArrayList<>();

    static EngineCounters newCounters()
    {
        final int count = CounterDescriptor.values().length;
        return new EngineCounters(new CountersManager(
            new UnsafeBuffer(ByteBuffer.allocateDirect(count * CountersReader.METADATA_LENGTH)),
            new UnsafeBuffer(ByteBuffer.allocateDirect(count * CountersReader.COUNTER_LENGTH))));
    }

    static boolean hasV6()
    {
        try
        {
            openSocket(V6).close();
            return true;
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            return false;
        }
    }

    static DatagramChannel openSocket(final String address) throws IOException
    {
        return openSocket(AddressLiteral.parse(address, 0));
    }

    static DatagramChannel openSocket(final InetSocketAddress address) throws IOException
    {
        final boolean isV4 = address.getAddress() instanceof Inet4Address;
        final DatagramChannel channel =
            DatagramChannel.open(isV4 ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
        channel.configureBlocking(false);
        return channel.bind(address);
    }

    static String addressOf(final DatagramChannel socket) throws IOException
    {
        return AddressLiteral.format((InetSocketAddress)socket.getLocalAddress());
    }

    static InetSocketAddress target(final UdpTransport transport)
    {
        return AddressLiteral.parse(transport.localAddress(), 1);
    }

    static InetAddress host(final String literal)
    {
        return AddressLiteral.parse(literal.indexOf(':') < 0 ? literal + ":1" : "[" + literal + "]:1", 1).getAddress();
    }

    static InetSocketAddress receive(final DatagramChannel socket, final ByteBuffer buffer)
    {
        try
        {
            return (InetSocketAddress)socket.receive(buffer);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    static UnsafeBuffer packet(final int length)
    {
        return new UnsafeBuffer(ByteBuffer.allocateDirect(length));
    }

    static void await(final BooleanSupplier condition)
    {
        for (int i = 0; i < MAX_ATTEMPTS; i++)
        {
            if (condition.getAsBoolean())
            {
                return;
            }
        }
        fail("The condition was still false after " + MAX_ATTEMPTS + " attempts");
    }

    static void awaitPackets(final PacketTransport transport, final PacketHandler handler, final int count)
    {
        final int[] dispatched = new int[1];
        await(() -> (dispatched[0] += transport.poll(handler, count - dispatched[0])) == count);
    }

    UdpTransport bind(final String address)
    {
        return UdpTransport.bind(address, settings, counters, errors::add);
    }

    UdpTransport bind(final String address, final int maxConnected)
    {
        return UdpTransport.bind(address, settings, counters, errors::add, maxConnected, SystemNanoClock.INSTANCE);
    }

    long count(final CounterDescriptor descriptor)
    {
        return counters.get(descriptor);
    }

    /** Sends datagrams from a socket until the transport opens a connected channel to that socket. */
    void connect(final UdpTransport transport, final DatagramChannel socket) throws IOException
    {
        if (!Platform.canSharePorts())
        {
            return; // The test continues with the unconnected channel.
        }

        final long before = transport.connectedCount();
        final InetSocketAddress to = target(transport);
        final ByteBuffer datagram = ByteBuffer.allocateDirect(8);
        for (int i = 0; i < 10_000 && transport.connectedCount() == before; i++)
        {
            socket.send(datagram.clear(), to);
            transport.poll(IGNORE, 16);
        }

        if (transport.connectedCount() == before)
        {
            fail("The transport did not open a connected channel: " + errors);
        }
        while (transport.poll(IGNORE, 16) > 0)
        {
            // Drain the queued datagrams.
        }
    }
}
