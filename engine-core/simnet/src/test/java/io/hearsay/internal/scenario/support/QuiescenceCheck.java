package io.hearsay.internal.scenario.support;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that a cluster is quiescent: no message is pending, and the only traffic is periodic syncs, probes and their
 * replies.
 */
public final class QuiescenceCheck
{
    private static final long PERIODIC_SYNCS_PER_SECOND = 5;

    private QuiescenceCheck()
    {
    }

    /**
     * Lets the cluster settle for one second, and then asserts that it stays quiescent for the given number of seconds.
     * This method replaces the current network observer.
     */
    public static void assertQuiescent(final SimulatedCluster cluster, final int seconds)
    {
        cluster.run(SECOND_NS);
        final long triggeredSyncs = cluster.sum(CounterDescriptor.TRIGGERED_SYNCS_SENT);
        final long failedPushes = cluster.sum(CounterDescriptor.PUSHES_WITHOUT_MAJORITY);
        final long withheldBefore = cluster.sum(CounterDescriptor.SEND_WITHHELD);
        final long[] periodicBefore = periodicSyncs(cluster);
        final WireTap tap = WireTap.on(cluster);

        cluster.run(seconds * SECOND_NS);

        // The anti-amplification limit can suppress a sync to an unlisted address. Such a sync is not counted as sent.
        final long withheld = cluster.sum(CounterDescriptor.SEND_WITHHELD) - withheldBefore;
        assertEquals(List.of(), tap.pushes());
        assertEquals(List.of(), tap.ofType(PacketFlyweight.PULL_REQUEST));
        assertEquals(List.of(), tap.ofType(PacketFlyweight.PULL_RESPONSE));
        assertEquals(
            triggeredSyncs, cluster.sum(CounterDescriptor.TRIGGERED_SYNCS_SENT),
            "An idle cluster should send no syncs for new messages");
        assertEquals(
            failedPushes, cluster.sum(CounterDescriptor.PUSHES_WITHOUT_MAJORITY),
            "No push should have been waiting for ACKs");
        final long syncs = tap.ofType(PacketFlyweight.PULL_SYNC).size();
        long periodicSyncs = 0;
        for (int i = 0; i < periodicBefore.length; i++)
        {
            final SimulatedNode node = cluster.nodes().get(i);
            if (node.isRunning())
            {
                final long count = node.counter(CounterDescriptor.PERIODIC_SYNCS_SENT) - periodicBefore[i];
                final boolean hasNoPeers = node.counter(CounterDescriptor.PEERS_LIVE) == 0;
                final long expected = hasNoPeers ? 0 : seconds * PERIODIC_SYNCS_PER_SECOND;
                final long expectedWhenQuiet = hasNoPeers ? 0 : seconds;
                assertTrue(
                    count >= expectedWhenQuiet - 1 - withheld && count <= expected + 1,
                    "Unexpected number of periodic syncs: " + count);
                periodicSyncs += count;
                assertNothingPending(node);
            }
        }
        // Each periodic sync gets at most one reply. One reply per node may belong to a sync sent before the capture
        // began.
        assertTrue(
            syncs <= 2 * periodicSyncs + periodicBefore.length,
            syncs + " syncs were sent, which is too many for this number of periodic syncs: " + periodicSyncs);
    }

    private static void assertNothingPending(final SimulatedNode node)
    {
        assertEquals(0, node.counter(CounterDescriptor.UNACKED_BYTES), "All published bytes should be acknowledged");
        node.clients().forEach(
            (client) -> assertEquals(0, client.publication().size(), "The publication ring should be empty"));
    }

    private static long[] periodicSyncs(final SimulatedCluster cluster)
    {
        return cluster.nodes().stream().mapToLong((node) -> node.counter(CounterDescriptor.PERIODIC_SYNCS_SENT))
            .toArray();
    }
}
