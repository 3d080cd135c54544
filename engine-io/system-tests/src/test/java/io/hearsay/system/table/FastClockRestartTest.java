package io.hearsay.system.table;

import java.time.Duration;

import io.hearsay.Hearsay;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** Tests that a node that restarts from its journal with a fast clock does not expire the entries of other nodes. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "A simulated disk requires inodes.")
class FastClockRestartTest
{
    private static final String TABLE = "sessions";

    @Test
    void shouldKeepEntryAfterTheOnlySeedHasRunAloneWithAWrongClock()
    {
        TestCluster.test(1, cluster ->
        {
            cluster.seedNodes("seed");
            final Hearsay seed = startWithJournal(cluster, "seed");
            final Hearsay writer = start(cluster, "writer");
            writer.awaitInitialSync(ofSeconds(10));
            writer.table(TABLE).put("alice", "1", ofMinutes(30)).join();
            seed.close();

            cluster.clockSkew("seed", ofHours(2));
            final Hearsay skewed = startWithJournal(cluster, "seed");
            cluster.run(ofSeconds(5));
            skewed.close();
            cluster.clockSkew("seed", Duration.ZERO);
            final Hearsay corrected = startWithJournal(cluster, "seed");
            cluster.run(ofSeconds(10));

            assertEquals("1", writer.table(TABLE).get("alice"));
            assertEquals("1", corrected.table(TABLE).get("alice"));
        });
    }

    @Test
    void shouldExpireEntryOnTimeAfterAMemberHasRestartedWithinTheAcceptedSkew()
    {
        TestCluster.test(1, cluster ->
        {
            final Hearsay writer = start(cluster, "writer");
            final Hearsay member = startWithJournal(cluster, "member");
            cluster.run(ofSeconds(5));
            writer.table(TABLE).put("alice", "1", ofSeconds(35)).join();
            member.close();

            cluster.clockSkew("member", ofSeconds(40));
            final Hearsay skewed = startWithJournal(cluster, "member");
            cluster.run(ofSeconds(30));
            assertEquals("1", writer.table(TABLE).get("alice"));
            assertEquals("1", skewed.table(TABLE).get("alice"));

            cluster.run(ofSeconds(6));
            assertNull(writer.table(TABLE).get("alice"));
            assertNull(skewed.table(TABLE).get("alice"));
        });
    }

    private static Hearsay start(final TestCluster cluster, final String name)
    {
        return cluster.start(name, () -> Hearsay.builder().errorHandler(expected -> {}).build().start());
    }

    private static Hearsay startWithJournal(final TestCluster cluster, final String name)
    {
        return cluster.start(
            name, () -> Hearsay.builder().journal(cluster.disk(name)).errorHandler(expected -> {}).build().start());
    }
}
