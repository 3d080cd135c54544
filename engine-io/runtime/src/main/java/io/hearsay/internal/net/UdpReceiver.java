package io.hearsay.internal.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.counters.CounterDescriptor.OFFLOADED_DATAGRAMS;
import static io.hearsay.internal.core.counters.CounterDescriptor.PACKETS_RECEIVED;
import static io.hearsay.internal.core.counters.CounterDescriptor.REJECTED_MALFORMED;
import static io.hearsay.internal.core.counters.CounterDescriptor.REJECTED_OVER_LIMIT;
import static io.hearsay.internal.core.counters.CounterDescriptor.TRANSPORT_LOSS_INJECTED;
import static io.hearsay.internal.core.spi.PacketTransport.NULL_ADDRESS;

/**
 * Reads from the ready channels and dispatches each datagram, splitting any datagrams that GRO has coalesced.
 */
final class UdpReceiver
{
    private static final int BUFFER_LENGTH = 65_536;

    private static final int NOTHING = -1;
    private static final int DROPPED = 0;

    private final UdpChannels channels;
    private final AddressTable addresses;
    private final PeerRanking ranking;
    private final ChannelErrors errors;
    private final EngineCounters counters;
    private BooleanSupplier isLost;
    private final ByteBuffer byteBuffer = ByteBuffer.allocateDirect(BUFFER_LENGTH);
    private final UnsafeBuffer buffer = new UnsafeBuffer(byteBuffer);

    /** The channel whose coalesced datagrams the handler has not accepted yet, or null. */
    private UdpChannel unfinished;
    private InetSocketAddress sender;
    private int nextOffset;
    private int segmentLength;

    UdpReceiver(
        final UdpChannels channels,
        final AddressTable addresses,
        final PeerRanking ranking,
        final ChannelErrors errors,
        final EngineCounters counters)
    {
        this.channels = channels;
        this.addresses = addresses;
        this.ranking = ranking;
        this.errors = errors;
        this.counters = counters;
    }

    /**
     * Passes received datagrams to the handler and returns how many were passed. The count can exceed the requested
     * limit, because with generic receive offload (GRO) a single read can return several datagrams.
     */
    int poll(final PacketHandler handler, final int limit)
    {
        int dispatched = hasUnread() ? resume(handler) : 0;
        int budget = limit;
        UdpChannel channel;
        while (budget > 0 && !hasUnread() && handler.acceptsMore() && (channel = channels.nextReady()) != null)
        {
            // Check that the channel is still open, because the packet handler may have closed it while processing an
            // earlier datagram.
            final int result = channel.isOpen() ? receive(channel, handler) : NOTHING;
            if (result == NOTHING || !channel.isBusy())
            {
                channels.onDrained();
            }
            if (result != NOTHING)
            {
                budget -= Math.max(result, 1);
                dispatched += result;
            }
        }

        return dispatched;
    }

    /** Returns true if datagrams are waiting here, where no selector can see them. */
    boolean hasUnread()
    {
        return unfinished != null;
    }

    private int resume(final PacketHandler handler)
    {
        final UdpChannel channel = unfinished;
        unfinished = null;
        if (!channel.isOpen())
        {
            return DROPPED;
        }
        return channel.isConnected() ?
            dispatch(channel, channel.address, handler) : dispatchUnconnected(channel, handler);
    }

    private int receive(final UdpChannel channel, final PacketHandler handler)
    {
        byteBuffer.clear();
        nextOffset = 0;
        try
        {
            return channel.isConnected() ? receiveConnected(channel, handler) : receiveUnconnected(channel, handler);
        }
        catch (final PortUnreachableException ex)
        {
            if (!channel.isFlow())
            {
                errors.onUnreachable(channel);
            }
            if (channel.isConnected())
            {
                handler.onUnreachable(channel.address);
            }
            return DROPPED;
        }
        catch (final IOException ex)
        {
            errors.onError(ex);
            return DROPPED;
        }
    }

    private int receiveConnected(final UdpChannel channel, final PacketHandler handler) throws IOException
    {
        // A read returns 0 if no datagram is available, and -1 for an empty datagram.
        if (channel.channel.read(byteBuffer) == 0)
        {
            return NOTHING;
        }

        channel.onReceived();
        return dispatch(channel, channel.address, handler);
    }

    private int receiveUnconnected(final UdpChannel channel, final PacketHandler handler) throws IOException
    {
        sender = (InetSocketAddress)channel.channel.receive(byteBuffer);
        return sender == null ? NOTHING : dispatchUnconnected(channel, handler);
    }

