package io.hearsay.perf.micro;

import java.util.Arrays;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.Settings;

/**
 * A gossip agent that receives pushes from up to seven peers in round-robin order.
 */
final class ReceiveFixture
{
    private static final int PUSHING_PEERS = 7;

    private final DrivenAgent agent;
    private final BenchmarkPeers.Push[] single;
    private final BenchmarkPeers.Push[] batched;
    private int nextPeer;
    private long receivedCount;
    private long warmUpCount;
    private long warmUpCopies;

    ReceiveFixture(final int peerCount, final Settings settings)
    {
        agent = new DrivenAgent(peerCount, settings);
        single = new BenchmarkPeers.Push[Math.min(PUSHING_PEERS, peerCount)];
        batched = new BenchmarkPeers.Push[single.length];
        Arrays.setAll(single, (peer) -> agent.wire().newPush(peer, 1));
        Arrays.setAll(batched, (peer) -> agent.wire().newPush(peer, DrivenAgent.MESSAGES_PER_DATAGRAM));
    }

    DrivenAgent agent()
    {
        return agent;
    }

    long receivedCount()
    {
        return receivedCount;
    }

    /** Makes the agent relay all later batches, and fills the message log. */
    void warmUpRelay(final int fanout)
    {
        Arrays.setAll(batched, (peer) -> agent.wire().newRoutedPush(peer, DrivenAgent.MESSAGES_PER_DATAGRAM, fanout));
        for (int peer = 0; peer < batched.length; peer++)
        {
            // A routed push does not start a stream.
            receiveOne();
        }
        warmUpCount = receivedCount;
        warmUpCopies = agent.wire().sentCopies();
        agent.receiveHeartbeats();
        agent.fillLog(DrivenAgent.MESSAGES_PER_DATAGRAM, this::receiveBatch);
    }

    /** Runs a duty cycle that receives a datagram with a single message. */
    long receiveOne()
    {
        agent.wire().queue(single[nextPeer()]);
        receivedCount++;
        return agent.cycle();
    }

    /** Runs a duty cycle that receives a full datagram. */
    long receiveBatch()
    {
        agent.wire().queue(batched[nextPeer()]);
        receivedCount += DrivenAgent.MESSAGES_PER_DATAGRAM;
        return agent.cycle();
    }

    /** Runs a duty cycle that receives a full datagram of messages relayed from another origin. */
    long receiveBatch(final long origin, final long firstSequence)
    {
        agent.wire().queue(batched[nextPeer()], origin, firstSequence);
        receivedCount += DrivenAgent.MESSAGES_PER_DATAGRAM;
        return agent.cycle();
    }

    private int nextPeer()
    {
        nextPeer = nextPeer + 1 < batched.length ? nextPeer + 1 : 0;
        return nextPeer;
    }

    /** Fails unless every message was accepted, delivered, and relayed to about {@code fanout} peers. */
    void check(final int fanout)
    {
        agent.requireNoErrors();
        agent.require(receivedCount, CounterDescriptor.MESSAGES_BY_PUSH);
        agent.require(receivedCount, CounterDescriptor.MESSAGES_DELIVERED);
        agent.require(receivedCount, agent.client().receivedCount(), "polled messages");
        if (!isRelayed(fanout))
        {
            agent.require(fanout * (receivedCount - warmUpCount), agent.wire().sentCopies() - warmUpCopies,
                "copies that were sent");
        }
    }

    private boolean isRelayed(final int fanout)
    {
        final long expected = fanout * (receivedCount - warmUpCount);
        final long copies = agent.wire().sentCopies() - warmUpCopies;
        // The cut at the agent's own position can add one part.
        return copies >= expected && copies <= (fanout == 0 ? 0 : expected + expected / fanout);
    }
}
