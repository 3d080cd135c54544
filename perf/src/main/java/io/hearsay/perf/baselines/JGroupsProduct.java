package io.hearsay.perf.baselines;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.util.MessageBatch;

/**
 * Runs JGroups, which uses internal threads and blocks the sender when the receivers cannot keep up.
 * <p>
 * Under a {@link LoadSpec}, it has its standard <code>udp.xml</code> stack, modified to use unicast so that all traffic
 * stays on loopback. Members in different processes discover each other through a file. A single node has the
 * <code>tcp.xml</code> stack that JGroups ships, which needs no multicast, with a longer send queue.
 * <p>
 * A put is a broadcast, as in <code>ReplicatedHashMap</code>, and a request is a pair of unicast messages. The building
 * blocks of JGroups would add overhead.
 */
final class JGroupsProduct implements Product
{
    private static final String STACK = "jgroups-loopback.xml";
    private static final String CLUSTER = "load";
    private static final String DISCOVERY = "<LOCAL_PING/>";

    private final List<JChannel> channels = new ArrayList<>();
    private final JChannel[] byNode;
    private final BlockingQueue<byte[]> responses = new LinkedBlockingQueue<>();

    JGroupsProduct(final LoadSpec spec, final ProcessLayout layout, final DeliveryHandler deliveryHandler)
    {
        byNode = new JChannel[spec.nodes()];
        try
        {
            for (int i = 0; i < spec.nodes(); i++)
            {
                if (layout.isLocal(i))
                {
                    final JChannel channel = new JChannel(new ByteArrayInputStream(stack(layout)));
                    byNode[i] = channel;
                    channels.add(channel);
                    channel.setReceiver(new Node(i, channel, deliveryHandler));
                    channel.connect(CLUSTER);
                }
            }
            StartupWait.await(
                () -> channels.stream().allMatch((channel) -> channel.getView().size() == spec.nodes()),
                "all members are in the view");
        }
        catch (final Exception ex)
        {
            close();
            throw new IllegalStateException(ex);
        }
    }

    JGroupsProduct(final NodeSpec spec, final DeliveryHandler deliveryHandler) throws Exception
    {
        System.setProperty("jgroups.bind_addr", spec.address().getHostString());
        System.setProperty(
            "jgroups.tcpping.initial_hosts", spec.seed().getHostString() + '[' + spec.seed().getPort() + ']');
        // Flow control admits 32,000 short messages, but the default queue drops all beyond 16,000. Their
        // retransmission waits for a timer, which stalls a flood for a second at a time.
        System.setProperty("jgroups.bundler.capacity", "128k");
        final JChannel channel = new JChannel("tcp.xml");
        byNode = new JChannel[]{channel};
        channels.add(channel);
        channel.setReceiver(new Node(spec.index(), channel, deliveryHandler));
        channel.getProtocolStack().getTransport().setBindPort(spec.address().getPort());
        channel.connect(CLUSTER);
    }

    private static byte[] stack(final ProcessLayout layout) throws IOException
    {
        try (InputStream stack = JGroupsProduct.class.getResourceAsStream(STACK))
        {
            final String text = new String(stack.readAllBytes(), StandardCharsets.UTF_8);
            final String discovery = layout.isOneProcess() ? DISCOVERY :
                "<FILE_PING location=\"" + layout.directory() + "/jgroups" + "\"/>";
            return text.replace(DISCOVERY, discovery).getBytes(StandardCharsets.UTF_8);
        }
    }

    /** Receives the messages of one node. JGroups calls it concurrently for different senders. */
    private final class Node implements Receiver
    {
        private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
        private final int number;
        private final JChannel channel;
        private final DeliveryHandler deliveryHandler;

        Node(final int number, final JChannel channel, final DeliveryHandler deliveryHandler)
        {
            this.number = number;
            this.channel = channel;
            this.deliveryHandler = deliveryHandler;
        }

        @Override
        public synchronized void receive(final Message message)
        {
            if (message.getDest() == null)
            {
                buffer.wrap(message.getArray(), message.getOffset(), message.getLength());
                deliveryHandler.onMessage(number, buffer, 0, message.getLength());
                return;
            }

            final byte[] bytes =
                Arrays.copyOfRange(message.getArray(), message.getOffset(), message.getOffset() + message.getLength());
            if (number == 0)
            {
                responses.add(bytes);
            }
            else
            {
                send(channel, new BytesMessage(message.getSrc(), bytes));
            }
        }

        @Override
        public synchronized void receive(final MessageBatch batch)
        {
            for (final Message message : batch)
            {
                receive(message);
            }
        }
    }

    @Override
    public boolean offer(final int publisher, final DirectBuffer buffer, final int length)
    {
        final byte[] payload = new byte[length];
        buffer.getBytes(0, payload);
        broadcast(byNode[publisher], payload);
        return true;
    }

    @Override
    public int memberCount()
    {
        return byNode[0].getView().size();
    }

    @Override
    public Channel openChannel()
    {
        return (message) -> broadcast(byNode[0], message.clone());
    }

    @Override
    public void put(final String key, final byte[] value)
    {
        broadcast(byNode[0], value);
    }

    @Override
    public void echo(final byte[] message)
    {
        broadcast(byNode[0], message);
    }

    @Override
    public byte[] request(final byte[] request) throws InterruptedException
    {
        send(byNode[0], new BytesMessage(byNode[0].getView().getMembers().get(1), request));
        return responses.take();
    }

    /** Sends an array that must not be reused, because JGroups retains it until all members have received it. */
    private static void broadcast(final JChannel channel, final byte[] payload)
    {
        send(channel, new BytesMessage(null, payload).setFlag(Message.TransientFlag.DONT_LOOPBACK));
    }

    private static void send(final JChannel channel, final Message message)
    {
        try
        {
            channel.send(message);
        }
        catch (final Exception ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(channels);
    }
}
