package io.hearsay.perf.baselines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;

import org.agrona.CloseHelper;

/**
 * The loopback interface, on which all clusters run.
 */
final class Loopback
{
    static final String HOST = "127.0.0.1";

    /** Length of each socket buffer in bytes, for all systems: the default of Hearsay. */
    static final int SOCKET_BUFFER_LENGTH = 2 * 1024 * 1024;

    /** Last word of the variants that send to a multicast group. */
    static final String MULTICAST = "multicast";

    /** Aeron wants an odd one. */
    private static final String GROUP = "239.255.77.7";
    private static final int PORT_DISTANCE = 20_000;

    private Loopback()
    {
    }

    static int freePort()
    {
        return freePorts(1)[0];
    }

    /** Different UDP ports that are free now. */
    static int[] freePorts(final int count)
    {
        // All are open at the same time, so that no port comes twice.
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

    /** A multicast group that all processes of a cluster agree on. */
    static InetSocketAddress group(final ProcessLayout site)
    {
        final int port = site.isOneProcess() ? freePort() : site.port(0);
        return new InetSocketAddress(
            GROUP, site.isOneProcess() ? port : port > PORT_DISTANCE ? port - PORT_DISTANCE : port + PORT_DISTANCE);
    }

    static NetworkInterface networkInterface() throws IOException
    {
        return NetworkInterface.getByInetAddress(any().getAddress());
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
