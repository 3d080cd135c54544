package io.hearsay.internal.tcp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectableChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.host.ChannelSelector;
import io.hearsay.internal.net.AddressLiteral;
import io.hearsay.internal.net.AddressTable;
import io.hearsay.internal.net.ErrorReporter;
import io.hearsay.internal.net.ExitWatch;
import io.hearsay.internal.net.LocalAddress;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

/**
 * The TCP implementation of {@link PacketTransport}. It is set up by the launching thread and then confined to the
 * agent thread.
 * <p>
 * A node sends packets only through connections that it has opened, so two nodes that connect at the same time need no
 * rule for choosing a connection. A packet for which a connection has no space is dropped, so a slow peer blocks
 * neither this node nor its other peers. Only opening or accepting a connection allocates memory.
 */
public final class TcpTransport implements PacketTransport, ChannelSelector
{
    /** All members connect at once when a node starts. The kernel may grant less. */
    private static final int BACKLOG = 4_096;

    private final Reactor reactor;
    private final LocalAddress local;
    private final EngineCounters counters;
    private final ErrorReporter errors;
    private final AddressTable addresses;
    private final OutboundConnections outbound;
    private final Dispatcher dispatcher;
    private final ExitWatch exitWatch;
    private final Listener listener;
    private final int receiveBufferLength;
    private boolean isPolling;
    private boolean isClosed;

    private TcpTransport(
        final ServerSocketChannel server,
        final Reactor reactor,
        final Settings settings,
        final EngineCounters counters,
        final ErrorHandler errorHandler)
        throws IOException
    {
        final InetSocketAddress bound = (InetSocketAddress)server.getLocalAddress();
        this.reactor = reactor;
        this.counters = counters;
        local = new LocalAddress(bound);
        errors = new ErrorReporter(errorHandler, local);
        addresses = new AddressTable(2 * settings.getInt(EngineOption.MAX_PEERS));
        outbound = new OutboundConnections(reactor, bound, addresses, counters, errors);
        dispatcher = new Dispatcher(local, addresses, counters, outbound::onPeerConnected);
        exitWatch = new ExitWatch(reactor.selector(), local, addresses, counters, errors, reactor::nowNs);
        listener = new Listener(server, reactor, dispatcher, addresses, counters, errors, exitWatch);
        receiveBufferLength = settings.getInt(EngineOption.SOCKET_BUFFER_LENGTH);
    }

    /**
     * Listens at an address such as <code>10.0.0.5:7400</code>, <code>[::1]:7400</code> or <code>0.0.0.0:7400</code>.
     * Port 0 selects a free port, and a host name is resolved.
     *
     * @param clock the clock for the timeouts of connections.
     * @throws IllegalArgumentException if the text is not a valid bind address.
     * @throws java.io.UncheckedIOException if binding fails, for example because the port is in use.
     */
    public static TcpTransport bind(
        final String bindAddress,
        final Settings settings,
        final EngineCounters counters,
        final ErrorHandler errorHandler,
        final NanoClock clock)
    {
        final InetSocketAddress address = LocalAddress.parseBind(bindAddress);
        ServerSocketChannel server = null;
        Reactor reactor = null;
        TcpTransport transport = null;
        try
        {
            server = ServerSocketChannel.open(LocalAddress.familyOf(address));
            server.bind(address, BACKLOG).configureBlocking(false);
            reactor = new Reactor(clock);
            transport = new TcpTransport(server, reactor, settings, counters, errorHandler);
            return transport;
        }
        catch (final IOException ex)
        {
            throw LocalAddress.bindFailure(address, ex);
        }
        catch (final UnsupportedOperationException ex)
        {
            throw LocalAddress.unsupportedFamily(address, ex);
        }
        finally
        {
            if (transport == null)
            {
                CloseHelper.quietCloseAll(server, reactor);
            }
        }
    }

    /** Returns the bound host and port, with the port that the kernel assigned if port 0 was requested. */
    public String localAddress()
    {
        return local.toString();
    }

