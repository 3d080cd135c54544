package io.hearsay.internal.crypto.protection;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.testing.TestPacket;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Rotates the key of a simulated cluster with real encryption while every node publishes.
 */
class KeyRotationScenarioTest
{
    private static final long OFFER_INTERVAL_NS = 100_000;
    private static final long STEP_NS = 50 * MS_NS;
    private static final int KEY_A = 1;
    private static final int KEY_B = 2;

    private SimulatedCluster cluster;
    private SplittableRandom random;
    private boolean isPublishing = true;

    @ParameterizedTest
    @Sweep(value = "5, 0.05, 2", whenLong = {"5, 0.0, 1", "12, 0.02, 3"})
    void shouldRotateKeyWithoutLoss(final int nodes, final double loss, final long seed)
    {
        start(nodes, loss, seed);
        onEveryNode((ring) -> add(ring, KEY_B));
        onEveryNode((ring) -> ring.useKey(idOf(KEY_B)));
        final long openedBefore = openedUnder(idOf(KEY_A));
        cluster.run(STEP_NS);
        assertEquals(openedBefore, openedUnder(idOf(KEY_A)), "no node may still send with the old key");
        onEveryNode((ring) -> ring.removeKey(idOf(KEY_A)));

        assertEverythingArrives();
        assertEquals(0, cluster.sum(CounterDescriptor.REJECTED_UNKNOWN_KEY));
        for (final SimulatedNode node : cluster.nodes())
        {
            final List<KeyringEntry> entries = ring(node).entries();
            assertEquals(1, entries.size());
            assertEquals(idOf(KEY_B), entries.get(0).keyId());
            assertTrue(entries.get(0).isSending());
            assertTrue(entries.get(0).packetsOpened() > 0);
        }
    }

    @Test
    void shouldRejectNodeWithOldKeyUntilItSwitches()
    {
        start(4, 0, 21);
        final SimulatedNode lagging = cluster.node(3);
        onEveryNode((ring) -> add(ring, KEY_B));
        for (int i = 0; i < 3; i++)
        {
            final SimulatedNode node = cluster.node(i);
            ring(node).useKey(idOf(KEY_B));
        }
        cluster.run(STEP_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.REJECTED_UNKNOWN_KEY), "both keys are still accepted");

        for (int i = 0; i < 3; i++)
        {
            ring(cluster.node(i)).removeKey(idOf(KEY_A));
        }
        cluster.run(STEP_NS);
        assertTrue(cluster.sum(CounterDescriptor.REJECTED_UNKNOWN_KEY) > 0);

        ring(lagging).useKey(idOf(KEY_B));
        assertEverythingArrives();
    }

    @Test
    void shouldLoseNothingWhenOneNodeUsesTheNewKeyTooEarly()
    {
        start(5, 0, 31);
        final Keyring early = ring(cluster.node(0));
        add(early, KEY_B);
        early.useKey(idOf(KEY_B));
        cluster.run(STEP_NS);
        assertTrue(cluster.sum(CounterDescriptor.REJECTED_UNKNOWN_KEY) > 0);

        onEveryNode((ring) -> add(ring, KEY_B));
        assertEverythingArrives();
    }

    private void start(final int nodes, final double loss, final long seed)
    {
        random = new SplittableRandom(seed);
        cluster = new SimulatedCluster(seed)
            .link(SimulatedLink.LAN.withLoss(loss))
            .protections((settings) ->
            {
                try (ClusterKey key = TestPacket.key(KEY_A))
                {
                    return new ClusterProtection().key(key).settings(settings).build();
                }
            });
        for (int i = 0; i < nodes; i++)
        {
            cluster.add().attach(new SimulatedClient());
        }
        cluster.discoverAll();
        for (final SimulatedNode node : cluster.nodes())
        {
            publish(node);
        }
        cluster.run(STEP_NS);
    }

    private void publish(final SimulatedNode node)
    {
        if (isPublishing)
        {
            final byte[] payload = new byte[random.nextInt(200)];
            random.nextBytes(payload);
            node.client().offer(0, PublicationDescriptor.RELIABLE, payload);
            cluster.network().schedule(cluster.nodes().size() * OFFER_INTERVAL_NS, () -> publish(node));
        }
    }

    /** Applies a keyring change to every node at a random time, as an operator would. */
    private void onEveryNode(final Consumer<Keyring> change)
    {
        for (final SimulatedNode node : cluster.nodes())
        {
            cluster.network().schedule(random.nextLong(STEP_NS), () -> change.accept(ring(node)));
        }
        cluster.run(STEP_NS + MS_NS);
    }

    private void assertEverythingArrives()
    {
        isPublishing = false;
        cluster.runUntil(cluster::isComplete, 5_000 * MS_NS);
        cluster.run(STEP_NS);
        cluster.assertNoErrors();
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        for (final SimulatedNode node : cluster.nodes())
        {
            assertTrue(node.client().offeredCount() > 30);
            assertTrue(node.client().gaps().isEmpty());
            assertFalse(node.client().messages().isEmpty());
        }
    }

    private long openedUnder(final int keyId)
    {
        return cluster.nodes().stream().flatMap((node) -> ring(node).entries().stream())
            .filter((entry) -> entry.keyId() == keyId).mapToLong(KeyringEntry::packetsOpened).sum();
    }

    private static Keyring ring(final SimulatedNode node)
    {
        return (Keyring)node.protection();
    }

    private static void add(final Keyring ring, final int number)
    {
        try (ClusterKey key = TestPacket.key(number))
        {
            ring.addKey(key);
        }
    }

    private static int idOf(final int number)
    {
        try (ClusterKey key = TestPacket.key(number))
        {
            return key.id();
        }
    }
}
