package io.hearsay.internal.net;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collections;

import io.hearsay.internal.core.wire.PacketFlyweight;

/** Longest datagram that an interface carries unfragmented: its MTU without the headers of IP and UDP. */
final class MaxDatagramLength
{
    /** Lower limit: what every IPv4 host must accept (576 bytes, RFC 1122 §3.3.2) without the longest headers. */
    static final int MIN_LENGTH = 508;

    private static final int V4_HEADERS_LENGTH = 20 + 8; // RFC 791, RFC 768
    private static final int V6_HEADERS_LENGTH = 40 + 8; // RFC 8200, RFC 768

    /** If no interface has an MTU: the minimum of links that carry IPv6 (RFC 8200 §5). */
    private static final int FALLBACK_MTU = 1_280;

    private MaxDatagramLength()
    {
    }

    /** Batch length of an MTU, 508 … 8 192 bytes. */
    static int of(final int mtu, final boolean isV6)
    {
        final int length = mtu - (isV6 ? V6_HEADERS_LENGTH : V4_HEADERS_LENGTH);
        return Math.max(MIN_LENGTH, Math.min(PacketFlyweight.MAX_PACKET_LENGTH, length));
    }

    /**
     * Batch length of a bound address, 508 … 8 192 bytes. A wildcard address takes the smallest MTU of the interfaces
     * that are up and not loopback, since a push is sealed once and its copies may leave through any of them; loopback
     * counts only if there is no other.
     */
    static int of(final InetAddress bound)
    {
        int mtu = 0;
        try
        {
            mtu = bound.isAnyLocalAddress() ? smallestMtu() : mtuOf(bound);
        }
        catch (final SocketException ignore)
        {
            // the interface has no MTU, or has just disappeared
        }

        return of(mtu > 0 ? mtu : FALLBACK_MTU, !(bound instanceof Inet4Address));
    }

    private static int mtuOf(final InetAddress bound) throws SocketException
    {
        final NetworkInterface networkInterface = NetworkInterface.getByInetAddress(bound);
        if (networkInterface != null)
        {
            return networkInterface.getMTU();
        }

        // all of 127/8 can be bound, although the interface only has 127.0.0.1
        return bound.isLoopbackAddress() ? smallestMtu(true) : 0;
    }

    private static int smallestMtu() throws SocketException
    {
        final int mtu = smallestMtu(false);
        return mtu > 0 ? mtu : smallestMtu(true);
    }

    private static int smallestMtu(final boolean ofLoopback) throws SocketException
    {
        int smallest = 0;
        for (final NetworkInterface networkInterface : Collections.list(NetworkInterface.getNetworkInterfaces()))
        {
            if (networkInterface.isUp() && networkInterface.isLoopback() == ofLoopback)
            {
                final int mtu = networkInterface.getMTU();
                if (mtu > 0 && (smallest == 0 || mtu < smallest))
                {
                    smallest = mtu;
                }
            }
        }

        return smallest;
    }
}
