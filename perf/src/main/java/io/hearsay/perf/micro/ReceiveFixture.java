package io.hearsay.perf.micro;

import java.util.Arrays;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;

/**
 * An agent to which up to seven of its peers push in turn, with a log that has wrapped.
 */
final class ReceiveFixture
{
    private static final int PUSHING_PEERS = 7;

    private final DrivenAgent agent;
    private final BenchmarkPeers.Push[] single;
    private final BenchmarkPeers.Push[] packed;
    private int nextPeer;
    private long receivedCount;

    ReceiveFixture(final int peerCount, final Settings settings)
    {
        agent = new DrivenAgent(peerCount, settings);
        single = new BenchmarkPeers.Push[Math.min(PUSHING_PEERS, peerCount)];
        packed = new BenchmarkPeers.Push[single.length];
        Arrays.setAll(single, (peer) -> agent.wire().newPush(peer, 1));
        Arrays.setAll(packed, (peer) -> agent.wire().newPush(peer, DrivenAgent.PACKED));
    }

    DrivenAgent agent()
    {
        return agent;
    }

    /** Messages that were received. */
    long receivedCount()
    {
        return receivedCount;
    }

    /** A cycle for one message that is alone. */
    long receiveOne()
    {
        agent.wire().queue(single[nextPeer()]);
        receivedCount++;
        return agent.cycle();
    }

    /** A cycle for a full datagram. */
    long receivePacked()
    {
        agent.wire().queue(packed[nextPeer()]);
        receivedCount += DrivenAgent.PACKED;
        return agent.cycle();
    }

    /** A cycle for a full datagram with messages of another node. */
    long receivePacked(final long origin, final long firstSequence)
    {
        agent.wire().queue(packed[nextPeer()], origin, firstSequence);
        receivedCount += DrivenAgent.PACKED;
        return agent.cycle();
    }

    private int nextPeer()
    {
        nextPeer = nextPeer + 1 < packed.length ? nextPeer + 1 : 0;
        return nextPeer;
    }

    /** Fail unless every message was accepted, delivered, and passed on to a number of peers. */
    void check(final int fanout)
    {
        agent.requireCalm();
        agent.require(receivedCount, CounterDescriptor.MESSAGES_BY_PUSH);
        agent.require(receivedCount, CounterDescriptor.MESSAGES_DELIVERED);
        agent.require(receivedCount, agent.client().receivedCount(), "polled messages");
        agent.require(fanout * receivedCount, agent.wire().sentCopies(), "copies that were sent");
    }
}
