package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.List;

import io.hearsay.system.check.History;
import io.hearsay.system.check.Operation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

/** Measures idle traffic and throughput in virtual time, for the recovery checker. */
final class PerformanceProbe
{
    private static final Duration IDLE_PERIOD = ofSeconds(3);
    private static final int MAX_PUBLISHERS = 4;
    /** Total deliveries per message burst across all nodes. A fixed total keeps large clusters cheap to simulate. */
    static final int DELIVERIES = 1_200;
    private static final int MESSAGE_LENGTH = 500;

    private PerformanceProbe()
    {
    }

    static History.Performance measure(final Cluster cluster, final int deliveries)
    {
        final List<Application> nodes = cluster.running();
        final long bytesBefore = cluster.network().receivedBytes();
        cluster.run(IDLE_PERIOD);
        final long idleBytes = cluster.network().receivedBytes() - bytesBefore;

        // Measure two bursts, because the first still uses network estimates that were made during the faults.
        final long firstBurstNs = measureBurst(cluster, nodes, deliveries);
        final long burstNs = measureBurst(cluster, nodes, deliveries);
        return new History.Performance(firstBurstNs, burstNs, idleBytes / nodes.size() / IDLE_PERIOD.toSeconds());
    }

    private static long measureBurst(final Cluster cluster, final List<Application> nodes, final int deliveries)
    {
        final List<Operation> operations = cluster.history().operations;
        final int first = operations.size();
        final long startNs = cluster.nowNs();
        final List<Application> publishers = nodes.subList(0, Math.min(MAX_PUBLISHERS, nodes.size()));
        final int count = Math.max(1, deliveries / nodes.size() / publishers.size());
        publishers.forEach(node -> node.publish(count, MESSAGE_LENGTH));
        final boolean isComplete = cluster.runUntil(() -> publishers.stream().allMatch(Application::isIdle) &&
            operations.stream().skip(first).allMatch(message -> isEverywhere(message, nodes)));
        final long burstNs = isComplete ? cluster.nowNs() - startNs : History.NEVER;
        cluster.run(ofMillis(100)); // Polling subscribers may be slightly slower than the listeners.
        return burstNs;
    }

    static boolean isEverywhere(final Operation message, final List<Application> nodes)
    {
        return message.isConfirmed() && nodes.stream().allMatch(node -> node.node().listener().hasReceived(message));
    }
}
