package io.hearsay.internal.core.agent;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.TestMembers;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;

/**
 * Runs a complete agent in virtual time. The test steps the agent and supplies the packets of all its peers.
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
        agent.doWork(); // The agent responds to a packet in the following duty cycle.
    }

    /** Advances the virtual time, running one duty cycle per millisecond. */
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

    /** Drains all sent packets and returns the packets of the given type. */
    public List<FakeTransport.Packet> takeSent(final byte type)
    {
        return node.transport.takeSent().stream().filter((packet) -> packet.bytes()[0] == type).toList();
    }
}
