package io.hearsay.internal.tcp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.net.AddressLiteral;
import io.hearsay.internal.net.AddressTable;
import io.hearsay.internal.net.ErrorReporter;
import io.hearsay.internal.net.LocalAddress;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * The connections through which this node sends. They are found by address and outlive address handles, because the
 * protocol also responds to senders that have only a temporary handle.
 */
final class OutboundConnections
{
    private static final int HEARTBEAT_BUFFER_LENGTH = 256;

    private final Reactor reactor;
    private final InetSocketAddress bound;
    private final AddressTable addresses;
    private final EngineCounters counters;
    private final ErrorReporter errors;
    private final Map<Lane, Map<InetSocketAddress, OutboundConnection>> byLane = new EnumMap<>(Lane.class);
    /** Is in the order of the first packets, so that the two lanes normally preserve the order of their packets. */
    private final ArrayDeque<OutboundConnection> unflushed = new ArrayDeque<>();
    private final ByteBuffer heartbeatBuffer = ByteBuffer.allocateDirect(HEARTBEAT_BUFFER_LENGTH);
    private final AtomicInteger localAddressVersion = new AtomicInteger();
    private volatile InetSocketAddress advertised;

    OutboundConnections(
        final Reactor reactor,
        final InetSocketAddress bound,
        final AddressTable addresses,
        final EngineCounters counters,
        final ErrorReporter errors)
    {
        this.reactor = reactor;
        this.bound = bound;
        this.addresses = addresses;
        this.counters = counters;
        this.errors = errors;
        for (final Lane lane : Lane.values())
        {
            byLane.put(lane, new HashMap<>());
        }
    }

    /** Queues a packet. Returns false if the packet is dropped. */
    boolean offer(final InetSocketAddress peer, final DirectBuffer packet, final int offset, final int length)
    {
        final Lane lane = Lane.of(packet, offset, length);
        final Map<InetSocketAddress, OutboundConnection> connections = byLane.get(lane);
        OutboundConnection connection = connections.get(peer);
        if (connection == null)
        {
            if (connections.size() >= addresses.limit())
            {
                return false;
            }
            connection = new OutboundConnection(this, reactor, peer, lane);
            connections.put(peer, connection);
            reactor.add(connection, reactor.nowNs());
        }
        return connection.offer(packet, offset, length);
    }

    void flush()
    {
        while (!unflushed.isEmpty())
        {
            unflushed.poll().flush();
        }
    }

    /** Makes the next packets to an address open new sockets, even during a backoff. */
    void replace(final InetSocketAddress peer)
    {
        forEachLane(peer, connection ->
        {
            connection.disconnect();
            connection.endBackoff(reactor.nowNs());
        });
    }

    /** Records that a connection from an address has arrived, so that the response is not dropped for a backoff. */
    void onPeerConnected(final InetSocketAddress peer)
    {
        forEachLane(peer, connection -> connection.endBackoff(reactor.nowNs()));
    }

    /** Any thread may call this method. */
    void advertise(final InetSocketAddress address)
    {
        if (!address.equals(advertised))
        {
            advertised = address;
            onLocalAddressChanged();
        }
    }

    /** Makes each connection replace its socket at its next tick. Any thread may call this method. */
    void onLocalAddressChanged()
    {
        localAddressVersion.incrementAndGet();
    }

    void close()
    {
        flush();
        for (final Map<InetSocketAddress, OutboundConnection> connections : byLane.values())
        {
            connections.values().forEach(OutboundConnection::disconnect);
            connections.clear();
        }
    }

    int localAddressVersion()
    {
        return localAddressVersion.get();
    }

    ByteBuffer heartbeatBuffer()
    {
        return heartbeatBuffer;
    }

    SocketChannel openChannel(final InetSocketAddress peer) throws IOException
    {
        final SocketChannel channel = SocketChannel.open(LocalAddress.familyOf(peer));
        try
        {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            if (!bound.getAddress().isAnyLocalAddress())
            {
                channel.bind(new InetSocketAddress(bound.getAddress(), 0));
            }
            return channel;
        }
        catch (final IOException ex)
        {
            CloseHelper.quietClose(channel);
            throw ex;
        }
    }

    /**
     * Returns the address at which the peer of a connected socket can reach this node. Unless one is configured, it is
     * the address from which a UDP datagram to that peer would come.
     */
    InetSocketAddress senderAddress(final SocketChannel channel) throws IOException
    {
        final InetSocketAddress configured = advertised;
        return configured != null ?
            configured :
            new InetSocketAddress(((InetSocketAddress)channel.getLocalAddress()).getAddress(), bound.getPort());
    }

    void onQueued(final OutboundConnection connection)
    {
        unflushed.add(connection);
    }

    void onDiscarded(final int packetCount)
    {
        counters.add(CounterDescriptor.SEND_FAILED, packetCount);
    }

    void onOpenFailed(final InetSocketAddress peer, final IOException error)
    {
        errors.onSendFailed(error, peer);
    }

    void onRepeatedStalls(final InetSocketAddress peer)
    {
        errors.report(new Warning(Warning.Code.LOW_PATH_MTU,
            "TCP connections to " + AddressLiteral.format(peer) + " keep stalling soon after they are established. " +
            "The path probably drops large packets, as a tunnel with a low MTU does, or loses many packets. Lower " +
            "the MTU of the interface, clamp the TCP MSS, or set net.ipv4.tcp_mtu_probing=1.").about(peer.hashCode()));
    }

    void onRefused(final InetSocketAddress peer, final PacketHandler handler)
    {
        final int address = addresses.find(peer);
        if (address != PacketTransport.NULL_ADDRESS)
        {
            handler.onUnreachable(address);
        }
    }

    void remove(final InetSocketAddress peer, final Lane lane)
    {
        byLane.get(lane).remove(peer);
    }

    private void forEachLane(final InetSocketAddress peer, final Consumer<OutboundConnection> action)
    {
        for (final Map<InetSocketAddress, OutboundConnection> connections : byLane.values())
        {
            final OutboundConnection connection = connections.get(peer);
            if (connection != null)
            {
                action.accept(connection);
            }
        }
    }
}
