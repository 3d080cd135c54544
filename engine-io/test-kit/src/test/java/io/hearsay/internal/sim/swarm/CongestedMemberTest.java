package io.hearsay.internal.sim.swarm;

import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

/** A member on a slow and lossy link seems unresponsive at times, but bulk messages must not queue up for it. */
class CongestedMemberTest
{
    @ParameterizedTest
    @CsvSource({"4, 1, 3, 0.05, 8000", "5, 2, 3, 0.05, 10000", "4, 1, 1, 0.2, 50000", "7, 1, 1, 0.1, 8000"})
    void shouldConfirmTableWritesBesideBulkMessages(
        final int nodeCount, final int zoneCount, final int publisherCount, final double loss, final int queueLength)
    {
        Outcome.of("congested member", 1, cluster ->
        {
            cluster.zones(zoneCount).start(nodeCount).network().link(SimulatedLink.LAN.withLoss(loss));
            cluster.network().limitBandwidth(3, new LinkRate(1_200_000, queueLength), ofSeconds(20));
            for (int i = 0; i < publisherCount; i++)
            {
                cluster.node(i).publish(240 / publisherCount, 20_000);
            }
            cluster.run(ofSeconds(7)); // The windows from before the slowdown have to cross the slow link first.
            for (int i = 0; i < 26; i++)
            {
                cluster.node(0).put("key", 100);
                cluster.run(ofMillis(500));
            }
        }).assertNoViolations();
    }
}
