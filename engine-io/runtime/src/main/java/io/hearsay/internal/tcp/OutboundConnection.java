package io.hearsay.internal.tcp;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;

import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.net.TcpSockets;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;

/**
 * Sends the packets of one {@link Lane} to one address, through a socket that is opened on demand and replaced whenever
 * it fails. A packet that cannot be queued is dropped, and the protocol repairs the loss as it does with UDP.
 * <p>
 * The kernel retransmits for many minutes before it reports a half-open connection or a firewall that drops packets.
 * The peer therefore responds to all data with a heartbeat, and a socket without one is replaced. Like TCP's
 * retransmission timeout (RFC 6298), that timeout includes the measured delay of the path and doubles when it expires.
 */
final class OutboundConnection extends Endpoint
{
    /** A member must be able to lose both of its control connections within half of the default peerTimeout. */
    static final long MIN_TIMEOUT_NS = MILLISECONDS.toNanos(800);
    static final long MAX_TIMEOUT_NS = MILLISECONDS.toNanos(5_000);
    static final long MIN_BACKOFF_NS = MILLISECONDS.toNanos(10);

    /** Is shorter than the default probeInterval, so that each probe of an absent node makes an attempt. */
    static final long MAX_BACKOFF_NS = MILLISECONDS.toNanos(500);

    /** Is shorter than the time after which the load balancers of the large clouds forget a connection. */
    static final long MAX_IDLE_NS = MINUTES.toNanos(3);

    /** A connection that has worked for this long shows that the earlier ones did not stall for a lasting reason. */
    static final long STABLE_NS = 2 * MAX_TIMEOUT_NS;

    /** The last of these stalls has had the longest timeout, in which Linux would have probed for a lower MTU. */
    private static final int STALLS_BEFORE_REPORT = 4;

    private static final long NOT_WAITING = Long.MIN_VALUE;

    private enum State
    {
        /** There is neither a socket nor a queue. */
        DISCONNECTED,

        /** A packet is queued, and the next turn opens the socket. */
        REQUESTED,
        CONNECTING,

        /** No heartbeat has arrived yet, so the socket may only lead to a proxy. */
        CONNECTED,
        CONFIRMED
    }

    private final OutboundConnections owner;
    private final Reactor reactor;
    private final InetSocketAddress peer;
    private final Lane lane;
    private State state = State.DISCONNECTED;
    private FrameQueue queue;
    private SocketChannel channel;
    private SelectionKey key;
    private int localAddressVersion;
    private boolean isFlushPending;
    private boolean isUsedSinceTick;
    private long usedNs;
    private long openedNs;
    private long waitingSinceNs = NOT_WAITING;
    private long timeoutNs = MIN_TIMEOUT_NS;
    private long pathDelayNs;
    /** The number of consecutive sockets that worked at first and then stalled, as if large packets were lost. */
    private int stallCount;
    private long backoffNs;
    private long retryNs;

    OutboundConnection(
        final OutboundConnections owner, final Reactor reactor, final InetSocketAddress peer, final Lane lane)
    {
        this.owner = owner;
        this.reactor = reactor;
        this.peer = peer;
        this.lane = lane;
        retryNs = reactor.nowNs();
    }

    /** Queues a packet until the next {@link #flush()}. Returns false if the packet is dropped. */
    boolean offer(final DirectBuffer packet, final int offset, final int length)
    {
        isUsedSinceTick = true;
        if (isConnected() && !queue.hasSpaceFor(length))
        {
            write();
        }
        if (state == State.DISCONNECTED && reactor.nowNs() - retryNs >= 0)
        {
            queue = new FrameQueue(lane.queueCapacity());
            state = State.REQUESTED;
            reactor.schedule(this);
        }
        if (state == State.DISCONNECTED || !queue.hasSpaceFor(length))
        {
            return false;
        }

        queue.add(packet, offset, length);
        if (!isFlushPending)
        {
            isFlushPending = true;
            owner.onQueued(this);
        }
        return true;
    }

    void flush()
    {
        isFlushPending = false;
        write();
    }

    /** Allows the next packet to open a socket, because there is a sign that the peer has started. */
    void endBackoff(final long nowNs)
    {
        retryNs = nowNs;
    }

    /** Closes the socket, if there is one. The kernel still delivers what has been written. */
    void disconnect()
    {
        if (state != State.DISCONNECTED)
        {
            CloseHelper.quietClose(channel);
            owner.onDiscarded(queue.discard());
            channel = null;
            key = null;
            queue = null;
            waitingSinceNs = NOT_WAITING;
            state = State.DISCONNECTED;
        }
    }

    @Override
    boolean onReady(final PacketHandler handler, final long nowNs)
    {
        if (state == State.REQUESTED)
        {
            open(handler, nowNs);
        }
        if (state == State.CONNECTING)
        {
            finishConnect(handler, nowNs);
        }
        else if (isConnected())
        {
            readHeartbeats(nowNs);
        }
        write();
        return false;
    }

    @Override
    int stepCost()
    {
        return isConnected() ? 1 : Reactor.CONNECTION_COST;
    }

