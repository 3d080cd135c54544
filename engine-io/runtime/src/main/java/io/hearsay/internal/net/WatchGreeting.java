package io.hearsay.internal.net;

import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;

import org.jspecify.annotations.NullMarked;

/**
 * The only bytes that a node writes to a watch connection that it has accepted, as specified in PROTOCOL.md. They state
 * both ends of the connection as that node sees them. The watcher sees the same addresses only if no proxy, load
 * balancer or NAT device is in between.
 * <pre>
 *  Greeting:  "hearsayW" (8)  watcher's IP address (16)  port (2)  watched node's IP address (16)  port (2)
 * </pre>
 * Ports are big-endian, and an IPv4 address is written in its IPv4-mapped form (RFC 4291, section 2.5.5.2).
 */
@NullMarked
public final class WatchGreeting
{
    /** Also starts the frame with which a watcher opens its connection to a node of the TCP transport. */
    public static final long MAGIC = 0x68656172_73617957L;

    static final int LENGTH = 44;

    private WatchGreeting()
    {
    }

    static ByteBuffer encode(final SocketAddress watcher, final SocketAddress watched)
    {
        final ByteBuffer greeting = ByteBuffer.allocate(LENGTH).putLong(MAGIC);
        put(greeting, (InetSocketAddress)watcher);
        put(greeting, (InetSocketAddress)watched);
        return greeting.flip();
    }

    private static void put(final ByteBuffer greeting, final InetSocketAddress address)
    {
        if (address.getAddress() instanceof Inet4Address)
        {
            greeting.putLong(0).putInt(0xFFFF);
        }
        greeting.put(address.getAddress().getAddress()).putChar((char)address.getPort());
    }
}
