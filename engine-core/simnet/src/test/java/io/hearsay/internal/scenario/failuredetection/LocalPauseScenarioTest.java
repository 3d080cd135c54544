package io.hearsay.internal.scenario.failuredetection;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Tests the failure detector of a node that is paused repeatedly and loses the packets that arrive meanwhile. The node
 * must be slower to fail its peers, but only by a bounded factor and only while the pauses last.
 */
class LocalPauseScenarioTest
{
    private static final int PEERS = 3;
    private static final long PEER_TIMEOUT_NS = EngineOption.PEER_TIMEOUT.defaultValue();
    private static final long PAUSE_NS = 600 * MS_NS;
    /** The time between two pauses. It is shorter than the RTT, so the ACK of a probe arrives in the next pause. */
    private static final long RUNNING_NS = 5 * MS_NS;

    private final SimulatedCluster cluster = new SimulatedCluster(1)
        .link(SimulatedLink.LAN.withDelay(10 * MS_NS, 11 * MS_NS)).start(1 + PEERS).awaitMembers();
    private final SimulatedNode node = cluster.node(0);

    /** Without the local health multiplier, the tenth pause would fail the peers. */
    @Test
    void shouldNotFailPeersDuringRepeatedPauses()
    {
        for (int episode = 0; episode < 5; episode++)
        {
            dropInboundPackets();
            for (int i = 0; i < 18; i++)
            {
                pauseOnce();
                assertEquals(PEERS, liveCount(), "A running peer was marked as failed after pause " + i);
            }
            cluster.network().filter(null);
            cluster.run(SECOND_NS);
        }
    }

    @Test
    void shouldDetectCrashWhilePausesContinue()
    {
        cluster.crash(1);
        final long deadlineNs = cluster.network().nowNs() + 4 * PEER_TIMEOUT_NS;

        while (liveCount() == PEERS && cluster.network().nowNs() < deadlineNs)
        {
            pauseOnce();
        }

        assertEquals(PEERS - 1, liveCount());
    }

    @Test
    void shouldDetectCrashWithinPeerTimeoutAfterPausesEnd()
    {
        for (int i = 0; i < 10; i++)
        {
            pauseOnce();
        }
        cluster.run(3 * PEER_TIMEOUT_NS);

        cluster.crash(1);
        cluster.run(PEER_TIMEOUT_NS + 20 * MS_NS);

        assertEquals(PEERS - 1, liveCount());
    }

    private void dropInboundPackets()
    {
        cluster.network().filter((from, to, packet) -> !to.equals(node.address()));
    }

    private void pauseOnce()
    {
        node.pause(PAUSE_NS);
        cluster.run(PAUSE_NS + RUNNING_NS);
    }

    private int liveCount()
    {
        return node.agent().state().peers.livePeerCount();
    }
}
