package io.hearsay.internal.net;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.Map;

import org.agrona.CloseHelper;
import org.jspecify.annotations.NullMarked;

import static java.util.concurrent.TimeUnit.SECONDS;

/** Operations on TCP sockets that both transports need. Thread-safe. */
@NullMarked
public final class TcpSockets
{
    /** The kernel retransmits a SYN after one second, and waits at least two more before it reports a timeout. */
    private static final long MIN_KERNEL_TIMEOUT_NS = SECONDS.toNanos(2);

    /**
     * The times are in seconds, and stay below the four minutes after which some NAT gateways drop an idle connection.
     * The options are found by name, because they depend on the operating system and on the module jdk.net.
     */
    private static final Map<String, Integer> KEEPALIVE_OPTIONS =
        Map.of("TCP_KEEPIDLE", 60, "TCP_KEEPINTERVAL", 10, "TCP_KEEPCOUNT", 3);

    private TcpSockets()
    {
    }

    /**
     * Returns true if a connection attempt has failed with ECONNREFUSED. The JDK throws the same exception for
     * ETIMEDOUT, and the C library may translate the message, so an early failure counts in any language.
     *
     * @param elapsedNs the time since the start of the attempt.
     */
    public static boolean isRefusal(final IOException error, final long elapsedNs)
    {
        return error instanceof ConnectException &&
            (elapsedNs < MIN_KERNEL_TIMEOUT_NS || String.valueOf(error.getMessage()).contains("refused"));
    }

    /** Returns true if a TCP socket cannot be bound to an address. The test does not listen there. */
    static boolean isTaken(final InetSocketAddress address)
    {
        try (SocketChannel channel = SocketChannel.open(LocalAddress.familyOf(address)))
        {
            channel.bind(address);
            return false;
        }
        catch (final IOException ex)
        {
            return true;
        }
    }

    /** Closes a connection with RST instead of FIN. */
    static void reset(final SocketChannel channel)
    {
        try
        {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        }
        catch (final IOException ignore)
        {
            // Some systems reject options once the peer has reset the connection, which has the same effect.
        }
        CloseHelper.quietClose(channel);
    }

    /** Makes the kernel probe an idle connection, which keeps it in NAT tables and ends it if it is half-open. */
    @SuppressWarnings("unchecked")
    static void keepAlive(final SocketChannel channel) throws IOException
    {
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        for (final SocketOption<?> option : channel.supportedOptions())
        {
            final Integer value = KEEPALIVE_OPTIONS.get(option.name());
            if (value != null)
            {
                channel.setOption((SocketOption<Integer>)option, value);
            }
        }
    }
}
