package io.hearsay.system.swarm;

import java.time.Duration;

import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.check.Fault;
import io.hearsay.system.check.Subscriber;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Scenarios for clusters with certificates. Each process has its own certificate. */
final class CertificateScripts
{
    private CertificateScripts()
    {
    }

    static void renewalAndCrl(final Cluster cluster, final int size)
    {
        final Certificates certificates = cluster.useCertificates();
        DeliveryScripts.unreachableMember(cluster, size);
        certificates.renew(1);
        certificates.revokeSpare(0);
        for (int i = 0; i < 20; i++)
        {
            cluster.node(i % 3).publish(5, 500);
            cluster.run(ofMillis(50));
        }
        cluster.node(2).publish(100, 1_000);
        cluster.run(ofMillis(2));
        cluster.kill(2);
        cluster.replace(2).put("key", 100);
    }

    /** Replaces 100 nodes. With <code>-Dswarm.replacements=1000</code>, the scenario takes about 20 minutes. */
    static void replacements(final Cluster cluster)
    {
        cluster.useCertificates();
        cluster.start(4);
        for (int i = 0; i < Integer.getInteger("swarm.replacements", 100); i++)
        {
            final int slot = 2 + i % 2;
            cluster.kill(slot);
            cluster.node(0).publish(1, 100);
            cluster.replace(slot).put("slot-" + slot, 100);
            cluster.run(ofSeconds(2));
        }
    }

    /** Broadcasts are not signed, so they must be relayed and repaired without their publishers' credentials. */
    static void sharedIdentity(final Cluster cluster)
    {
        cluster.useCertificates().shareIdentity();
        DeliveryScripts.unreachableMember(cluster.zones(2), 4);
    }

    /** The forbidden messages share batches with others, are pulled from a third node, and are in a journal. */
    static void memberViolatesRules(final Cluster cluster)
    {
        cluster.useCertificates().useRulesExceptIn(2);
        cluster.useJournals(2).start(3).network().breakPath(1, 2, ofSeconds(3));
        cluster.slowListener(0, Subscriber.EVENTS, ofMillis(100), ofSeconds(2));
        for (int i = 0; i < 20; i++)
        {
            cluster.node(2).publish(2, 100);
            violateRules(cluster, 2);
            cluster.run(ofMillis(50));
        }
        cluster.kill(0);
        cluster.restart(0);
        cluster.run(ofSeconds(5));
        assertTrue(cluster.counter("unauthorized") >= 2 * 2 * 20);
        assertEquals(0, cluster.counter("rejected-signature"));
    }

    /** A member alters the batches that it passes on to a node whose reorder space is full. */
    static void memberForgesBatches(final Cluster cluster, final double loss)
    {
        cluster.useCertificates();
        cluster.option("logLength", 1 << 20).start(3).network().link(SimulatedLink.LAN.withLoss(loss));
        for (int i = 0; i < 3; i++)
        {
            assertTrue(Forger.attack(cluster, 2, 0, 1), "The reorder space should be full");
            cluster.run(ofSeconds(3));
        }
        assertTrue(cluster.counter("rejected-signature") > 0);
    }

    static void violateRules(final Cluster cluster, final int slot)
    {
        cluster.inject(Fault.Kind.UNAUTHORIZED_PUBLISHER, slot, "publishes without permission", Duration.ZERO);
        cluster.node(slot).publishRestricted(20);
        cluster.node(slot).publishRestricted(3_000);
    }

    /** The publisher's credential must survive with the journal, because no running node remembers it. */
    static void restartWithJournal(final Cluster cluster)
    {
        cluster.useCertificates();
        DeliveryScripts.restartWithJournal(cluster);
    }
}
