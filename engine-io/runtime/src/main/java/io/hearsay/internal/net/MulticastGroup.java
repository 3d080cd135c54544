package io.hearsay.internal.net;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A multicast group address, with the network interface and the TTL to use for it.
 */
record MulticastGroup(InetSocketAddress address, NetworkInterface networkInterface, int ttl)
{
    /**
     * Parses a multicast address such as <code>239.1.2.3:7401</code> or <code>[ff15::1]:7401</code>.
     *
     * @param interfaceName the network interface. If empty, selects the interface of the local address or, for a
     *     wildcard address, the machine's only multicast-capable interface.
     * @throws IllegalArgumentException if the node cannot use this multicast group.
     */
    static MulticastGroup parse(
        final String text, final String interfaceName, final int ttl, final InetSocketAddress local)
    {
        final InetSocketAddress group = AddressLiteral.parse(text, 1);
        if (group == null || !group.getAddress().isMulticastAddress())
        {
            throw new IllegalArgumentException(
                "Expected a multicast address such as 239.1.2.3:7401 or [ff15::1]:7401.");
        }
        if (group.getAddress() instanceof Inet4Address != local.getAddress() instanceof Inet4Address)
        {
            throw new IllegalArgumentException("The multicast address and the bind address " +
                AddressLiteral.format(local) + " must use the same IP version.");
        }
        if (group.getPort() == local.getPort())
        {
            throw new IllegalArgumentException(
                "The multicast port must differ from the node's bind port, but both are " + local.getPort() + ".");
        }

        return new MulticastGroup(group, find(interfaceName, local.getAddress()), ttl);
    }

    private static NetworkInterface find(final String name, final InetAddress local)
    {
        try
        {
            final NetworkInterface found;
            if (!name.isEmpty())
            {
                found = NetworkInterface.getByName(name);
            }
            else if (local.isAnyLocalAddress())
            {
                found = only(local);
            }
            else
            {
                found = NetworkInterface.getByInetAddress(local);
            }
            if (found != null)
            {
                return found;
            }
        }
        catch (final SocketException ignore)
        {
            // Treat a failed interface lookup like a missing interface, which is reported below.
        }
        throw new IllegalArgumentException(name.isEmpty() ?
            "Cannot select a multicast interface from the bind address. Set hearsay.multicastInterface." :
            "Unknown network interface " + name + ". Run 'ip address' to list the interfaces.");
    }

    /**
     * Returns the machine's only active, multicast-capable interface, not counting loopback. Returns null if there is
     * no such interface or more than one.
     */
    private static NetworkInterface only(final InetAddress local) throws SocketException
    {
        final List<NetworkInterface> found = new ArrayList<>();
        for (final NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces()))
        {
            final boolean isReachable =
                each.inetAddresses().anyMatch(address -> address.getClass() == local.getClass());
            if (each.isUp() && !each.isLoopback() && each.supportsMulticast() && isReachable)
            {
                found.add(each);
            }
        }

        return found.size() == 1 ? found.get(0) : null;
    }
}
