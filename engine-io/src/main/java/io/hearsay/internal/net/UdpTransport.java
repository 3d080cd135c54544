package io.hearsay.internal.net;

import static io.hearsay.internal.core.counters.CounterDescriptor.TRANSPORT_ADDRESSES_FULL;
import static io.hearsay.internal.core.counters.CounterDescriptor.TRANSPORT_CONNECTED;
import static io.hearsay.internal.core.counters.CounterDescriptor.TRANSPORT_ERRORS;
import static io.hearsay.internal.core.counters.CounterDescriptor.TRANSPORT_UNREACHABLE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Objects;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Datagrams over UDP. The launching thread calls {@link #bind}, the agent's thread everything else.
 * <p>
 * One unconnected channel receives from everybody. The most active peers, at most <code>connectedPeers</code>, also get
 * a connected channel on the same local port, because the JDK allocates an address when the sender on an unconnected
 * channel changes. At most one connection is made per poll, and only that allocates. If ports cannot be shared, there
 * is only the unconnected channel.
 * <p>
 * At most twice <code>maxPeers</code> addresses are retained; datagrams of further senders are dropped and counted.
 */
public final class UdpTransport implements PacketTransport
{
    /** Refused datagrams in a row after which a connection is closed, because each one costs an exception there. */
    private static final int MAX_UNREACHABLE = 8;

    private final UdpChannels channels;
    private final LocalAddress local;
    private final int maxDatagramLength;
    private final EngineCounters counters;
    private final ErrorReporter errorReporter;
    private final AddressTable addresses;
    private final PeerRanking ranking = new PeerRanking();
    private final UdpReceiver receiver;
    private final UdpSender sender;
    private final boolean isMerging;
    private boolean isPolling;
    private boolean isClosed;

    private UdpTransport(
        final UdpChannels channels,
        final LocalAddress local,
        final Settings settings,
        final EngineCounters counters,
        final ErrorHandler errorHandler)
    {
        this.channels = channels;
        this.local = local;
        this.counters = counters;
        errorReporter = new ErrorReporter(errorHandler, local);
        addresses = new AddressTable(2 * settings.getInt(EngineOption.MAX_PEERS));

        maxDatagramLength = MaxDatagramLength.of(local.address.getAddress());
        isMerging = settings.getInt(EngineOption.MAX_GSO_SEGMENTS) > 1;
        if (isMerging)
        {
            channels.unconnected.merge();
        }
        final ChannelErrors errors = new Errors();
        receiver = new UdpReceiver(channels, addresses, ranking, errors, counters);
        sender = new UdpSender(
            channels.unconnected, errors, counters, maxDatagramLength, settings.getInt(EngineOption.MAX_GSO_SEGMENTS));
    }

    /**
     * Bind to an address like <code>10.0.0.5:7400</code>, <code>[::1]:7400</code> or <code>0.0.0.0:7400</code>; port 0
     * takes a free one. A host name is looked up.
     *
     * @throws IllegalArgumentException if the text is no address to bind to.
     * @throws java.io.UncheckedIOException if the kernel refuses, for example because the port is taken.
     */
    public static UdpTransport bind(
        final String bindAddress,
        final Settings settings,
        final EngineCounters counters,
        final ErrorHandler errorHandler)
    {
        Objects.requireNonNull(settings, "settings");
        Objects.requireNonNull(counters, "counters");
        Objects.requireNonNull(errorHandler, "errorHandler");

        final InetSocketAddress address = LocalAddress.parseBind(bindAddress);
        try
        {
            final UdpChannels channels = UdpChannels.open(
                address,
                settings.getInt(EngineOption.SOCKET_BUFFER_LENGTH),
                settings.getInt(EngineOption.CONNECTED_PEERS),
                SystemNanoClock.INSTANCE);
            return new UdpTransport(
                channels, new LocalAddress(channels.localAddress()), settings, counters, errorHandler);
        }
        catch (final IOException ex)
        {
            throw LocalAddress.bindFailure(address, ex);
        }
        catch (final UnsupportedOperationException ex)
        {
            throw LocalAddress.bindFailure(address, new IOException("this JVM does not speak the protocol", ex));
        }
    }

    /**
     * Send to a multicast group, and hear the connected peers there. The launching thread only.
     *
     * @param group         for example <code>239.1.2.3:7401</code>.
     * @param interfaceName empty for the one that has the bound address.
     * @param ttl           routers that a datagram to the group may pass, + 1.
     * @throws IllegalArgumentException if this transport cannot use the group.
     * @throws java.io.UncheckedIOException if the kernel refuses.
     */
    public void join(final String group, final String interfaceName, final int ttl)
    {
        try
        {
            channels.join(MulticastGroup.parse(group, interfaceName, ttl, local.address));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot use the multicast group " + group + ": " + ex.getMessage(), ex);
        }
    }

    /** Host and port that the transport is bound to, with the real port if 0 was requested. */
    public String localAddress()
    {
        return local.toString();
    }

    /** From the MTU of the bound interface, see {@link MaxDatagramLength}. */
    @Override
    public int maxDatagramLength()
    {
        return maxDatagramLength;
    }

    /** Refuses names, port 0, and wildcard, multicast, broadcast and unreachable addresses. */
    @Override
    public int resolve(final String rawAddress)
    {
        final InetSocketAddress address = isClosed ? null : AddressLiteral.parse(rawAddress, 1);
        if (address == null || !local.canReach(address))
        {
            return NULL_ADDRESS;
        }

        final int handle = addresses.retain(address);
        if (handle == NULL_ADDRESS)
        {
            counters.increment(TRANSPORT_ADDRESSES_FULL);
            return NULL_ADDRESS;
        }

        ensureCapacity();
        return handle;
    }

    @Override
    public String rejectionReason(final String rawAddress)
    {
        final InetSocketAddress address = AddressLiteral.parse(rawAddress, 1);
        final String objection =
            address == null ? PacketTransport.super.rejectionReason(rawAddress) : local.objection(address);
        return objection == null ? "there is no room for more than twice maxPeers addresses" : objection;
    }

    @Override
    public void retain(final int address)
    {
        addresses.retain(address);
        ensureCapacity();
    }

    @Override
    public void release(final int address)
    {
        if (addresses.release(address))
        {
            ranking.forget(address);
            disconnect(address);
        }
    }

    @Override
    public String describe(final int address)
    {
        final InetSocketAddress known = addresses.get(address);
        return known == null ? "unknown address " + address : AddressLiteral.format(known);
    }

    @Override
    public int poll(final PacketHandler handler, final int limit)
    {
        if (isClosed || isPolling)
        {
            return 0;
        }

        isPolling = true;
        try
        {
            if (channels.canConnect() && ranking.sweep(addresses, channels.byAddress(), channels.isFull()))
            {
                reassign();
            }

            channels.select();
            return receiver.poll(handler, limit);
        }
        catch (final IOException ex)
        {
            onError(ex);
            return 0;
        }
        finally
        {
            addresses.endProvisional();
            isPolling = false;
            if (isClosed)
            {
                freeBuffers();
            }
        }
    }

    @Override
    public boolean hasMulticast()
    {
        return channels.toGroup() != null;
    }

    @Override
    public int send(final int address, final DirectBuffer packet, final int offset, final int length)
    {
        if (address == MULTICAST)
        {
            return isClosed || !hasMulticast() ? FAILED : sender.send(channels.toGroup(), packet, offset, length);
        }

        final InetSocketAddress target = addresses.get(address);
        if (target == null || isClosed)
        {
            return FAILED;
        }

        final UdpChannel connected = channels.get(address);
        int result = connected == null ? FAILED : sender.send(connected, packet, offset, length);
        if (result == FAILED)
        {
            result = sender.send(target, packet, offset, length);
        }
        if (result == length && addresses.isRetained(address))
        {
            ranking.onSent(address);
        }

        return result;
    }

    /** Datagrams for connected peers wait for this, if the kernel sends several with one call. */
    @Override
    public void flush()
    {
        if (!isClosed)
        {
            sender.flush();
        }
    }

    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            if (hasMulticast())
            {
                sender.onClosing(channels.toGroup());
            }
            for (final UdpChannel channel : channels.byAddress())
            {
                if (channel != null)
                {
                    sender.onClosing(channel);
                }
            }
            channels.close(errorReporter);
            counters.set(TRANSPORT_CONNECTED, 0);
            if (!isPolling)
            {
                freeBuffers();
            }
        }
    }

    /** Whether a peer has a connected channel now. */
    boolean isConnected(final int address)
    {
        return channels.get(address) != null;
    }

    private void reassign()
    {
        final int best = ranking.best();
        if (best == NULL_ADDRESS)
        {
            return;
        }

        if (channels.isFull())
        {
            if (!ranking.isBestClearlyBetter())
            {
                return;
            }
            disconnect(ranking.worst());
        }

        try
        {
            channels.connect(best, addresses.get(best));
            if (isMerging)
            {
                channels.get(best).merge();
            }
            final UdpChannel joined = channels.joinPeer(best);
            if (joined != null && isMerging)
            {
                joined.merge();
            }
        }
        catch (final IOException ex)
        {
            ranking.forget(best);
            counters.increment(TRANSPORT_ERRORS);
            errorReporter.onSendFailed(ex, addresses.get(best));
        }
        counters.set(TRANSPORT_CONNECTED, channels.connectedCount());
    }

    private void disconnect(final int address)
    {
        final UdpChannel channel = channels.get(address);
        if (channel != null)
        {
            sender.onClosing(channel);
            try
            {
                channels.disconnect(address);
            }
            catch (final IOException ex)
            {
                onError(ex);
            }
            counters.set(TRANSPORT_CONNECTED, channels.connectedCount());
        }
    }

    private void onUnreachable(final UdpChannel channel)
    {
        counters.increment(TRANSPORT_UNREACHABLE);
        if (channel.isConnected() && channel.onUnreachable() >= MAX_UNREACHABLE)
        {
            ranking.forget(channel.address);
            disconnect(channel.address);
        }
    }

    private void onError(final IOException error)
    {
        counters.increment(TRANSPORT_ERRORS);
        errorReporter.onError(error);
    }

    private void ensureCapacity()
    {
        ranking.ensureCapacity(addresses.capacity());
        channels.ensureCapacity(addresses.capacity());
    }

    private void freeBuffers()
    {
        receiver.free();
        sender.free();
    }

    private final class Errors implements ChannelErrors
    {
        @Override
        public void onUnreachable(final UdpChannel channel)
        {
            UdpTransport.this.onUnreachable(channel);
        }

        @Override
        public void onSendFailed(final InetSocketAddress peer, final IOException error)
        {
            counters.increment(TRANSPORT_ERRORS);
            errorReporter.onSendFailed(error, peer);
        }

        @Override
        public void onError(final IOException error)
        {
            UdpTransport.this.onError(error);
        }
    }
}
