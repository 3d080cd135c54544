package io.hearsay.perf.defaults;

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
import org.openjdk.jmh.annotations.Setup;

/** Hazelcast with a topic, a replicated map and an executor service. It joins through TCP. */
final class HazelcastProduct implements Product
{
    private final HazelcastInstance node;
    private final ITopic<byte[]> topic;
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

    HazelcastProduct(final Setup setup)
    {
        final Config config = new Config()
            .setProperty("hazelcast.phone.home.enabled", "false").setProperty("hazelcast.logging.type", "none");
        config.getNetworkConfig().setPort(setup.port()).setPortAutoIncrement(false)
            .getJoin().getTcpIpConfig().setEnabled(true).addMember("127.0.0.1:" + setup.ports().get(0));
        config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        node = Hazelcast.newHazelcastInstance(config);
        topic = node.getTopic("events");
        map = node.getReplicatedMap("values");
        executor = node.getExecutorService("echo");
        if (setup.index() > 0)
        {
            topic.addMessageListener(message -> setup.receiver().accept(message.getMessageObject()));
            map.addEntryListener(new EntryAdapter<>()
            {
                @Override
                public void onEntryEvent(final EntryEvent<String, byte[]> event)
                {
                    setup.receiver().accept(event.getValue());
                }
            });
        }
    }

    @Override
    public int memberCount()
    {
        return node.getCluster().getMembers().size();
    }

    @Override
    public void publish(final byte[] message)
    {
        topic.publish(message);
    }

    @Override
    public void put(final String key, final byte[] value)
    {
        map.put(key, value);
    }

    @Override
    public byte[] request(final byte[] request) throws InterruptedException, ExecutionException
    {
        server = server == null ? List.copyOf(node.getCluster().getMembers()).get(1) : server;
        return executor.submitToMember(new Echo(request), server).get();
    }

    @Override
    public void close()
    {
        node.getLifecycleService().terminate();
    }
}
