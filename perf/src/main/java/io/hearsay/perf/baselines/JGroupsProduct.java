package io.hearsay.perf.baselines;

import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import org.agrona.concurrent.UnsafeBuffer;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.util.MessageBatch;

/**
 * Runs JGroups, which uses internal threads and blocks the sender when the receivers cannot keep up.
 * It has the <code>tcp.xml</code> stack that JGroups ships, which needs no multicast, with a longer send queue.
 * <p>
 * A put is a broadcast, as in <code>ReplicatedHashMap</code>, and a request is a pair of unicast messages. The building
 * blocks of JGroups would add overhead.
 */
final class JGroupsProduct implements Product
{
    private static final String CLUSTER = "load";

    private final JChannel channel;
    private final BlockingQueue<byte[]> responses = new LinkedBlockingQueue<>();

    JGroupsProduct(final NodeSpec spec, final DeliveryHandler deliveryHandler) throws Exception
    {
        System.setProperty("jgroups.bind_addr", spec.address().getHostString());
        System.setProperty(
            "jgroups.tcpping.initial_hosts", spec.seed().getHostString() + '[' + spec.seed().getPort() + ']');
        // Flow control admits 32,000 short messages, but the default queue drops all beyond 16,000. Their
        // retransmission waits for a timer, which stalls a flood for a second at a time.
        System.setProperty("jgroups.bundler.capacity", "128k");
        channel = new JChannel("tcp.xml");
        channel.setReceiver(new Node(spec.index(), deliveryHandler));
        channel.getProtocolStack().getTransport().setBindPort(spec.address().getPort());
        channel.connect(CLUSTER);
    }

    /** Receives the messages of one node. JGroups calls it concurrently for different senders. */
    private final class Node implements Receiver
    {
        private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
        private final int number;
        private final DeliveryHandler deliveryHandler;

        Node(final int number, final DeliveryHandler deliveryHandler)
        {
            this.number = number;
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
                send(new BytesMessage(message.getSrc(), bytes));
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
    public int memberCount()
    {
        return channel.getView().size();
    }

    @Override
    public Channel openChannel()
    {
        return (message) -> broadcast(message.clone());
    }

    @Override
    public void put(final String key, final byte[] value)
    {
        broadcast(value);
    }

    @Override
    public void echo(final byte[] message)
    {
        broadcast(message);
    }

    @Override
    public byte[] request(final byte[] request) throws InterruptedException
    {
        send(new BytesMessage(channel.getView().getMembers().get(1), request));
        return responses.take();
    }

    /** Sends an array that must not be reused, because JGroups retains it until all members have received it. */
    private void broadcast(final byte[] payload)
    {
        send(new BytesMessage(null, payload).setFlag(Message.TransientFlag.DONT_LOOPBACK));
    }

    private void send(final Message message)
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
        channel.close();
    }
}
