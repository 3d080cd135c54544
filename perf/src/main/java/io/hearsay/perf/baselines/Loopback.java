package io.hearsay.perf.baselines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;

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

    /** Returns a UDP port that is currently free. */
    static int freePort()
    {
        try (DatagramChannel channel = DatagramChannel.open())
        {
            return ((InetSocketAddress)channel.bind(any()).getLocalAddress()).getPort();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    static InetSocketAddress any()
    {
        return new InetSocketAddress(HOST, 0);
    }
}
