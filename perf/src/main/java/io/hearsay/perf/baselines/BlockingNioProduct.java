package io.hearsay.perf.baselines;

import org.agrona.CloseHelper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A blocking <code>DatagramChannel</code> without reliability, which shows the lowest latency that sleeping allows. */
final class BlockingNioProduct implements Product
{
    private static final byte MESSAGE = 0;
    private static final byte REQUEST = 1;
    private static final int MAX_LENGTH = 2_048;

    private final List<InetSocketAddress> addresses;
    private final DatagramChannel channel;
    private final DatagramChannel requests = DatagramChannel.open();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(MAX_LENGTH);
    private final ByteBuffer received = ByteBuffer.allocateDirect(MAX_LENGTH);

    BlockingNioProduct(final NodeSpec spec, final DeliveryHandler handler) throws IOException
    {
        addresses = spec.addresses();
        channel = DatagramChannel.open().bind(addresses.get(spec.index()));
        new Thread(() -> serve(message -> handler.onMessage(spec.index(), message)), "receiver").start();
    }

    private void serve(final Consumer<byte[]> receiver)
    {
        try
        {
            while (channel.isOpen())
            {
                final SocketAddress sender = channel.receive(received.clear());
                if (received.flip().get(0) == REQUEST)
                {
                    channel.send(received, sender);
                }
                else
                {
                    receiver.accept(payload(received));
                }
            }
        }
        catch (final ClosedChannelException ignore)
        {
            // The node is closing.
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static byte[] payload(final ByteBuffer buffer)
    {
        final byte[] bytes = new byte[buffer.limit() - 1];
        buffer.get(1, bytes);
        return bytes;
    }

    @Override
    public int memberCount()
    {
        return addresses.size();
    }

    @Override
    public boolean isReliable()
    {
        return false;
    }

    @Override
    public synchronized void publish(final byte[] message) throws IOException
    {
        for (int i = 1; i < addresses.size(); i++)
        {
            channel.send(buffer.clear().put(MESSAGE).put(message).flip(), addresses.get(i));
        }
    }

    @Override
    public void put(final String key, final byte[] value) throws IOException
    {
        publish(value);
    }

    @Override
    public void echo(final byte[] message) throws IOException
    {
        channel.send(buffer.clear().put(MESSAGE).put(message).flip(), addresses.get(0));
    }

    @Override
    public CompletableFuture<byte[]> request(final byte[] request) throws IOException
    {
        requests.send(buffer.clear().put(REQUEST).put(request).flip(), addresses.get(1));
        requests.receive(buffer.clear());
        return CompletableFuture.completedFuture(payload(buffer.flip()));
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(channel, requests);
    }
}
