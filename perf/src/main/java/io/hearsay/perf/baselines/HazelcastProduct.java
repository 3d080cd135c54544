package io.hearsay.perf.baselines;

import java.io.Serializable;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.core.EntryAdapter;
import com.hazelcast.core.EntryEvent;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.IExecutorService;
import com.hazelcast.replicatedmap.ReplicatedMap;
import com.hazelcast.topic.ITopic;

/** Hazelcast with a topic, a replicated map and an executor service. It joins through TCP. */
final class HazelcastProduct implements Product
{
    private final HazelcastInstance node;
    private final ITopic<byte[]> topic;
    private final ITopic<byte[]> echoes;
    private final ReplicatedMap<String, byte[]> map;
    private final IExecutorService executor;
    private Member server;

    private record Echo(byte[] request) implements Callable<byte[]>, Serializable
    {
        @Override
        public byte[] call()
        {
            return request;
        }
    }

    HazelcastProduct(final NodeSpec spec, final DeliveryHandler handler)
    {
        final Config config = new Config()
            .setProperty("hazelcast.phone.home.enabled", "false").setProperty("hazelcast.logging.type", "none");
        config.getNetworkConfig().setPort(spec.address().getPort()).setPortAutoIncrement(false)
            .getJoin().getTcpIpConfig().setEnabled(true).addMember(NodeSpec.text(spec.seed()));
        config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        node = Hazelcast.newHazelcastInstance(config);
        topic = node.getTopic("events");
        echoes = node.getTopic("echoes");
        map = node.getReplicatedMap("values");
        executor = node.getExecutorService("echo");
        if (spec.isReceiver())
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

    @Override
    public Channel openChannel()
    {
        return topic::publish;
    }

    @Override
    public void put(final String key, final byte[] value)
    {
        map.put(key, value);
    }

    @Override
    public void echo(final byte[] message)
    {
        echoes.publish(message);
    }

    @Override
    public byte[] request(final byte[] request) throws InterruptedException, ExecutionException
    {
        if (server == null)
        {
            server = List.copyOf(node.getCluster().getMembers()).get(1);
        }
        return executor.submitToMember(new Echo(request), server).get();
    }

    @Override
    public void close()
    {
        node.getLifecycleService().terminate();
    }
}
