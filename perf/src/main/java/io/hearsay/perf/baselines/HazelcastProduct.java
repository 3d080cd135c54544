package io.hearsay.perf.baselines;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.core.EntryAdapter;
import com.hazelcast.core.EntryEvent;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.IExecutorService;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import com.hazelcast.replicatedmap.ReplicatedMap;
import com.hazelcast.topic.ITopic;
import io.hearsay.Codec;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Hazelcast with topics, a replicated map and an executor service. It joins through TCP, keeps no statistics, and
 * serializes requests as <code>IdentifiedDataSerializable</code>, which needs no reflection.
 */
final class HazelcastProduct implements Product
{
    /**
     * Hazelcast warns at its start that it needs the module options for its best performance. If the common pool has
     * only one thread, as on two CPUs, Hazelcast starts a thread for each stage of a future.
     */
    static final List<String> JVM_FLAGS = List.of(
        "-Djava.util.concurrent.ForkJoinPool.common.parallelism=" +
            Math.max(2, Runtime.getRuntime().availableProcessors() - 1),
        "--add-modules=java.se",
        "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
        "--add-opens=java.base/java.lang=ALL-UNNAMED",
        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
        "--add-opens=java.management/sun.management=ALL-UNNAMED",
        "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

    private static final int ECHO_ID = 1;

    private final boolean isReceiver;
    private final HazelcastInstance node;
    private final ITopic<byte[]> topic;
    private final ITopic<byte[]> echoes;
    private final ReplicatedMap<String, byte[]> map;
    private final IExecutorService executor;
    private Member server;

    private static final class Echo implements Callable<byte[]>, IdentifiedDataSerializable
    {
        private byte[] request;

        Echo(final byte[] request)
        {
            this.request = request;
        }

        @Override
        public byte[] call()
        {
            return request;
        }

        @Override
        public int getFactoryId()
        {
            return ECHO_ID;
        }

        @Override
        public int getClassId()
        {
            return ECHO_ID;
        }

        @Override
        public void writeData(final ObjectDataOutput out) throws IOException
        {
            out.writeByteArray(request);
        }

        @Override
        public void readData(final ObjectDataInput in) throws IOException
        {
            request = in.readByteArray();
        }
    }

    HazelcastProduct(final NodeSpec spec, final DeliveryHandler handler)
    {
        final Config config = new Config()
            .setProperty("hazelcast.phone.home.enabled", "false").setProperty("hazelcast.logging.type", "none");
        config.getNetworkConfig().setPort(spec.address().getPort()).setPortAutoIncrement(false)
            .getJoin().getTcpIpConfig().setEnabled(true).addMember(NodeSpec.text(spec.seed()));
        config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        config.getSerializationConfig().addDataSerializableFactory(ECHO_ID, classId -> new Echo(null));
        config.getTopicConfig("default").setStatisticsEnabled(false);
        config.getReplicatedMapConfig("default").setStatisticsEnabled(false);
        config.getExecutorConfig("default").setStatisticsEnabled(false);
        isReceiver = spec.isReceiver();
        node = Hazelcast.newHazelcastInstance(config);
        topic = node.getTopic("events");
        echoes = node.getTopic("echoes");
        map = node.getReplicatedMap("values");
        executor = node.getExecutorService("echo");
        if (isReceiver)
        {
            topic.addMessageListener(message -> handler.onMessage(spec.index(), message.getMessageObject()));
            map.addEntryListener(new EntryAdapter<>()
            {
                @Override
                public void onEntryEvent(final EntryEvent<String, byte[]> event)
                {
                    handler.onMessage(spec.index(), event.getValue());
                }
            });
        }
        else
        {
            echoes.addMessageListener(message -> handler.onMessage(spec.index(), message.getMessageObject()));
        }
    }

    @Override
    public int memberCount()
    {
        return node.getCluster().getMembers().size();
    }

    /** A topic has no back pressure, and discards messages when a receiver's event queue is full. */
    @Override
    public boolean isReliable()
    {
        return false;
    }

    @Override
    public void publish(final byte[] message)
    {
        topic.publish(message);
    }

    @Override
    public Consumer<byte[]> openTopic(final String name, final Consumer<byte[]> listener)
    {
        final ITopic<byte[]> opened = node.getTopic(name);
        if (isReceiver)
        {
            opened.addMessageListener(message -> listener.accept(message.getMessageObject()));
        }
        return opened::publish;
    }

    @Override
    public void put(final String key, final byte[] value)
    {
        map.put(key, value);
    }

    @Override
    public <V> ProductTable<?, V> openTable(final Codec<V> codec)
    {
        return new MapTable<>(node.<String, V>getReplicatedMap("entries"));
    }

    @Override
    public void echo(final byte[] message)
    {
        echoes.publish(message);
    }

    @Override
    public CompletableFuture<byte[]> request(final byte[] request)
    {
        if (server == null)
        {
            server = List.copyOf(node.getCluster().getMembers()).get(1);
        }
        // The future is a CompletableFuture, although the interface does not declare that.
        return (CompletableFuture<byte[]>)executor.submitToMember(new Echo(request), server);
    }

    @Override
    public void close()
    {
        node.getLifecycleService().terminate();
    }
}