    private int dispatchUnconnected(final UdpChannel channel, final PacketHandler handler)
    {
        final int known = addresses.find(sender);
        if (known != NULL_ADDRESS)
        {
            return dispatch(channel, known, handler);
        }

        final int provisional = addresses.beginProvisional(sender);
        if (provisional == NULL_ADDRESS)
        {
            counters.increment(REJECTED_OVER_LIMIT);
            return DROPPED;
        }

        final int result = dispatch(channel, provisional, handler);
        addresses.endProvisional();
        return result;
    }

    private int dispatch(final UdpChannel channel, final int address, final PacketHandler handler)
    {
        final int end = byteBuffer.position();
        if (nextOffset == 0)
        {
            segmentLength = channel.isGroEnabled() ? inferSegmentLength(buffer, end) : end;
        }
        final int length = segmentLength;
        if (length > PacketFlyweight.MAX_PACKET_LENGTH)
        {
            counters.increment(PACKETS_RECEIVED);
            counters.increment(REJECTED_MALFORMED);
            return DROPPED;
        }

        int count = 0;
        int at = nextOffset;
        do
        {
            if (addresses.isRetained(address))
            {
                ranking.onReceived(address);
            }
            if (isLost != null && isLost.getAsBoolean())
            {
                counters.increment(TRANSPORT_LOSS_INJECTED);
            }
            else
            {
                handler.onPacket(address, buffer, at, Math.min(length, end - at));
            }
            count++;
            at += length;
        }
        while (at < end && channel.isOpen() && handler.acceptsMore()); // The handler may have closed the channel.
        nextOffset = at;
        unfinished = at < end ? channel : null;
        counters.add(OFFLOADED_DATAGRAMS, length < end ? count : 0);
        return count;
    }

    /**
     * Infers the length of the datagrams that generic receive offload (GRO) has coalesced into one buffer. All
     * datagrams have the same length, except that the last may be shorter. The kernel knows this length, but the JDK
     * does not expose it.
     * <p>
     * Each datagram starts with a length field. If the first length field is valid and covers the whole buffer, the
     * buffer is a single datagram. For splitting the buffer, however, that field cannot be trusted: a forged first
     * datagram could cause the genuine datagrams after it to be cut at the wrong offsets.
     * <p>
     * This method therefore tries each possible datagram length. It divides the buffer into pieces of that length, and
     * adds up the sizes of the pieces whose length field is correct. The length with the highest total is chosen. If
     * all totals are zero, the buffer is treated as a single datagram.
     */
    static int inferSegmentLength(final UnsafeBuffer buffer, final int end)
    {
        final long first = end < PacketFlyweight.BODY_OFFSET ? end : lengthAt(buffer, 0);
        if (first == end && end <= PacketFlyweight.MAX_PACKET_LENGTH)
        {
            return end;
        }

        int length = end;
        int bestMatch = 0;
        if (first >= PacketFlyweight.BODY_OFFSET && first < end)
        {
            bestMatch = matchingBytes(buffer, (int)first, end);
            length = bestMatch > 0 ? (int)first : end;
            if (bestMatch == end - first)
            {
                return length;
            }
        }

        final int longest = Math.min(PacketFlyweight.MAX_PACKET_LENGTH, end - PacketFlyweight.BODY_OFFSET);
        for (int i = PacketFlyweight.BODY_OFFSET; i <= longest; i++)
        {
            final int matchingBytes = lengthAt(buffer, i) == Math.min(i, end - i) ? matchingBytes(buffer, i, end) : 0;
            if (matchingBytes > bestMatch)
            {
                bestMatch = matchingBytes;
                length = i;
            }
        }

        return length;
    }

    /**
     * Scores a guess at the length of the datagrams that the kernel has concatenated in one buffer (GRO). The buffer is
     * split into pieces of the guessed length. A piece matches if its packet header states the piece's actual length.
     * The score is the total length of the matching pieces, not counting the first piece.
     */
    private static int matchingBytes(final UnsafeBuffer buffer, final int length, final int end)
    {
        int result = 0;
        for (int at = length; at + PacketFlyweight.BODY_OFFSET <= end; at += length)
        {
            final int expected = Math.min(length, end - at);
            result += lengthAt(buffer, at) == expected ? expected : 0;
        }

        return result;
    }

    private static long lengthAt(final UnsafeBuffer buffer, final int offset)
    {
        return (long)PacketFlyweight.size(buffer, offset) + PacketFlyweight.LABEL_LENGTH;
    }

    void free()
    {
        BufferUtil.free(byteBuffer);
    }

    /** Sets the condition for dropping a datagram, or null to drop none. */
    void dropIf(final BooleanSupplier condition)
    {
        isLost = condition;
    }
}