    /** Lets this node watch its peers, and be watched at its port. Must be called before the agent thread starts. */
    public void enableExitDetection()
    {
        exitWatch.enableOnSharedPort(Framing.watchRequest());
    }

    /** Sets the literal address at which peers reach this node through NAT or a proxy. Any thread may call this. */
    public void advertise(final String address)
    {
        outbound.advertise(AddressLiteral.parse(address, 1));
    }

    /** Replaces the connections, whose source address is outdated. Any thread may call this method. */
    public void onLocalAddressChanged()
    {
        outbound.onLocalAddressChanged();
        exitWatch.onLocalAddressChanged();
    }

    /** Drops a percentage of the received packets. The same seed produces the same sequence of drops. */
    public void injectLoss(final int percentage, final long seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        dispatcher.dropIf(percentage == 0 ? null : () -> random.nextInt(100) < percentage);
    }

    @Override
    public int maxDatagramLength()
    {
        return PacketFlyweight.MAX_PACKET_LENGTH;
    }

    /** Returns <code>socketBufferLength</code>, which limits the windows. The kernel sizes the buffers itself. */
    @Override
    public int receiveBufferLength()
    {
        return receiveBufferLength;
    }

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
            counters.increment(CounterDescriptor.REJECTED_OVER_LIMIT);
        }
        return handle;
    }

    @Override
    public String rejectionReason(final String rawAddress)
    {
        final InetSocketAddress address = AddressLiteral.parse(rawAddress, 1);
        final String reason =
            address == null ? PacketTransport.super.rejectionReason(rawAddress) : local.rejectionReason(address);
        return reason == null ? AddressTable.FULL_REASON : reason;
    }

    @Override
    public void retain(final int address)
    {
        addresses.retain(address);
    }

    @Override
    public void release(final int address)
    {
        if (addresses.release(address))
        {
            exitWatch.onReleased(address);
        }
    }

    @Override
    public int openFlow(final int address)
    {
        // A node's own address leads to no other node, and replacing the connections would lose packets.
        if (isClosed || !addresses.isRetained(address) || exitWatch.isEstablished(address))
        {
            return NULL_ADDRESS;
        }

        outbound.replace(addresses.get(address));
        return address;
    }

    @Override
    public boolean isWatchable()
    {
        return exitWatch.isWatchable();
    }

    @Override
    public void watch(final int address)
    {
        exitWatch.watch(address);
    }

    @Override
    public void unwatch(final int address)
    {
        exitWatch.unwatch(address);
    }

    @Override
    public void checkPort(final int address)
    {
        exitWatch.checkPort(address);
    }

    @Override
    public String describe(final int address)
    {
        return addresses.describe(address);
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
            return reactor.poll(handler, limit) + exitWatch.poll(handler);
        }
        catch (final IOException ex)
        {
            errors.onError(ex);
            return 0;
        }
        finally
        {
            isPolling = false;
            if (isClosed)
            {
                dispatcher.free();
            }
        }
    }

    @Override
    public int send(final int address, final DirectBuffer packet, final int offset, final int length)
    {
        final InetSocketAddress peer = addresses.get(address);
        if (isClosed || peer == null || !Framing.isPacketLength(length))
        {
            return FAILED;
        }
        return outbound.offer(peer, packet, offset, length) ? length : FAILED;
    }

    @Override
    public void flush()
    {
        outbound.flush();
    }

    @Override
    public void select(final long timeoutNs)
    {
        try
        {
            if (!isClosed)
            {
                reactor.await(exitWatch.limitWait(timeoutNs));
            }
        }
        catch (final IOException ex)
        {
            errors.onError(ex);
        }
    }

    @Override
    public void wakeUp()
    {
        reactor.wakeUp();
    }

    @Override
    public void register(final SelectableChannel channel, final int operations, final Runnable handler)
        throws IOException
    {
        reactor.register(channel, operations, handler);
    }

    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            outbound.close();
            listener.close();
            reactor.close();
            exitWatch.close();
            if (!isPolling)
            {
                dispatcher.free();
            }
        }
    }
}
