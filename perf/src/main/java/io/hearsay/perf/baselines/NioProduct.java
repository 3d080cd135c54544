package io.hearsay.perf.baselines;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.status.Position;

/**
 * Sends plain NIO datagrams from each publisher to all other nodes, as a reference for the cost of the sockets.
 * Messages are batched as in Hearsay under load, but there is no encryption, queueing between threads or
 * retransmission. Flow control uses shared memory instead of ACKs.
 * <p>
 * The variant specifies the maximum datagram length, such as <code>8192</code>.
 */
final class NioProduct implements Product
{
    private final NioReceiver[] receivers;
    private final NioSender[] senders;
    private final NioWindow window;

    NioProduct(final LoadSpec spec, final DeliveryHandler deliveryHandler)
    {
        receivers = new NioReceiver[spec.nodes()];
        senders = new NioSender[spec.publishers()];
        window = new NioWindow(spec);
        try
        {
            for (int node = 0; node < spec.nodes(); node++)
            {
                final boolean isReceiver = node >= spec.publishers() || spec.publishers() > 1;
                receivers[node] = isReceiver ? receiver(spec, node, deliveryHandler) : null;
            }
            for (int publisher = 0; publisher < spec.publishers(); publisher++)
            {
                senders[publisher] = sender(spec, publisher);
            }
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    private NioReceiver receiver(final LoadSpec spec, final int node, final DeliveryHandler deliveryHandler)
    {
        final List<Position> reads =
            IntStream.range(0, spec.publishers()).mapToObj((publisher) -> window.read(node, publisher)).toList();
        return new NioReceiver(node, Loopback.any(), spec.size(), reads, deliveryHandler);
    }

    private NioSender sender(final LoadSpec spec, final int publisher)
    {
        final List<NioSender.Target> targets = new ArrayList<>();
        for (int node = 0; node < spec.nodes(); node++)
        {
            if (node != publisher)
            {
                targets.add(new NioSender.Target(receivers[node].address(), window.read(node, publisher)));
            }
        }

        return new NioSender(publisher, spec.size(), Integer.parseInt(spec.variant()), targets);
    }

    @Override
    public Agent engine(final int node)
    {
        return receivers[node];
    }

    @Override
    public boolean offer(final int publisher, final DirectBuffer buffer, final int length)
    {
        return senders[publisher].offer(buffer, length);
    }

    @Override
    public boolean flush(final int publisher)
    {
        return senders[publisher].flush();
    }

    @Override
    public double datagrams()
    {
        return Stream.of(senders).mapToLong(NioSender::datagrams).sum();
    }

    @Override
    public double bytes()
    {
        return Stream.of(senders).mapToLong(NioSender::bytes).sum();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(senders);
        CloseHelper.closeAll(receivers);
    }
}
