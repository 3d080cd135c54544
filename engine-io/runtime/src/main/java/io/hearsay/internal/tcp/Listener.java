package io.hearsay.internal.tcp;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.net.AddressTable;
import io.hearsay.internal.net.ErrorReporter;
import io.hearsay.internal.net.ExitWatch;
import org.agrona.CloseHelper;
import org.agrona.collections.Object2IntHashMap;

/**
 * Accepts connections and limits their number. A new connection is never refused, because it may be a member's.
 * Instead, it displaces the oldest unauthenticated connection of the host that has the most of them. Unknown hosts
 * can therefore neither fill the limit nor displace a connection that has authenticated.
 */
final class Listener extends Endpoint
{
    static final int MAX_UNAUTHENTICATED = 256;
    static final int MIN_UNAUTHENTICATED = 8;

    /** A peer needs two connections, and can leave half-open ones behind. */
    static final int MAX_AUTHENTICATED_PER_ADDRESS = 8;

    /** A single malformed connection is probably a port scan. */
    private static final int MALFORMED_BEFORE_REPORT = 3;

    private final ServerSocketChannel server;
    private final SelectionKey key;
    private final Reactor reactor;
    private final Dispatcher dispatcher;
    private final AddressTable addresses;
    private final EngineCounters counters;
    private final ErrorReporter errors;
    private final ExitWatch exitWatch;
    private final ByteBuffer heartbeat = ByteBuffer.allocateDirect(1).put(Framing.HEARTBEAT);
    /** Is in the order of acceptance. */
    private final Set<InboundConnection> unauthenticated = new LinkedHashSet<>();
    private final Object2IntHashMap<InetAddress> unauthenticatedByHost = new Object2IntHashMap<>(0);
    private final Set<InboundConnection> authenticated = new HashSet<>();
    /** Is reduced from a lack of descriptors until no unauthenticated connection remains. */
    private int unauthenticatedLimit = MAX_UNAUTHENTICATED;
    private long malformedCount;

    Listener(
        final ServerSocketChannel server,
        final Reactor reactor,
        final Dispatcher dispatcher,
        final AddressTable addresses,
        final EngineCounters counters,
        final ErrorReporter errors,
        final ExitWatch exitWatch)
        throws IOException
    {
        this.server = server;
        this.reactor = reactor;
        this.dispatcher = dispatcher;
        this.addresses = addresses;
        this.counters = counters;
        this.errors = errors;
        this.exitWatch = exitWatch;
        key = reactor.register(server, SelectionKey.OP_ACCEPT, this);
        reactor.add(this, reactor.nowNs());
    }

    @Override
    boolean onReady(final PacketHandler handler, final long nowNs)
    {
        try
        {
            final SocketChannel channel = server.accept();
            if (channel != null)
            {
                add(channel, nowNs);
            }
        }
        catch (final IOException ex)
        {
            // Without a free descriptor, the socket remains ready, and the engine would spin.
            key.interestOps(0);
            onAcceptFailed(ex);
        }
        return false;
    }

    /** Frees descriptors for the members and the application, if unauthenticated connections hold many of them. */
    private void onAcceptFailed(final IOException error)
    {
        unauthenticatedLimit = Math.max(MIN_UNAUTHENTICATED, unauthenticated.size() / 2);
        trimUnauthenticated(unauthenticatedLimit);
        exitWatch.onAcceptFailed();
        errors.onError(new IOException(
            error.getMessage() + ", so a TCP connection was not accepted. Check ulimit -n, and whether unknown hosts " +
            "connect to this port (connections-rejected)."));
    }

    @Override
    int stepCost()
    {
        return Reactor.CONNECTION_COST;
    }

    @Override
    boolean onTick(final long nowNs)
    {
        key.interestOps(SelectionKey.OP_ACCEPT);
        if (unauthenticated.isEmpty())
        {
            unauthenticatedLimit = MAX_UNAUTHENTICATED;
        }
        return true;
    }

    void close()
    {
        List.copyOf(unauthenticated).forEach(InboundConnection::close);
        List.copyOf(authenticated).forEach(InboundConnection::close);
        CloseHelper.quietClose(server);
    }

    ByteBuffer heartbeat()
    {
        return heartbeat.clear();
    }

    /** Limits even authenticated connections, because an eavesdropper can replay packets that went to other nodes. */
    void onAuthenticated(final InboundConnection connection)
    {
        removeUnauthenticated(connection);
        if (authenticated.size() >= MAX_UNAUTHENTICATED + MAX_AUTHENTICATED_PER_ADDRESS * addresses.retainedCount())
        {
            reject(Collections.min(authenticated, Comparator.comparingLong(InboundConnection::activeNs)));
        }
        authenticated.add(connection);
    }

    void onWatchRequest(final SocketChannel channel)
    {
        exitWatch.adopt(channel);
    }

    void onMalformed(final InboundConnection connection)
    {
        reject(connection);
        if (++malformedCount == MALFORMED_BEFORE_REPORT)
        {
            errors.report(new Warning(Warning.Code.REJECTED_PACKET,
                "Rejected a TCP connection from " + connection.remote().getHostAddress() + ": it does not follow " +
                "Hearsay's framing, or names a sender that this node cannot reach. A proxy must forward the bytes " +
                "unchanged, without TLS or the PROXY protocol, and HTTP health checks belong on the port of " +
                "hearsay.metrics. Further such connections are only counted."));
        }
    }

    void reject(final InboundConnection connection)
    {
        counters.increment(CounterDescriptor.CONNECTIONS_REJECTED);
        connection.close();
    }

    void onClosed(final InboundConnection connection)
    {
        removeUnauthenticated(connection);
        authenticated.remove(connection);
    }

    private void add(final SocketChannel channel, final long nowNs)
    {
        try
        {
            final InetAddress remote = ((InetSocketAddress)channel.getRemoteAddress()).getAddress();
            final InboundConnection connection = new InboundConnection(this, dispatcher, channel, remote, nowNs);
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            reactor.register(channel, SelectionKey.OP_READ, connection);
            reactor.add(connection, nowNs);
            reactor.schedule(connection);
            trimUnauthenticated(unauthenticatedLimit - 1);
            unauthenticated.add(connection);
            unauthenticatedByHost.put(remote, unauthenticatedByHost.getValue(remote) + 1);
        }
        catch (final IOException ex)
        {
            CloseHelper.quietClose(channel); // The sender has reset the connection already.
        }
    }

    private void trimUnauthenticated(final int count)
    {
        while (unauthenticated.size() > count)
        {
            reject(oldestOfBusiestHost());
        }
    }

    private InboundConnection oldestOfBusiestHost()
    {
        InboundConnection oldest = null;
        int highestCount = 0;
        for (final InboundConnection connection : unauthenticated)
        {
            final int count = unauthenticatedByHost.getValue(connection.remote());
            if (count > highestCount)
            {
                highestCount = count;
                oldest = connection;
            }
        }
        return oldest;
    }

    private void removeUnauthenticated(final InboundConnection connection)
    {
        if (unauthenticated.remove(connection))
        {
            final int count = unauthenticatedByHost.removeKey(connection.remote());
            if (count > 1)
            {
                unauthenticatedByHost.put(connection.remote(), count - 1);
            }
        }
    }
}