    @Override
    boolean onTick(final long nowNs)
    {
        if (isUsedSinceTick)
        {
            isUsedSinceTick = false;
            usedNs = nowNs;
        }
        if (nowNs - usedNs >= MAX_IDLE_NS)
        {
            disconnect();
            owner.remove(peer, lane);
            return false;
        }

        if (state == State.REQUESTED)
        {
            reactor.schedule(this); // The handler of a refusal may have queued a packet during this connection's turn.
        }
        if (isConnected() && localAddressVersion != owner.localAddressVersion())
        {
            disconnect();
        }
        if (isConnected() && isOverdue(nowNs))
        {
            readHeartbeats(nowNs); // This node may have been paused while the heartbeat arrived.
        }
        if (isOverdue(nowNs) && !isScheduled)
        {
            onTimeout();
        }
        return true;
    }

    private void onTimeout()
    {
        if (state == State.CONFIRMED && stallCount < STALLS_BEFORE_REPORT && ++stallCount == STALLS_BEFORE_REPORT)
        {
            owner.onRepeatedStalls(peer);
        }
        timeoutNs = Math.min(MAX_TIMEOUT_NS, 2 * timeoutNs);
        abort();
    }

    private boolean isConnected()
    {
        return state == State.CONNECTED || state == State.CONFIRMED;
    }

    private boolean isOverdue(final long nowNs)
    {
        return waitingSinceNs != NOT_WAITING && nowNs - waitingSinceNs >= timeoutNs;
    }

    private void open(final PacketHandler handler, final long nowNs)
    {
        openedNs = nowNs;
        try
        {
            channel = owner.openChannel(peer);
            channel.connect(peer);
            key = reactor.register(channel, SelectionKey.OP_CONNECT, this);
            waitingSinceNs = nowNs;
            state = State.CONNECTING;
        }
        catch (final ConnectException ex)
        {
            onConnectFailed(ex, handler, nowNs);
        }
        catch (final IOException ex)
        {
            abort();
            owner.onOpenFailed(peer, ex);
        }
    }

    private void finishConnect(final PacketHandler handler, final long nowNs)
    {
        try
        {
            if (channel.finishConnect())
            {
                localAddressVersion = owner.localAddressVersion();
                queue.preamble(owner.senderAddress(channel));
                waitingSinceNs = NOT_WAITING;
                state = State.CONNECTED;
            }
        }
        catch (final IOException ex)
        {
            onConnectFailed(ex, handler, nowNs);
        }
    }

    /** Reports only a refusal, because a missing route, a timeout or a reset does not show that no node listens. */
    private void onConnectFailed(final IOException error, final PacketHandler handler, final long nowNs)
    {
        abort();
        if (TcpSockets.isRefusal(error, nowNs - openedNs))
        {
            owner.onRefused(peer, handler);
        }
    }

    private void write()
    {
        if (!isConnected() || queue.isEmpty())
        {
            return;
        }

        try
        {
            queue.write(channel);
            key.interestOps(queue.isEmpty() ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE);
            if (waitingSinceNs == NOT_WAITING)
            {
                waitingSinceNs = reactor.nowNs();
            }
        }
        catch (final IOException ex)
        {
            abort();
        }
    }

    private void readHeartbeats(final long nowNs)
    {
        try
        {
            final ByteBuffer bytes = owner.heartbeatBuffer();
            final int length = channel.read(bytes.clear());
            if (length < 0 || !areHeartbeats(bytes, length))
            {
                abort();
            }
            else if (length > 0)
            {
                onHeartbeat(nowNs);
            }
        }
        catch (final IOException ex)
        {
            abort();
        }
    }

    private static boolean areHeartbeats(final ByteBuffer bytes, final int length)
    {
        for (int i = 0; i < length; i++)
        {
            if (bytes.get(i) != Framing.HEARTBEAT)
            {
                return false;
            }
        }
        return true;
    }

    private void onHeartbeat(final long nowNs)
    {
        if (state == State.CONNECTED)
        {
            pathDelayNs = nowNs - openedNs;
            backoffNs = 0;
            state = State.CONFIRMED;
        }
        else if (waitingSinceNs != NOT_WAITING)
        {
            // A heartbeat may respond to earlier data, so a short sample lowers the estimate only gradually.
            pathDelayNs = Math.max(nowNs - waitingSinceNs, pathDelayNs - pathDelayNs / 8);
        }
        waitingSinceNs = NOT_WAITING;
        if (nowNs - openedNs >= STABLE_NS)
        {
            stallCount = 0;
        }
        timeoutNs = Math.min(MAX_TIMEOUT_NS, (MIN_TIMEOUT_NS + pathDelayNs) << stallCount);
    }

    /** Resets a failed socket, so that the kernel does not deliver outdated packets when the path recovers. */
    private void abort()
    {
        try
        {
            if (channel != null && channel.isOpen())
            {
                channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
        }
        catch (final IOException ignore)
        {
            // Some systems reject options once the peer has reset the connection, which has the same effect.
        }
        disconnect();
        retryNs = openedNs + backoffNs;
        backoffNs = Math.max(MIN_BACKOFF_NS, Math.min(MAX_BACKOFF_NS, 2 * backoffNs));
    }
}
