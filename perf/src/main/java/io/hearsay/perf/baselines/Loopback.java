package io.hearsay.perf.baselines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;

import org.agrona.CloseHelper;

/**
 * Provides addresses and ports on the loopback interface, which carries all benchmark traffic.
 */
final class Loopback
{
    static final String HOST = "127.0.0.1";

    /** The socket buffer length in bytes for all compared systems. It equals Hearsay's default. */
    static final int SOCKET_BUFFER_LENGTH = 2 * 1024 * 1024;

    private Loopback()
    {
    }

    static int freePort()
    {
        return freePorts(1)[0];
    }

    /** Returns distinct UDP ports that are currently free. */
    static int[] freePorts(final int count)
    {
        // Keep all sockets open until the end, so that the kernel cannot assign a port twice.
        final List<DatagramChannel> channels = new ArrayList<>();
        try
        {
            for (int i = 0; i < count; i++)
            {
                channels.add(DatagramChannel.open());
                channels.get(i).bind(any());
            }
            final int[] ports = new int[count];
            for (int i = 0; i < count; i++)
            {
                ports[i] = ((InetSocketAddress)channels.get(i).getLocalAddress()).getPort();
            }
            return ports;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        finally
        {
            CloseHelper.closeAll(channels);
        }
    }

    static InetSocketAddress any()
    {
        return address(0);
    }

    static InetSocketAddress address(final int port)
    {
        return new InetSocketAddress(HOST, port);
    }
}
