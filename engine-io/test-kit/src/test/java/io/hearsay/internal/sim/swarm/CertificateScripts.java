package io.hearsay.internal.sim.swarm;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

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

    /** The publisher's credential must survive with the journal, because no running node remembers it. */
    static void restartWithJournal(final Cluster cluster)
    {
        cluster.useCertificates();
        DeliveryScripts.restartWithJournal(cluster);
    }
}
