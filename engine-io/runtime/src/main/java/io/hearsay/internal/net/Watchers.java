package io.hearsay.internal.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import org.agrona.CloseHelper;
import org.jspecify.annotations.NullMarked;

/**
 * Holds the connections through which other nodes watch this node. A FIN on such a connection means that this node has
 * ended, so every method except {@link #close()} ends a connection with a reset.
 * <p>
 * The connections are not authenticated. Each host has a quota, which depends on the number of retained addresses with
 * its IP address, and all hosts share a small allowance beyond their quotas. A host can therefore neither displace the
 * connections within the quota of another host, nor use up the descriptors.
 */
@NullMarked
final class Watchers
{
    static final int MAX_CONNECTIONS = 1_024;
    static final int MAX_BEYOND_QUOTA = 64;

    /** A peer needs one connection, and can leave a half-open one behind. */
    static final int QUOTA_PER_ADDRESS = 2;

    private static final Comparator<Source> EVICTION_PRIORITY =
        Comparator.comparing(Source::isUnknown).thenComparingInt(Source::excess);

    private final Selector selector;
    private final AddressTable addresses;
    private final EngineCounters counters;
    /** Contains no source without a connection. */
    private final Map<InetAddress, Source> sources = new LinkedHashMap<>();
    private int count;

    Watchers(final Selector selector, final AddressTable addresses, final EngineCounters counters)
    {
        this.selector = selector;
        this.addresses = addresses;
        this.counters = counters;
    }

    /** Writes the greeting, and keeps the connection until the watcher sends anything further or disconnects. */
    void add(final SocketChannel channel)
    {
        try
        {
            final InetSocketAddress remote = (InetSocketAddress)channel.getRemoteAddress();
            final InetAddress host = remote.getAddress();
            channel.configureBlocking(false);
            TcpSockets.keepAlive(channel);
            channel.register(selector, SelectionKey.OP_READ, (Runnable)() -> remove(host, channel));
            channel.write(WatchGreeting.encode(remote, channel.getLocalAddress())); // The send buffer is empty.
            sources.computeIfAbsent(host, Source::new).channels.add(channel);
            count++;
        }
        catch (final IOException ex)
        {
            TcpSockets.reset(channel); // The watcher has reset the connection already.
        }

        if (count > MAX_BEYOND_QUOTA)
        {
            trim(MAX_BEYOND_QUOTA);
        }
    }

    /** Evicts connections until at most the given number exceed the quotas of their hosts. */
    void trim(final int maxBeyondQuota)
    {
        updateQuotas();
        while (count > MAX_CONNECTIONS || countBeyondQuota() > maxBeyondQuota)
        {
            // An unknown host may be a member that has just started, so its newest connection stays. On the host of a
            // member, the oldest connections stay, so that another program on that host cannot displace them.
            final Source source = Collections.max(sources.values(), EVICTION_PRIORITY);
            remove(source.host, source.isUnknown() ? source.channels.getFirst() : source.channels.getLast());
            counters.increment(CounterDescriptor.CONNECTIONS_REJECTED);
        }
    }

    /** Ends all connections with FIN. */
    void close()
    {
        sources.values().forEach(source -> CloseHelper.quietCloseAll(source.channels));
        sources.clear();
        count = 0;
    }

    private void remove(final InetAddress host, final SocketChannel channel)
    {
        final Source source = sources.get(host);
        if (source != null && source.channels.remove(channel))
        {
            TcpSockets.reset(channel);
            count--;
            if (source.channels.isEmpty())
            {
                sources.remove(host);
            }
        }
    }

    private void updateQuotas()
    {
        sources.values().forEach(source -> source.quota = 0);
        for (int handle = 0; handle < addresses.end(); handle++)
        {
            final Source source = addresses.isRetained(handle) ? sources.get(addresses.get(handle).getAddress()) : null;
            if (source != null)
            {
                source.quota += QUOTA_PER_ADDRESS;
            }
        }
    }

    private int countBeyondQuota()
    {
        return sources.values().stream().mapToInt(source -> Math.max(0, source.excess())).sum();
    }

    /** The connections from one IP address, in the order of their acceptance. */
    private static final class Source
    {
        private final InetAddress host;
        private final ArrayDeque<SocketChannel> channels = new ArrayDeque<>();
        /** Is valid only during {@link Watchers#trim}. */
        private int quota;

        Source(final InetAddress host)
        {
            this.host = host;
        }

        boolean isUnknown()
        {
            return quota == 0;
        }

        int excess()
        {
            return channels.size() - quota;
        }
    }
}
