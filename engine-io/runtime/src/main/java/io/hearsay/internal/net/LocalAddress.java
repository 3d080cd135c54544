package io.hearsay.internal.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.ProtocolFamily;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.hearsay.internal.core.spi.Warning;

/**
 * The local address of a socket. This address determines which remote addresses the socket can reach. Immutable.
 */
public final class LocalAddress
{
    private static final long LOOKUP_TIMEOUT_MS = 5_000;

    final InetSocketAddress address;
    private final Set<InetAddress> broadcasts;
    private final String otherFamily;

    /** Creates an instance from the address that the kernel reports for the bound socket. */
    public LocalAddress(final InetSocketAddress address)
    {
        this.address = address;
        this.broadcasts = broadcasts();
        final boolean isV4 = address.getAddress() instanceof Inet4Address;
        otherFamily = "this node is bound to " + this + ", which reaches only " + (isV4 ? "IPv4" : "IPv6") +
            " addresses. Bind to [::]:" + address.getPort() + " to use both IPv4 and IPv6";
    }

    /** Parses a bind address, whose port may be 0. Waits at most five seconds for a host name lookup. */
    public static InetSocketAddress parseBind(final String text)
    {
        final InetSocketAddress literal = AddressLiteral.parse(text, 0);
        if (literal != null)
        {
            if (literal.getAddress().isMulticastAddress())
            {
                throw new IllegalArgumentException(
                    "Cannot bind to " + text + ": it is a multicast address. Use the address of a local interface.");
            }
            return literal;
        }

        final int colon = AddressLiteral.portColon(text);
        if (!isWellFormed(text))
        {
            throw new IllegalArgumentException(
                "Cannot bind to \"" + text + "\": expected host:port, such as 10.0.0.5:7400 or [::1]:7400.");
        }

        return new InetSocketAddress(
            resolve(text, () -> InetAddress.getByName(text.substring(0, colon)), LOOKUP_TIMEOUT_MS),
            AddressLiteral.parsePort(text, colon + 1));
    }

    /** Returns true if a text has the form host:port, without resolving the host. */
    public static boolean isWellFormed(final String text)
    {
        final int colon = AddressLiteral.portColon(text);
        return AddressLiteral.parse(text, 0) != null ||
            colon >= 0 && AddressLiteral.parsePort(text, colon + 1) >= 0 && AddressLiteral.isName(text, colon);
    }

    /**
     * Resolves a host name with a timeout. The system resolver has no timeout parameter, so the lookup runs in a daemon
     * thread that the caller can stop waiting for.
     */
    static InetAddress resolve(final String text, final Callable<InetAddress> lookup, final long timeoutMs)
    {
        final FutureTask<InetAddress> task = new FutureTask<>(lookup);
        final Thread thread = new Thread(task, "hearsay-resolver");
        thread.setDaemon(true);
        thread.start();
        try
        {
            return task.get(timeoutMs, TimeUnit.MILLISECONDS);
        }
        catch (final ExecutionException ex)
        {
            throw new IllegalArgumentException(
                "Cannot bind to " + text +
                ": the host name could not be resolved. Check the name, or bind to an IP address.", ex.getCause());
        }
        catch (final TimeoutException ex)
        {
            throw new IllegalArgumentException("Cannot bind to " + text + ": the DNS lookup timed out after " +
                timeoutMs + " ms. Check the DNS server, or bind to an IP address.", ex);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Cannot bind to " + text + ": interrupted during the DNS lookup.", ex);
        }
    }

    public static ProtocolFamily familyOf(final InetSocketAddress address)
    {
        return address.getAddress() instanceof Inet4Address ?
            StandardProtocolFamily.INET : StandardProtocolFamily.INET6;
    }

    public static UncheckedIOException unsupportedFamily(
        final InetSocketAddress address, final UnsupportedOperationException cause)
    {
        return bindFailure(address, new IOException(
            "This JVM does not support the address family. Bind to an IPv4 address, or enable IPv6.", cause));
    }

