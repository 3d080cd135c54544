package io.hearsay.internal.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.util.Arrays;

import io.hearsay.internal.core.counters.EngineCounters;
import org.agrona.DirectBuffer;

import static io.hearsay.internal.core.counters.CounterDescriptor.OFFLOADED_DATAGRAMS;
import static io.hearsay.internal.core.counters.CounterDescriptor.SEND_FAILED;
import static io.hearsay.internal.core.spi.PacketTransport.BACK_PRESSURED;
import static io.hearsay.internal.core.spi.PacketTransport.FAILED;

/**
 * Sends UDP datagrams. If GSO is available, datagrams for connected channels are queued in a {@link DatagramBatch}
 * until {@link #flush()}. All other datagrams are sent immediately.
 */
final class UdpSender
{
    private final UdpChannel unconnected;
    private final ChannelErrors errors;
    private final EngineCounters counters;
    private final int maxDatagramLength;
    private final int maxGsoSegments;
    private final PacketView packetView = new PacketView();
    private UdpChannel[] queuedChannels = new UdpChannel[8];
    private int queuedCount;

    /**
     * Creates a sender.
     *
     * @param maxDatagramLength the largest UDP payload that fits the interface MTU. Longer datagrams are not batched.
     * @param maxGsoSegments the maximum number of datagrams per system call, up to
     *     {@link UdpSegmentation#MAX_SEGMENTS}.
     */
    UdpSender(
        final UdpChannel unconnected,
        final ChannelErrors errors,
        final EngineCounters counters,
        final int maxDatagramLength,
        final int maxGsoSegments)
    {
        this.unconnected = unconnected;
        this.errors = errors;
        this.counters = counters;
        this.maxDatagramLength = maxDatagramLength;
        this.maxGsoSegments = UdpSegmentation.isAvailable() ? maxGsoSegments : 1;
    }

    /** Sends a datagram on a connected channel, either immediately or at the next {@link #flush()}. */
    int send(final UdpChannel channel, final DirectBuffer packet, final int offset, final int length)
    {
        if (maxGsoSegments == 1 || length > maxDatagramLength || length == 0)
        {
            return write(channel, null, packetView.of(packet, offset, length));
        }

        final DatagramBatch batch = batchOf(channel);
        final boolean isFirst = batch.count() == 0;
        if (!batch.canAdd(length) && !flush(channel))
        {
            return BACK_PRESSURED;
        }
        if (!channel.isOpen())
        {
            return FAILED; // An error during the flush closed the channel.
        }
        if (isFirst)
        {
            enqueue(channel);
        }
        batch.add(packet, offset, length);
        return length;
    }

    /**
     * Sends a datagram on the unconnected channel. Returns the datagram length, BACK_PRESSURED or FAILED, like
     * {@link io.hearsay.internal.core.spi.PacketTransport#send}.
     */
    int send(final InetSocketAddress target, final DirectBuffer packet, final int offset, final int length)
    {
        return write(unconnected, target, packetView.of(packet, offset, length));
    }

    /** Sends all queued datagrams. Datagrams remain queued if their socket's send buffer is full. */
    void flush()
    {
        int count = 0;
        for (int i = 0; i < queuedCount; i++)
        {
            if (!flush(queuedChannels[i]))
            {
                queuedChannels[count++] = queuedChannels[i];
            }
        }
        Arrays.fill(queuedChannels, count, queuedCount, null);
        queuedCount = count;
    }

    /** Returns true if the latest flush has left datagrams for which the socket had no space. */
    boolean hasUnsent()
    {
        return queuedCount > 0;
    }

    /** Flushes a channel that is about to be closed. Datagrams that cannot be sent are counted and dropped. */
    void onClosing(final UdpChannel channel)
    {
        final DatagramBatch batch = channel.batch();
        if (batch == null)
        {
            return;
        }
        if (batch.count() > 0)
        {
            if (!flush(channel))
            {
                counters.add(SEND_FAILED, batch.count());
            }
            int i = 0;
            while (queuedChannels[i] != channel)
            {
                i++;
            }
            queuedChannels[i] = queuedChannels[--queuedCount];
            queuedChannels[queuedCount] = null;
        }
        batch.free();
    }

    void free()
    {
        packetView.free();
    }

    /**
     * Returns BACK_PRESSURED if the socket accepted no bytes of a nonempty datagram. Otherwise returns the datagram's
     * full length, because UDP never performs a partial write.
     */
    static int resultOf(final int sentLength, final int length)
    {
        return sentLength == 0 && length != 0 ? BACK_PRESSURED : length;
    }

    /** Returns true for ENOBUFS, which BSD kernels report when the interface's send queue is full. */
    static boolean isBufferFull(final IOException error)
    {
        return "No buffer space available".equals(error.getMessage());
    }

    private DatagramBatch batchOf(final UdpChannel channel)
    {
        if (channel.batch() == null)
        {
            channel.batch(new DatagramBatch(channel.channel, maxGsoSegments, maxDatagramLength));
        }

        return channel.batch();
    }

    private void enqueue(final UdpChannel channel)
    {
        if (queuedCount == queuedChannels.length)
        {
            queuedChannels = Arrays.copyOf(queuedChannels, 2 * queuedCount);
        }
        queuedChannels[queuedCount++] = channel;
    }

    /** Sends the datagrams queued for a channel. Returns false if they remain queued because of back pressure. */
    private boolean flush(final UdpChannel channel)
    {
        final DatagramBatch batch = channel.batch();
        final int count = batch.count();
        if (count == 0)
        {
            return true;
        }

        try
        {
            final boolean isWritten = batch.write();
            counters.add(OFFLOADED_DATAGRAMS, isWritten && count > 1 ? count : 0);
            return isWritten;
        }
        catch (final PortUnreachableException ex)
        {
            sendSingly(channel, batch);
            errors.onUnreachable(channel);
        }
        catch (final IOException ex)
        {
            if (isBufferFull(ex))
            {
                return false;
            }
            // Fall back to sending the datagrams one at a time, because the kernel, the interface or the network path
            // might not support generic segmentation offload (GSO).
            batch.disableGso();
            sendSingly(channel, batch);
            errors.onSendFailed(channel.peer, ex);
        }

        return true;
    }

    private void sendSingly(final UdpChannel channel, final DatagramBatch batch)
    {
        for (int i = 0; i < batch.count(); i++)
        {
            final ByteBuffer datagram = batch.datagram(i);
            if ((channel.isFlow() ? write(channel, null, datagram) : write(unconnected, channel.peer, datagram)) < 0)
            {
                counters.increment(SEND_FAILED);
            }
        }
        batch.clear();
    }

    /** Sends a single datagram. The target must be null for a connected channel. */
    private int write(final UdpChannel channel, final InetSocketAddress target, final ByteBuffer datagram)
    {
        try
        {
            final int length = datagram.remaining();
            if (channel.batch() != null)
            {
                channel.batch().prepareSingleSend(length);
            }
            return resultOf(
                target == null ? channel.channel.write(datagram) : channel.channel.send(datagram, target), length);
        }
        catch (final PortUnreachableException ex)
        {
            errors.onUnreachable(channel);
        }
        catch (final IOException ex)
        {
            if (isBufferFull(ex))
            {
                return BACK_PRESSURED;
            }
            errors.onSendFailed(target == null ? channel.peer : target, ex);
        }

        return FAILED;
    }
}
