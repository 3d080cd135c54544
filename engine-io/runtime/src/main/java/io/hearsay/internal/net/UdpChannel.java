package io.hearsay.internal.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;

import io.hearsay.internal.platform.Platform;

import static io.hearsay.internal.core.spi.PacketTransport.NULL_ADDRESS;
import static java.net.StandardSocketOptions.IP_MULTICAST_IF;
import static java.net.StandardSocketOptions.IP_MULTICAST_TTL;
import static java.net.StandardSocketOptions.SO_RCVBUF;
import static java.net.StandardSocketOptions.SO_REUSEADDR;
import static java.net.StandardSocketOptions.SO_REUSEPORT;
import static java.net.StandardSocketOptions.SO_SNDBUF;

/**
 * A UDP socket, which may be unconnected, connected to a peer, or connected to a multicast group. If the socket is
 * registered with a selector, closing it releases the file descriptor only at the next select operation.
 */
final class UdpChannel
{
    final DatagramChannel channel;
    /** The peer's address handle, or NULL_ADDRESS if the channel does not belong to a single peer. */
    final int address;
    /** The remote address to which this channel's socket is connected, or null if the socket is not connected. */
    final InetSocketAddress peer;
    /** The receive buffer length that the kernel granted. The JDK already halves the doubled value of Linux. */
    final int receiveBufferLength;
    /** The datagrams queued for the next GSO send. Null until the first datagram is queued. */
    private DatagramBatch batch;
    /** True if GRO is enabled, in which case one read may return several coalesced datagrams. */
    private boolean isGroEnabled;
    private boolean isFlow;
    private int unreachableCount;
    private int readyAt = -1;
    private boolean isBusy;

    private UdpChannel(final DatagramChannel channel, final int address, final InetSocketAddress peer)
        throws IOException
    {
        this.channel = channel;
        this.address = address;
        this.peer = peer;
        receiveBufferLength = channel.getOption(SO_RCVBUF);
    }

    DatagramBatch batch()
    {
        return batch;
    }

    void batch(final DatagramBatch value)
    {
        batch = value;
    }

    boolean isGroEnabled()
    {
        return isGroEnabled;
    }

    /** Returns true if the channel has its own local port, so that no other channel can send in its place. */
    boolean isFlow()
    {
        return isFlow;
    }

    /**
     * Opens the node's main, unconnected UDP socket. SO_REUSEPORT is off during the bind, so that the bind fails if the
     * port is already in use.
     */
    static UdpChannel open(final InetSocketAddress local, final int bufferLength) throws IOException
    {
        return open(local, NULL_ADDRESS, null, bufferLength, (opened) -> opened.channel.bind(local));
    }

    /**
     * Opens a channel that is connected to a peer, and shares the local port unless that is 0. Datagrams that the
     * kernel routes to this socket between the bind and the connect are lost.
     */
    static UdpChannel connect(
        final InetSocketAddress local,
        final InetSocketAddress peer,
        final int address,
        final int bufferLength,
        final Selector selector)
        throws IOException
    {
        return open(local, address, peer, bufferLength, (opened) ->
        {
            opened.isFlow = local.getPort() == 0;
            if (!opened.isFlow)
            {
                opened.channel.setOption(SO_REUSEPORT, true);
            }
            opened.channel.bind(local).connect(peer);
            opened.register(selector);
        });
    }

    /** Opens a channel that receives only the datagrams that the given peer sends to a multicast group. */
    static UdpChannel join(
        final MulticastGroup group,
        final InetSocketAddress peer,
        final int address,
        final int bufferLength,
        final Selector selector)
        throws IOException
    {
        return open(group.address(), address, peer, bufferLength, (opened) ->
        {
            opened.channel.setOption(SO_REUSEADDR, true).bind(group.address());
            opened.channel.join(group.address().getAddress(), group.networkInterface());
            opened.channel.connect(peer);
            opened.register(selector);
        });
    }

    /** Opens a send-only channel to a multicast group. Port sharing must have been enabled with {@link #share()}. */
    static UdpChannel sendTo(final MulticastGroup group, final InetSocketAddress local, final int bufferLength)
        throws IOException
    {
        return open(local, NULL_ADDRESS, group.address(), bufferLength, (opened) -> opened.channel
            .setOption(SO_REUSEPORT, true)
            .setOption(IP_MULTICAST_IF, group.networkInterface())
            .setOption(IP_MULTICAST_TTL, group.ttl())
            .bind(local)
            .connect(group.address()));
    }

    /** Enables SO_REUSEPORT so that connected channels can share the port. Returns false if it is unsupported. */
    boolean share()
    {
        try
        {
            if (Platform.canSharePorts() && channel.supportedOptions().contains(SO_REUSEPORT))
            {
                channel.setOption(SO_REUSEPORT, true);
                return true;
            }
        }
        catch (final IOException ignore)
        {
            // The JDK lists SO_REUSEPORT as supported, but the kernel rejected it.
        }

        return false;
    }

    void register(final Selector selector) throws IOException
    {
        channel.register(selector, SelectionKey.OP_READ, this);
    }

    /** Enables UDP generic receive offload (GRO) if the system supports it. */
    void enableGro()
    {
        isGroEnabled = UdpSegmentation.enableGro(channel);
    }

    boolean isConnected()
    {
        return address != NULL_ADDRESS;
    }

    boolean isOpen()
    {
        return channel.isOpen();
    }

    InetSocketAddress localAddress() throws IOException
    {
        return (InetSocketAddress)channel.getLocalAddress();
    }

    /**
     * Records that the selector reported this channel as readable. The argument is the running count of select calls.
     */
    void onReady(final int select)
    {
        isBusy = select - readyAt == 1;
        readyAt = select;
    }

    /**
     * Returns true if two consecutive select calls reported this channel as readable. The receiver reads such a busy
     * channel repeatedly. Other channels are read once per poll, because a second read would probably find nothing and
     * waste a system call.
     */
    boolean isBusy()
    {
        return isBusy;
    }

    /** Records an ICMP port unreachable error. Returns the number of such errors since the last received datagram. */
    int onUnreachable()
    {
        return ++unreachableCount;
    }

    void onReceived()
    {
        unreachableCount = 0;
    }

    private static UdpChannel open(
        final InetSocketAddress local,
        final int address,
        final InetSocketAddress peer,
        final int bufferLength,
        final Setup setup)
        throws IOException
    {
        final DatagramChannel channel = DatagramChannel.open(LocalAddress.familyOf(local));
        try
        {
            channel.configureBlocking(false);
            setBufferLength(channel, bufferLength);
            final UdpChannel opened = new UdpChannel(channel, address, peer);
            setup.apply(opened);
            return opened;
        }
        catch (final IOException | RuntimeException | Error ex)
        {
            channel.close();
            throw ex;
        }
    }

    private static void setBufferLength(final DatagramChannel channel, final int length)
    {
        try
        {
            channel.setOption(SO_RCVBUF, length).setOption(SO_SNDBUF, length);
        }
        catch (final IOException ignore)
        {
            // The kernel rejected the requested socket buffer size, so keep the default size.
        }
    }

    /** Sets up a newly opened channel, for example by binding it, joining a multicast group or connecting it. */
    @FunctionalInterface
    private interface Setup
    {
        void apply(UdpChannel opened) throws IOException;
    }
}
