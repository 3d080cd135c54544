package io.hearsay.internal.crypto.identity;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SecondAddress;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CertificateScenarioTest
{
    @TempDir
    Path directory;

    private CertificateCluster cluster;
    private long unusedPacketNumber;

    @BeforeEach
    void create()
    {
        cluster = new CertificateCluster(1, directory);
    }

    @AfterEach
    void close()
    {
        cluster.close();
    }

    @Test
    void shouldConnectWithLongChainUnderLoss()
    {
        TestCa issuer = cluster.ca;
        for (int i = 0; i < 6; i++)
        {
            issuer = new TestCa("intermediate " + i + "x".repeat(400), issuer, TestCa.END);
        }
        cluster.nodes.link(SimulatedLink.LAN.withLoss(0.3));
        for (int i = 0; i < 3; i++)
        {
            cluster.add(issuer.issue("id-" + i), cluster.ca);
        }
        assertTrue(cluster.members.get(0).trust.local().credential().encoded().length > 6_000);

        cluster.nodes.runUntil(() -> cluster.nodes.sum(CounterDescriptor.PEERS_LIVE) == 6, 10 * SECOND_NS);
        publish(30);
        cluster.nodes.settle(10 * SECOND_NS);
    }

    @Test
    @Tag("ci")
    void shouldReplaceGcmSessionAtHalfOfItsLimit()
    {
        cluster.algorithm = Algorithm.AES_256_GCM;
        cluster.start(2).nodes.run(2 * SECOND_NS);
        final int first = sealRepeatedly(1);

        assertEquals(first, sealRepeatedly(1 << 22));
        cluster.nodes.run(100 * MS_NS);
        assertNotEquals(first, sealRepeatedly(1));
        publish(10);
        cluster.nodes.settle(10 * SECOND_NS);
    }

    @Test
    @Tag("long")
    void shouldStopUsingGcmSessionAtItsLimit()
    {
        cluster.algorithm = Algorithm.AES_256_GCM;
        cluster.start(2).nodes.run(2 * SECOND_NS);

        assertEquals(0, sealRepeatedly(1 << 23));
        publish(10);
        cluster.nodes.settle(10 * SECOND_NS);
    }

    /** Seals packets that are never sent, and returns the key ID of the last, or 0 if it could not be sealed. */
    private int sealRepeatedly(final int count)
    {
        final UnsafeBuffer packet = new UnsafeBuffer(new byte[PacketFlyweight.BODY_OFFSET + 32]);
        int length = 0;
        for (int i = 0; i < count; i++)
        {
            PacketFlyweight.putHeader(packet, 0, PacketFlyweight.PUSH_MESSAGE, 1, --unusedPacketNumber, 0);
            length = cluster.members.get(0).protection.sealFor(cluster.members.get(1).id(), packet, 0);
        }
        return length < 0 ? 0 : PacketFlyweight.keyId(packet, 0);
    }

    @Test
    void shouldJoinThroughSecondAddressAndListOnePeer()
    {
        SecondAddress.assign(cluster.add(cluster.ca.issue("a"), cluster.ca));
        cluster.add(cluster.ca.issue("b"), cluster.ca).discover(SecondAddress.ADDRESS);
        cluster.node(0).discover();
        cluster.nodes.awaitMembers().run(SECOND_NS);

        assertEquals(1, SecondAddress.listedPeers(cluster.node(1)));
        cluster.nodes.assertNoErrors();
    }

    @Test
    void shouldConnectIfDiscoveryDropsTheAddressWhileItsNodeWaitsForCrls()
    {
        final SimulatedNode initiator = cluster.add(cluster.ca.issue("a"), cluster.ca);
        cluster.nodes.run(2 * SECOND_NS);
        cluster.add(cluster.ca.issue("b"), cluster.ca).discover(CertificateCluster.ATTACKER);
        cluster.nodes.run(SECOND_NS);
        initiator.discover();
        cluster.nodes.run(6 * SECOND_NS);

        initiator.client().offer("verified");

        cluster.nodes.runUntil(() -> cluster.node(1).client().receivedCount() > 0, SECOND_NS);
        assertEquals(List.of("verified"), cluster.node(1).client().texts());
    }

    @Test
    void shouldConfirmWhenNodeIsItsOnlySeed()
    {
        final SimulatedClient client = cluster.add(cluster.ca.issue("a"), cluster.ca).client();
        client.offer("alone");
        cluster.nodes.runUntil(client::isConfirmed, 10 * MS_NS);
        assertEquals(0, cluster.nodes.sum(CounterDescriptor.IDS_RENEWED));
    }

    /** A new JVM with little CPU needs seconds for its first handshake. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1_400, 1_900, 2_500, 4_000})
    void shouldNotFoundClusterWhileOwnHandshakesAreSlow(final int warmUpMs)
    {
        cluster.start(2).nodes.run(5 * SECOND_NS);
        final SimulatedNode seed = addOnlySeed(warmUpMs * MS_NS);

        cluster.nodes.runUntil(seed.agent().state().table::isComplete, 20 * SECOND_NS);

        assertNotEquals(0, cluster.livePeers(2));
        cluster.nodes.run(5 * SECOND_NS);
        cluster.nodes.assertNoErrors();
    }

    @Test
    void shouldFoundClusterSoonAfterSlowFirstHandshake()
    {
        final SimulatedNode seed = addOnlySeed(3 * SECOND_NS);

        cluster.nodes.runUntil(seed.agent().state().table::isComplete, 5_500 * MS_NS);
    }

    private SimulatedNode addOnlySeed(final long warmUpNs)
    {
        cluster.warmUpNs = warmUpNs;
        final SimulatedNode seed = cluster.add(cluster.ca.issue("seed"), cluster.ca);
        cluster.nodes.nodes().forEach(node -> node.discover(seed.address()));
        return seed;
    }

    @Test
    void shouldReplaceKeysHourlyWithoutLoss()
    {
        cluster.start(3).nodes.run(3_599 * SECOND_NS - cluster.nodes.network().nowNs());
        final List<byte[]> packets = cluster.capture((from, to, packet) -> true);
        publish(Seeded.count(600, 3_000), 3 * SECOND_NS);
        cluster.nodes.settle(SECOND_NS);

        final Set<Integer> early = keyIds(packets.subList(0, 100));
        assertTrue(Collections.disjoint(early, keyIds(packets.subList(packets.size() - 100, packets.size()))));
        cluster.nodes.assertNoErrors();
    }

    @Test
    void shouldRotateCaWithoutLossOrMembershipChange()
    {
        cluster.start(3);
        final TestCa next = new TestCa("next");
        final List<TestCa.Issued> renewed = List.of(next.issue("id-0"), next.issue("id-1"), next.issue("id-2"));
        for (int step = 0; step < 9; step++)
        {
            cluster.members.get(step % 3).installCertificate(
                (step < 3 ? cluster.certificates : renewed).get(step % 3),
                step < 6 ? new TestCa[]{cluster.ca, next} : new TestCa[]{next});
            cluster.node(step % 3).wake();
            publish(Seeded.count(120, 1_200), 1_200 * MS_NS);
        }

        cluster.nodes.settle(SECOND_NS);
        cluster.nodes.assertNoErrors();
        assertEquals(3, cluster.node(0).client().memberEvents().size());
    }

    @Test
    void shouldReportSplitOnBothSidesIfRunningMemberReplacesCaWithoutOverlap()
    {
        cluster.start(3);
        final TestCa next = new TestCa("next");
        cluster.members.get(2).installCertificate(next.issue("id-2"), next);
        cluster.node(2).wake();
        cluster.nodes.runUntil(() -> cluster.livePeers(2) == 0, SECOND_NS);
        cluster.nodes.run(10 * SECOND_NS);

        assertSplitReports(0, 1, "next");
        assertSplitReports(1, 1, "next");
        assertSplitReports(2, 2, "root");

        cluster.members.get(2).installCertificate(next.issue("id-2"), cluster.ca, next);
        IntStream.range(0, 2).forEach(
            i -> cluster.members.get(i).installCertificate(cluster.certificates.get(i), cluster.ca, next));
        cluster.nodes.nodes().forEach(SimulatedNode::wake);
        cluster.nodes.runUntil(() -> IntStream.range(0, 3).allMatch(i -> cluster.livePeers(i) == 2), 30 * SECOND_NS);
    }

    /** Only one side knows an address of the other. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportSplitOnBothSidesIfNodeStartsWithReplacedCa(final boolean isOnlySeed)
    {
        cluster.start(2);
        final TestCa next = new TestCa("next");
        cluster.add(next.issue("id-2"), next);
        final String seed = cluster.node(isOnlySeed ? 2 : 0).address();
        cluster.nodes.nodes().forEach(node -> node.discover(seed));
        cluster.nodes.run(10 * SECOND_NS);

        assertSplitReports(0, 1, "next");
        assertSplitReports(2, isOnlySeed ? 2 : 1, "root");
        assertEquals(0, cluster.livePeers(2));

        final String other = cluster.node(isOnlySeed ? 0 : 2).address();
        final List<byte[]> replies = cluster.capture((from, to, packet) -> from.equals(seed) && to.equals(other));
        cluster.nodes.run(60 * SECOND_NS);
        assertEquals(0, replies.size(), "The two sides must not keep each other busy.");
    }

    private void assertSplitReports(final int node, final int count, final String issuer)
    {
        final List<String> errors = cluster.node(node).errors().stream().map(Throwable::getMessage).toList();
        final String pattern = ".*issuer, CN=" + issuer + ", .*without an overlap.*both CAs in ca.crt.*";
        assertEquals(count, errors.stream().filter(error -> error.matches(pattern)).count(), errors::toString);
    }

    @Test
    void shouldRevokeMemberEverywhereWithinOneSecond()
    {
        cluster.start(5).nodes.link(SimulatedLink.LAN.withLoss(0.05));
        cluster.members.get(0).installCrl(cluster.ca.crl(1, cluster.certificates.get(4)));
        cluster.node(0).wake();
        cluster.nodes.runUntil(() -> IntStream.range(0, 4).allMatch(i -> cluster.livePeers(i) == 3), SECOND_NS);

        publish(1_000);
        cluster.nodes.run(2 * SECOND_NS);
        assertEquals(List.of(), cluster.node(4).client().texts());
        for (int i = 0; i < 4; i++)
        {
            assertEquals(600, cluster.node(i).client().texts().size());
            assertEquals(List.of(), cluster.node(i).client().gaps());
            assertEquals(4, cluster.node(i).counter(CounterDescriptor.MEMBERS));
            assertEquals("1", cluster.node(3).agent().members().entries().stream()
                .filter(entry -> entry.get(MemberEntry.IDENTITY).equals("id-1")).findAny().orElseThrow()
                .get(MemberEntry.CRL));
        }
    }

    @Test
    void shouldPassCrlToNodeThatJoinsLater()
    {
        cluster.start(2).members.get(0).installCrl(cluster.ca.crl(9));
        cluster.nodes.run(10 * SECOND_NS);
        cluster.add(cluster.ca.issue("late"), cluster.ca);

        cluster.nodes.runUntil(() -> cluster.members.get(2).credentials.crlNumbers().equals("9"), SECOND_NS);
    }

    @Test
    void shouldDisconnectExpiredMemberUntilItIsRenewed()
    {
        cluster.start(2);
        final Instant end = Instant.ofEpochMilli(cluster.nowMs()).plusSeconds(5);
        cluster.add(cluster.ca.issue("Ed25519", TestCa.START, end, "short"), cluster.ca);
        cluster.nodes.runUntil(() -> cluster.livePeers(0) == 2, SECOND_NS);
        cluster.nodes.runUntil(() -> cluster.livePeers(0) == 1 && cluster.livePeers(1) == 1, 6 * SECOND_NS);
        cluster.nodes.run(20 * SECOND_NS);
        assertEquals(1, errors(0, "Rejected the node at " + cluster.node(2).address() + ": the certificate expired"));

        cluster.members.get(2).installCertificate(cluster.ca.issue("short"), cluster.ca);
        cluster.nodes.runUntil(() -> cluster.nodes.sum(CounterDescriptor.MEMBERS) == 9, 5 * SECOND_NS);
    }

    @Test
    void shouldRepairMessagesOfDeadPublisherThatReceiverHasNeverMet()
    {
        cluster.start(2).nodes.network().partition(List.of("10.0.0.2:7400"), List.of(cluster.node(1).address()));
        final SimulatedNode publisher = cluster.add(cluster.ca.issue("publisher"), cluster.ca);
        cluster.nodes.network().block(cluster.node(0).address(), cluster.node(1).address());
        cluster.nodes.runUntil(() -> cluster.livePeers(2) == 1, 2 * SECOND_NS);
        IntStream.range(0, 100).forEach(i -> publisher.client().offer("message " + i));
        cluster.nodes.runUntil(() -> cluster.node(0).client().texts().size() == 100, SECOND_NS);
        cluster.nodes.crash(2);
        assertNull(cluster.members.get(1).credentials.identity(publisher.nodeId()));

        cluster.nodes.network().heal();
        cluster.nodes.runUntil(() -> cluster.node(1).client().texts().size() == 100, 5 * SECOND_NS);
        assertEquals("publisher", cluster.members.get(1).credentials.identity(publisher.nodeId()));
    }

    @Tag("ci")
    @Test
    void shouldChangeIdWhenCloned()
    {
        cluster.start(2);
        final TestCa.Issued certificate = cluster.ca.issue("clone");
        final SimulatedNode original = cluster.add(certificate, 7, cluster::nowMs, cluster.ca);
        final SimulatedNode clone = cluster.add(certificate, 7, cluster::nowMs, cluster.ca);
        assertEquals(original.nodeId(), clone.nodeId());

        cluster.nodes.runUntil(
            () -> original.agent().nodeId() != clone.agent().nodeId() &&
            IntStream.range(0, 4).allMatch(i -> cluster.livePeers(i) == 3), 30 * SECOND_NS);
    }

    private long errors(final int node, final String prefix)
    {
        return cluster.node(node).errors().stream().filter(error -> error.getMessage().startsWith(prefix)).count();
    }

    private void publish(final int count)
    {
        publish(count, count * MS_NS);
    }

    private void publish(final int count, final long durationNs)
    {
        for (int i = 0; i < count; i++)
        {
            cluster.node(i % cluster.members.size()).client().offer("message " + i);
            cluster.nodes.run(durationNs / count);
        }
    }

    private static Set<Integer> keyIds(final List<byte[]> packets)
    {
        return packets.stream().map(each -> PacketFlyweight.keyId(new UnsafeBuffer(each), 0))
            .collect(Collectors.toSet());
    }
}
