package io.hearsay.internal.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Selects the address that a node advertises to its peers. If the node is bound to a wildcard address, the first choice
 * is the local address that the kernel would use to reach a seed node. The second choice is the local address of the
 * default route, followed by the address of any active interface.
 * <p>
 * Loopback is the last resort, even if all seeds are on this machine, because a remote node that joins later could not
 * reach a loopback address. A node that has had another address never returns to loopback. Not thread-safe.
 */
public final class AdvertisedAddress
{
    /**
     * The destination addresses that are used to look up the default route. They belong to ranges reserved for
     * documentation (RFC 5737 and RFC 3849), so normally only the default route matches them.
     */
    private static final List<String> DEFAULT_ROUTE = List.of("192.0.2.1:9", "[2001:db8::1]:9");
    private static final int MAX_ROUTE_LOOKUPS = 16;

    private final InetSocketAddress bound;
    private final Function<InetSocketAddress, InetAddress> routes;
    private final Supplier<List<InetAddress>> interfaces;
    private final Runnable changeListener;
    private InetAddress selected;
    private boolean isSelectedForSeed;

    /**
     * Creates an object that chooses the address that this node advertises to peers.
     *
     * @param bound the IP address and port to which this node's socket is bound.
     * @param changeListener is called when an address replaces an earlier selection.
     */
    public AdvertisedAddress(final String bound, final Runnable changeListener)
    {
        this(bound, AdvertisedAddress::sourceAddress, AdvertisedAddress::interfaceAddresses, changeListener);
    }

    AdvertisedAddress(
        final String bound,
        final Function<InetSocketAddress, InetAddress> routes,
        final Supplier<List<InetAddress>> interfaces,
        final Runnable changeListener)
    {
        this.bound = AddressLiteral.parse(bound, 1);
        this.routes = routes;
        this.interfaces = interfaces;
        this.changeListener = changeListener;
    }

    /**
     * Selects the local address that this node advertises to peers. An address that has led to a seed is preferred for
     * as long as it is suitable. While the machine has no usable address, the previous selection remains.
     */
    public String select(final List<String> seeds)
    {
        if (!bound.getAddress().isAnyLocalAddress())
        {
            return AddressLiteral.format(bound);
        }

        final List<InetAddress> toSeeds = sourceAddresses(seeds);
        final List<InetAddress> candidates = toSeeds.isEmpty() ? otherAddresses() : toSeeds;
        // Any other selection may be a substitute from an outage, such as the address of a container bridge.
        final boolean isKept = isSelectedForSeed && candidates.contains(selected);
        if (!isKept && !candidates.isEmpty())
        {
            final InetAddress previous = selected;
            selected = candidates.get(0);
            isSelectedForSeed = !toSeeds.isEmpty();
            if (previous != null && !previous.equals(selected))
            {
                changeListener.run();
            }
        }

        // Use 127.0.0.1 until the machine has a usable address. This works even if the socket is bound to [::],
        // because that socket also accepts IPv4.
        return selected == null ?
            "127.0.0.1:" + bound.getPort() : AddressLiteral.format(new InetSocketAddress(selected, bound.getPort()));
    }

    private List<InetAddress> otherAddresses()
    {
        return Stream.concat(sourceAddresses(DEFAULT_ROUTE).stream(), interfaces.get().stream())
            .filter(address -> isUsable(address) && !address.isLinkLocalAddress())
            .toList();
    }

    private List<InetAddress> sourceAddresses(final List<String> targets)
    {
        return targets.stream()
            .map(target -> AddressLiteral.parse(target, 1))
            .filter(target -> target != null && isUsable(target.getAddress()))
            .limit(MAX_ROUTE_LOOKUPS)
            .map(routes)
            .filter(Objects::nonNull)
            .filter(this::isUsable)
            .toList();
    }

    private boolean isUsable(final InetAddress address)
    {
        final boolean isFamilyUsable = address instanceof Inet4Address || !(bound.getAddress() instanceof Inet4Address);
        return !address.isLoopbackAddress() && !address.isAnyLocalAddress() && isFamilyUsable;
    }

    /**
     * Returns the local IP address from which the operating system would send to a target, or null if there is no
     * route.
     */
    private static InetAddress sourceAddress(final InetSocketAddress target)
    {
        try (DatagramSocket socket = new DatagramSocket())
        {
            socket.connect(target); // Connecting a UDP socket selects a route without sending a packet.
            return socket.getLocalAddress();
        }
        catch (final SocketException | UncheckedIOException ex)
        {
            return null;
        }
    }

    /**
     * Returns the addresses of the active network interfaces, with IPv4 before IPv6. Each family is sorted by interface
     * index, which usually puts physical interfaces before virtual interfaces.
     */
    private static List<InetAddress> interfaceAddresses()
    {
        final List<InetAddress> addresses = new ArrayList<>();
        try
        {
            final List<NetworkInterface> all = Collections.list(NetworkInterface.getNetworkInterfaces());
            all.sort(Comparator.comparingInt(NetworkInterface::getIndex));
            for (final NetworkInterface candidate : all)
            {
                if (candidate.isUp() && !candidate.isLoopback())
                {
                    for (final InetAddress address : Collections.list(candidate.getInetAddresses()))
                    {
                        // Rebuilding the address from its bytes removes the IPv6 scope.
                        addresses.add(InetAddress.getByAddress(address.getAddress()));
                    }
                }
            }
        }
        catch (final IOException ignore)
        {
            // An interface was removed during the scan. The addresses found so far are still valid.
        }
        addresses.sort(Comparator.comparing(address -> !(address instanceof Inet4Address)));
        return addresses;
    }
}
