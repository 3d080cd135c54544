package io.hearsay.internal.core.agent;

import java.util.List;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.TestMembers;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;

/**
 * A whole agent, stepped by a test that speaks for all of its peers.
 */
public final class AgentFixture
{
    public final NodeFixture node = new NodeFixture();
    public final GossipAgent agent;

    public AgentFixture(final Settings settings)
    {
        agent = new GossipAgent(node.context(settings), TestMembers.LOCAL);
    }

    public AgentFixture(final Settings settings, final int maxDatagramLength)
    {
        node.transport.maxDatagramLength(maxDatagramLength);
        agent = new GossipAgent(node.context(settings), TestMembers.LOCAL);
    }

    public void discover(final int... addresses)
    {
        final String[] raw = new String[addresses.length];
        for (int i = 0; i < raw.length; i++)
        {
            raw[i] = "x:" + addresses[i];
        }
        agent.discovered(raw);
        agent.doWork();
    }

    public void receive(final int address, final PacketBuilder datagram)
    {
        node.transport.receive(address, datagram.bytes());
        run(MS_NS);
        agent.doWork(); // answers what the cycle before took
    }

    /** Let time pass, a millisecond a cycle. */
    public void run(final long ns)
    {
        for (long passedNs = 0; passedNs < ns; passedNs += MS_NS)
        {
            node.advance(MS_NS);
            agent.doWork();
        }
    }

    public long count(final CounterDescriptor counter)
    {
        return node.count(counter);
    }

    /** Take what was sent, and keep what is of a type. */
    public List<FakeTransport.Packet> takeSent(final byte type)
    {
        return node.transport.takeSent().stream().filter((packet) -> packet.bytes()[0] == type).toList();
    }
}
