package io.hearsay.internal.net;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collections;

import io.hearsay.internal.core.wire.PacketFlyweight;

/**
 * Computes the largest UDP payload that an interface can send without IP fragmentation, which is its MTU minus the IP
 * and UDP headers.
 */
final class MaxDatagramLength
{
    /**
     * The lower bound for the UDP payload limit, in bytes. It equals the 576 bytes that every IPv4 host must accept
     * (RFC 1122 §3.3.2), minus the largest IP header and the UDP header.
     */
    static final int MIN_LENGTH = 508;

    // Combined length in bytes of the IPv4 (RFC 791) and UDP (RFC 768) headers.
    private static final int V4_HEADERS_LENGTH = 20 + 8;
    // Combined length in bytes of the IPv6 (RFC 8200) and UDP (RFC 768) headers.
    private static final int V6_HEADERS_LENGTH = 40 + 8;

    /** The minimum IPv6 link MTU (RFC 8200 §5), which is assumed if no interface reports an MTU. */
    private static final int FALLBACK_MTU = 1_280;

    private MaxDatagramLength()
    {
    }

    /** Returns the maximum datagram length for an MTU, clamped to between 508 and 8,192 bytes. */
    static int of(final int mtu, final boolean isV6)
    {
        final int length = mtu - (isV6 ? V6_HEADERS_LENGTH : V4_HEADERS_LENGTH);
        return Math.max(MIN_LENGTH, Math.min(PacketFlyweight.MAX_PACKET_LENGTH, length));
    }

    /**
     * Returns the maximum datagram length for a bind address. A wildcard address uses the smallest MTU of the active
     * interfaces, because the same encrypted datagram may be sent through any of them. The loopback interface is
     * considered only if no other interface is active.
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
            // The interface reports no MTU or has just been removed, so use the fallback MTU.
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

        // The JDK may find no interface for a valid loopback address such as 127.0.0.2, because the loopback interface
        // lists only 127.0.0.1. Use the loopback MTU for such an address.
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
