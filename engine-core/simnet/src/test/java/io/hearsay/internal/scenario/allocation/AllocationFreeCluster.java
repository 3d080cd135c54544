package io.hearsay.internal.scenario.allocation;

import java.util.SplittableRandom;

import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.core.agent.GossipContext;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.testing.InMemoryNetwork;
import io.hearsay.internal.core.testing.TestCounters;
import io.hearsay.internal.core.testing.TestMembers;
import io.hearsay.internal.core.testing.TestPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.simnet.cluster.ClearProtection;
import io.hearsay.internal.simnet.cluster.SimulatedAuthenticator;
import org.agrona.BufferUtil;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs agents with one client each on an {@link InMemoryNetwork} in virtual time. This harness allocates nothing after
 * startup, so any measured allocation comes from the agents.
 */
final class AllocationFreeCluster
{
    private final InMemoryNetwork network;
    private final GossipAgent[] agents;
    private final TestPort[] ports;
    private final EngineCounters[] counters;
    private final UnsafeBuffer message = new UnsafeBuffer(BufferUtil.allocateDirectAligned(1_024, 64));
    private final UnsafeBuffer pointToPointMessage = new UnsafeBuffer(BufferUtil.allocateDirectAligned(1_024, 64));
    private boolean signsBroadcasts;
    private long nowNs = 1;
    private long receivedCount;
    private final MessageHandler handler = (type, buffer, index, length) ->
    {
        if (DeliveryDescriptor.isBatch(type))
        {
            receivedCount += BatchFlyweight.count(buffer, index);
        }
        else if (type != DeliveryDescriptor.MEMBER_TYPE_ID)
        {
            receivedCount += buffer.getLong(index + DeliveryDescriptor.GAP_LAST_OFFSET) -
                buffer.getLong(index + DeliveryDescriptor.GAP_FIRST_OFFSET) + 1;
        }
    };

    AllocationFreeCluster(final InMemoryNetwork network, final int count)
    {
        this.network = network;
        agents = new GossipAgent[count];
        ports = new TestPort[count];
        counters = new EngineCounters[count];
    }

    /** Enables origin authentication for the nodes that are started afterward. */
    void enableOriginAuthentication()
    {
        signsBroadcasts = true;
    }

    void start(final int i, final Settings settings, final MessageJournal journal, final TestPort port)
    {
        counters[i] = TestCounters.create(2 * agents.length);
        agents[i] = new GossipAgent(new GossipContext(
            256 + i,
            network.transport(i),
            new ClearProtection(1, Long.MAX_VALUE),
            () -> nowNs,
            () -> nowNs / 1_000,
            new SplittableRandom(i),
            settings.conclude(),
            counters[i],
            new Conditions((throwable) -> { throw new AssertionError(throwable); }, () -> nowNs, () -> 0),
            null,
            null,
            journal,
            signsBroadcasts ? new SimulatedAuthenticator() : null),
            TestMembers.entry("node-" + i, network.transport(i).describe(i)));
        final String[] addresses = new String[agents.length];
        for (int j = 0; j < addresses.length; j++)
        {
            addresses[j] = network.transport(i).describe(j);
        }
        agents[i].discovered(addresses);
        ports[i] = port;
        assertTrue(agents[i].attach(port));
    }

    /** Offers a broadcast message on a node. Returns false if the client's publication ring is full. */
    boolean offer(final int i, final int length)
    {
        return ports[i].publication().write(
            PublicationDescriptor.MESSAGE_TYPE_ID, message, 0, PublicationDescriptor.PAYLOAD_OFFSET + length);
    }

    /** Offers a point-to-point message on a node. Returns false if the client's publication ring is full. */
    boolean offerTo(final int i, final int to, final int length)
    {
        pointToPointMessage.putInt(PublicationDescriptor.FLAGS_OFFSET, PublicationDescriptor.POINT_TO_POINT);
        pointToPointMessage.putLong(PublicationDescriptor.PAYLOAD_OFFSET, agents[to].nodeId());
        return ports[i].publication().write(
            PublicationDescriptor.MESSAGE_TYPE_ID,
            pointToPointMessage,
            0,
            PublicationDescriptor.PAYLOAD_OFFSET + PublicationDescriptor.TO_LENGTH + length);
    }

    /** Runs one duty cycle on every node and polls every client except the client of the stalled node. */
    void cycle(final long ns, final int stalled)
    {
        for (int i = 0; i < agents.length; i++)
        {
            agents[i].doWork();
            if (i != stalled)
            {
                ports[i].delivery().read(handler);
            }
        }
        nowNs += ns;
    }

    /** Returns the total number of messages that were delivered to clients or reported to them as lost. */
    long receivedCount()
    {
        return receivedCount;
    }

    long count(final int i, final CounterDescriptor counter)
    {
        return counters[i].get(counter);
    }

    long sum(final CounterDescriptor counter)
    {
        long result = 0;
        for (final EngineCounters nodeCounters : counters)
        {
            result += nodeCounters.get(counter);
        }
        return result;
    }
}