    public static UncheckedIOException bindFailure(final InetSocketAddress address, final IOException cause)
    {
        final String message = String.valueOf(cause.getMessage());
        final boolean isAddress = cause instanceof BindException;
        final String reason;
        if (isAddress && message.contains("in use"))
        {
            reason = "the port is already in use. Choose another port, or 0 for any free port.";
        }
        else if (isAddress && !isLocal(address.getAddress()))
        {
            reason = "no local interface has this address. Use an address listed by 'ip address', or 0.0.0.0.";
        }
        else if (message.contains("Permission denied"))
        {
            reason = "permission denied for port " + address.getPort() + ". Choose a port above 1023.";
        }
        else
        {
            reason = message;
        }
        return new UncheckedIOException("Cannot bind to " + AddressLiteral.format(address) + ": " + reason, cause);
    }

    /**
     * Creates the exception for a failed send. The message states the local and remote addresses, the likely cause and
     * the remedy.
     */
    Warning sendFailure(final InetSocketAddress peer, final IOException cause)
    {
        final String message = String.valueOf(cause.getMessage());
        final String reason;
        if (address.getAddress().isLoopbackAddress() && !peer.getAddress().isLoopbackAddress())
        {
            reason = "a loopback address cannot reach other hosts. Bind to a network address or to 0.0.0.0.";
        }
        else if (message.contains("not permitted") || message.contains("Permission denied"))
        {
            reason = "a local firewall blocked the packet. Allow outbound traffic to that address.";
        }
        else if (message.contains("unreachable") || message.contains("No route"))
        {
            reason = "no route to host. Check the address and the routing table.";
        }
        else
        {
            return new Warning(Warning.Code.SOCKET_FAILED,
                "Cannot send to " + AddressLiteral.format(peer) + " from " + this + ".").withDetail(message);
        }
        return new Warning(Warning.Code.SOCKET_FAILED,
            "Cannot send to " + AddressLiteral.format(peer) + " from " + this + ": " + reason);
    }

    public boolean canReach(final InetSocketAddress remote)
    {
        return rejectionReason(remote) == null;
    }

    /**
     * Returns the reason why this socket cannot send to an address, or null if it can. Only a socket bound to the IPv6
     * wildcard can reach both address families.
     */
    public String rejectionReason(final InetSocketAddress remote)
    {
        final InetAddress host = remote.getAddress();
        final byte[] bytes = host.getAddress();
        final boolean isV4 = host instanceof Inet4Address;
        final boolean isReservedV4 = isV4 && (bytes[0] == 0 || (bytes[0] & bytes[1] & bytes[2] & bytes[3]) == -1);
        if (host.isAnyLocalAddress() || host.isMulticastAddress() || broadcasts.contains(host) || isReservedV4)
        {
            return "it is not a unicast address";
        }

        final boolean isBoundToV4 = address.getAddress() instanceof Inet4Address;
        return isBoundToV4 == isV4 || isV4 && address.getAddress().isAnyLocalAddress() ? null : otherFamily;
    }

    @Override
    public String toString()
    {
        return AddressLiteral.format(address);
    }

    private static boolean isLocal(final InetAddress address)
    {
        try
        {
            return address.isAnyLocalAddress() || NetworkInterface.getByInetAddress(address) != null;
        }
        catch (final SocketException ignore)
        {
            return true;
        }
    }

    private static Set<InetAddress> broadcasts()
    {
        final Set<InetAddress> found = new HashSet<>();
        try
        {
            for (final NetworkInterface networkInterface : Collections.list(NetworkInterface.getNetworkInterfaces()))
            {
                for (final InterfaceAddress interfaceAddress : networkInterface.getInterfaceAddresses())
                {
                    if (interfaceAddress.getBroadcast() != null)
                    {
                        found.add(interfaceAddress.getBroadcast());
                    }
                }
            }
        }
        catch (final SocketException ignore)
        {
            // An incomplete list of broadcast addresses is harmless. The list only keeps these addresses from being
            // used as peer addresses, and the kernel rejects sends to them anyway.
        }

        return found;
    }
}
