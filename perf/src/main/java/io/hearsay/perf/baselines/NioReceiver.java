package io.hearsay.perf.baselines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.Position;

/**
 * Reads datagrams from a socket and delivers the messages that they contain. Not thread-safe.
 */
final class NioReceiver implements Agent, AutoCloseable
{
    private static final int LIMIT = 64;

    private final ByteBuffer datagram = ByteBuffer.allocateDirect(NioSender.MAX_DATAGRAM_LENGTH);
    private final UnsafeBuffer buffer = new UnsafeBuffer(datagram);
    private final List<Position> reads;
    private final DatagramChannel channel;
    private final int node;
    private final int size;
    private final DeliveryHandler deliveryHandler;

    /**
     * Creates a receiver that counts each publisher's datagrams in <code>reads</code>, which senders use for flow
     * control.
     */
    NioReceiver(
        final int node,
        final InetSocketAddress local,
        final int size,
        final List<Position> reads,
        final DeliveryHandler deliveryHandler)
    {
        this.node = node;
        this.size = size;
        this.reads = reads;
        this.deliveryHandler = deliveryHandler;
        try
        {
            channel = DatagramChannel.open(StandardProtocolFamily.INET);
            channel.setOption(StandardSocketOptions.SO_RCVBUF, Loopback.SOCKET_BUFFER_LENGTH);
            channel.bind(local);
            channel.configureBlocking(false);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    InetSocketAddress address()
    {
        try
        {
            return (InetSocketAddress)channel.getLocalAddress();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public int doWork() throws IOException
    {
        int count = 0;
        while (count < LIMIT)
        {
            datagram.clear();
            if (channel.receive(datagram) == null)
            {
                break;
            }
            onDatagram(datagram.position());
            count++;
        }

        return count;
    }

    private void onDatagram(final int length)
    {
        for (int offset = NioSender.HEADER_LENGTH; offset + size <= length; offset += NioSender.ENTRY_LENGTH + size)
        {
            deliveryHandler.onMessage(node, buffer, offset + NioSender.ENTRY_LENGTH, size);
        }
        final Position read = reads.get(buffer.getInt(NioSender.PUBLISHER_OFFSET));
        read.setRelease(read.get() + 1);
    }

    @Override
    public String roleName()
    {
        return "receiver-" + node;
    }

    @Override
    public void close()
    {
        try
        {
            channel.close();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
