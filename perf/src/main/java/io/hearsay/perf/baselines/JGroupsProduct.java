package io.hearsay.perf.baselines;

import io.hearsay.Codec;
import org.agrona.concurrent.UnsafeBuffer;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.Header;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.blocks.ReplicatedHashMap;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.conf.ConfiguratorFactory;
import org.jgroups.conf.ProtocolStackConfigurator;
import org.jgroups.util.MessageBatch;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs JGroups, which uses internal threads and blocks the sender when the receivers cannot keep up.
 * It has the <code>tcp.xml</code> stack that JGroups ships, which needs no multicast, with a longer send queue, without
 * diagnostics, and with the settings of a {@link Profile}.
 * <p>
 * A put is a broadcast, as in <code>ReplicatedHashMap</code>, and a request is a pair of unicast messages. The building
 * blocks of JGroups would add overhead. JGroups has no topics, so a header carries the name of a topic.
 */
final class JGroupsProduct implements Product
{
    private static final String CLUSTER = "load";
    private static final short TOPIC_HEADER_ID = 1_900;
    private static final long STATE_TIMEOUT_MS = 60_000;

    /** Marks a broadcast that each receiver acknowledges with an empty unicast, and that unicast. */
    private static final TopicHeader RECEIPTS = new TopicHeader("receipts");

    private final JChannel channel;
    private final Map<String, Consumer<byte[]>> listeners = new ConcurrentHashMap<>();

    /** The responses arrive in the order of the requests. */
    private final Queue<CompletableFuture<byte[]>> responses = new ConcurrentLinkedQueue<>();

    /** Each member acknowledges the broadcasts in their order. */
    private final Queue<CompletableFuture<Void>> receipts = new ConcurrentLinkedQueue<>();

    enum Profile
    {
        /** Turns <code>tcp_nodelay</code> on. */
        THROUGHPUT,

        /** Also sends and delivers without changing threads, as <code>tcp-low-latency.xml</code> does. */
        LOW_LATENCY
    }

    /** Is public, and has a constructor without parameters, because JGroups instantiates it by reflection. */
    public static final class TopicHeader extends Header
    {
        private String name;

        public TopicHeader()
        {
            this("");
        }

        TopicHeader(final String name)
        {
            this.name = name;
        }

        @Override
        public short getMagicId()
        {
            return TOPIC_HEADER_ID;
        }

        @Override
        public Supplier<? extends Header> create()
        {
            return TopicHeader::new;
        }

        @Override
        public int serializedSize()
        {
            return Short.BYTES + name.length();
        }

        @Override
        public void writeTo(final DataOutput out) throws IOException
        {
            out.writeUTF(name);
        }

        @Override
        public void readFrom(final DataInput in) throws IOException
        {
            name = in.readUTF();
        }
    }

    JGroupsProduct(final NodeSpec spec, final Profile profile, final DeliveryHandler deliveryHandler) throws Exception
    {
        System.setProperty("jgroups.bind_addr", spec.address().getHostString());
        System.setProperty(
            "jgroups.tcpping.initial_hosts", spec.seed().getHostString() + '[' + spec.seed().getPort() + ']');
        ClassConfigurator.addIfAbsent(TOPIC_HEADER_ID, TopicHeader.class);
        final ProtocolStackConfigurator stack = ConfiguratorFactory.getStackConfigurator("tcp.xml");
        final Map<String, String> transport = stack.getProtocolStack().get(0).getProperties();
        transport.put("bind_addr", spec.address().getHostString());
        transport.put("bind_port", Integer.toString(spec.address().getPort()));
        transport.put("diag.enabled", "false");
        transport.put("stats", "false");
        transport.put("tcp_nodelay", "true");
        // Flow control admits 32,000 short messages, but the default queue drops all beyond 16,000. Their
        // retransmission waits for a timer, which stalls a flood for a second at a time.
        transport.put("bundler.capacity", "128k");
        if (profile == Profile.LOW_LATENCY)
        {
            transport.put("bundler_type", "no-bundler");
            transport.put("use_lock_to_send", "true");
            transport.put("message_processing_policy", "all-direct");
            transport.put("buffered_input_stream_size", "8192");
            transport.put("buffered_output_stream_size", "8192");
        }
        channel = new JChannel(stack);
        channel.setReceiver(new Node(spec.index(), deliveryHandler));
        channel.connect(CLUSTER);
    }

