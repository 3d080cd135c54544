package io.hearsay.internal.tcp;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;

import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.CloseHelper;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Receives the packets of one accepted connection, and responds to them with heartbeats. The connection is independent
 * of all others from the same peer, and delivers every complete frame before it ends.
 * <p>
 * The address in the preamble is as trustworthy as the source of a UDP datagram, and the protocol verifies it in the
 * same way. Until one of its packets proves authentic, the connection is limited in time and in bytes.
 */
final class InboundConnection extends Endpoint
{
    /** A handshake can need several retransmissions if many nodes start at once. */
    static final long AUTHENTICATION_TIMEOUT_NS = SECONDS.toNanos(10);
    static final int MAX_UNAUTHENTICATED_LENGTH = 64 * 1024;

    /** The sender closes an idle connection earlier, so this limit only removes half-open connections. */
    static final long MAX_IDLE_NS = OutboundConnection.MAX_IDLE_NS + MINUTES.toNanos(1);

    private enum State
    {
        AWAITING_PREAMBLE, UNAUTHENTICATED, AUTHENTICATED, CLOSED
    }

    private final Listener listener;
    private final Dispatcher dispatcher;
    private final SocketChannel channel;
    private final InetAddress remote;
    private State state = State.AWAITING_PREAMBLE;
    private FrameDecoder decoder;
    private InetSocketAddress sender;
    private int senderHandle = PacketTransport.NULL_ADDRESS;
    /** Is true from a read until its last complete frame has been delivered. */
    private boolean isDecoding;
    private boolean isHeartbeatDue;
    private int unauthenticatedLength;
    /** The time of the latest authentic packet, or of the accept if there is none. */
    private long activeNs;

    InboundConnection(
        final Listener listener,
        final Dispatcher dispatcher,
        final SocketChannel channel,
        final InetAddress remote,
        final long nowNs)
    {
        this.listener = listener;
        this.dispatcher = dispatcher;
        this.channel = channel;
        this.remote = remote;
        decoder = new FrameDecoder(dispatcher.buffer());
        activeNs = nowNs;
    }

    /** Returns the address from which the connection comes, which may be that of a proxy. */
    InetAddress remote()
    {
        return remote;
    }

    long activeNs()
    {
        return activeNs;
    }

    @Override
    boolean onReady(final PacketHandler handler, final long nowNs)
    {
        if (state != State.CLOSED && !isDecoding)
        {
            read();
        }
        if (!isDecoding)
        {
            return false;
        }

        final int length = decoder.next();
        if (length == FrameDecoder.INCOMPLETE)
        {
            isDecoding = false;
        }
        else if (length == FrameDecoder.INVALID)
        {
            listener.onMalformed(this);
        }
        else if (state == State.AWAITING_PREAMBLE)
        {
            onPreamble(decoder.position() - length);
        }
        else
        {
            onPacket(handler, decoder.position() - length, length, nowNs);
        }
        return isDecoding;
    }

    @Override
    int stepCost()
    {
        return 1;
    }

    @Override
    boolean onTick(final long nowNs)
    {
        final long limitNs = state == State.AUTHENTICATED ? MAX_IDLE_NS : AUTHENTICATION_TIMEOUT_NS;
        if (state != State.CLOSED && nowNs - activeNs >= limitNs)
        {
            // Rejected packets have their own counters, and a node's handshake with its own address is no attack.
            if (state == State.AUTHENTICATED || unauthenticatedLength > 0)
            {
                close();
            }
            else
            {
                listener.reject(this);
            }
        }
        if (state != State.CLOSED && isHeartbeatDue)
        {
            writeHeartbeat();
        }
        return state != State.CLOSED;
    }

    void close()
    {
        if (state != State.CLOSED)
        {
            CloseHelper.quietClose(channel);
            end();
        }
    }

    /** Stops using the socket. */
    private void end()
    {
        state = State.CLOSED;
        isDecoding = false;
        decoder = null; // The reactor refers to this object until its next tick.
        listener.onClosed(this);
    }

    private void read()
    {
        try
        {
            final int length = decoder.read(channel);
            if (length < 0)
            {
                close();
            }
            else if (length > 0)
            {
                isDecoding = true;
                isHeartbeatDue = true;
            }
        }
        catch (final IOException ex)
        {
            close(); // The sender replaces the connection if it needs one.
        }
    }

    private void onPreamble(final int offset)
    {
        if (Framing.isWatchRequest(dispatcher.buffer(), offset))
        {
            end();
            listener.onWatchRequest(channel);
            return;
        }

        sender = dispatcher.onPreamble(offset, remote);
        if (sender == null)
        {
            listener.onMalformed(this);
        }
        else
        {
            state = State.UNAUTHENTICATED;
        }
    }

    private void onPacket(final PacketHandler handler, final int offset, final int length, final long nowNs)
    {
        senderHandle = dispatcher.find(sender, senderHandle);
        final boolean isAuthentic = dispatcher.dispatch(sender, senderHandle, offset, length, handler);
        if (isAuthentic)
        {
            activeNs = nowNs;
        }
        if (state != State.UNAUTHENTICATED)
        {
            return;
        }

        if (isAuthentic)
        {
            state = State.AUTHENTICATED;
            listener.onAuthenticated(this);
        }
        else if ((unauthenticatedLength += length) > MAX_UNAUTHENTICATED_LENGTH)
        {
            listener.reject(this);
        }
    }

    private void writeHeartbeat()
    {
        isHeartbeatDue = false;
        try
        {
            channel.write(listener.heartbeat()); // A full buffer already contains heartbeats.
        }
        catch (final IOException ignore)
        {
            // The sender has gone, but its last frames may still be unread. The read after them closes the connection.
        }
    }
}