    /** Receives the messages of one node. JGroups calls it concurrently for different senders. */
    private final class Node implements Receiver
    {
        private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
        private final Map<Address, Long> ackCounts = new HashMap<>();
        private final int number;
        private final DeliveryHandler deliveryHandler;
        private long receiptCount;

        Node(final int number, final DeliveryHandler deliveryHandler)
        {
            this.number = number;
            this.deliveryHandler = deliveryHandler;
        }

        @Override
        public synchronized void receive(final Message message)
        {
            final TopicHeader topic = message.getHeader(TOPIC_HEADER_ID);
            if (topic != null && topic.name.equals(RECEIPTS.name))
            {
                onReceiptMessage(message);
            }
            else if (topic != null)
            {
                final Consumer<byte[]> listener = listeners.get(topic.name);
                if (listener != null)
                {
                    listener.accept(payload(message));
                }
            }
            else if (message.getDest() == null)
            {
                buffer.wrap(message.getArray(), message.getOffset(), message.getLength());
                deliveryHandler.onMessage(number, buffer, 0, message.getLength());
            }
            else if (number == 0)
            {
                responses.remove().complete(payload(message));
            }
            else
            {
                send(new BytesMessage(message.getSrc(), payload(message)));
            }
        }

        private void onReceiptMessage(final Message message)
        {
            if (message.getDest() == null)
            {
                deliveryHandler.onMessage(number, payload(message));
                send(new EmptyMessage(message.getSrc()).putHeader(TOPIC_HEADER_ID, RECEIPTS));
                return;
            }

            ackCounts.merge(message.getSrc(), 1L, Long::sum);
            if (ackCounts.size() == memberCount() - 1 && Collections.min(ackCounts.values()) > receiptCount)
            {
                receiptCount++;
                receipts.remove().complete(null);
            }
        }

        private static byte[] payload(final Message message)
        {
            final byte[] array = message.getArray();
            return array.length == message.getLength() ?
                array : Arrays.copyOfRange(array, message.getOffset(), message.getOffset() + message.getLength());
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
        return (message) -> publish(message.clone());
    }

    @Override
    public void publish(final byte[] message)
    {
        send(broadcast(message));
    }

    @Override
    public CompletableFuture<?> publishWithReceipt(final byte[] message)
    {
        final CompletableFuture<Void> receipt = new CompletableFuture<>();
        receipts.add(receipt);
        send(broadcast(message).putHeader(TOPIC_HEADER_ID, RECEIPTS));
        return receipt;
    }

    @Override
    public Consumer<byte[]> openTopic(final String name, final Consumer<byte[]> listener)
    {
        listeners.put(name, listener);
        final TopicHeader header = new TopicHeader(name);
        return (message) -> send(broadcast(message).putHeader(TOPIC_HEADER_ID, header));
    }

    @Override
    public void put(final String key, final byte[] value)
    {
        publish(value);
    }

    /** The map takes over the channel, which then delivers no other messages. */
    @Override
    public <V> ProductTable<?, V> openTable(final Codec<V> codec) throws Exception
    {
        final ReplicatedHashMap<String, V> map = new ReplicatedHashMap<>(channel);
        map.start(STATE_TIMEOUT_MS);
        return new MapTable<>(map);
    }

    @Override
    public void echo(final byte[] message)
    {
        publish(message);
    }

    @Override
    public CompletableFuture<byte[]> request(final byte[] request)
    {
        final CompletableFuture<byte[]> response = new CompletableFuture<>();
        responses.add(response);
        send(new BytesMessage(channel.getView().getMembersRaw()[1], request));
        return response;
    }

    /** Wraps an array that must not be reused, because JGroups retains it until all members have received it. */
    private static Message broadcast(final byte[] payload)
    {
        return new BytesMessage(null, payload).setFlag(Message.TransientFlag.DONT_LOOPBACK);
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
