package io.hearsay.internal.crypto.identity;

import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.publish.Outbox;
import io.hearsay.internal.core.spi.AuthorizationRules;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.Permissions;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.core.testing.TestMembers;
import io.hearsay.internal.core.wire.AuthenticatorDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.ControlFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.core.wire.MemberRecordFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RouteFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import io.hearsay.internal.core.wire.TopicPrefix;
import io.hearsay.internal.crypto.cipher.Sha256;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import io.hearsay.internal.simnet.cluster.TableClient;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The attacks of the security review. Nodes 0 and 1 are honest, and node 2 is a compromised member. */
class AttackScenarioTest
{
    private static final int M = 2;

    @TempDir
    Path directory;

    private final Random random = new Random(1);
    private CertificateCluster cluster;
    private long forgedSequence;

    @BeforeEach
    void start()
    {
        cluster = new CertificateCluster(1, directory).start(3);
        cluster.nodes.mark();
        forgedSequence = cluster.node(M).agent().state().localNode.origin().window.highest() + 1;
    }

    @AfterEach
    void close()
    {
        cluster.close();
    }

    /** Finding 1: table entries, member records and junk could keep a revocation from spreading. */
    @Test
    void shouldRevokeDespiteFutureRecordsAndJunk()
    {
        final long nextYearUs = (cluster.nowMs() + TimeUnit.DAYS.toMillis(365)) * 1_000;
        sendAsOwn(BatchFlyweight.MEMBER_TOPIC, record(id(0), nextYearUs, MemberRecordFlyweight.LEFT, new byte[0]));
        sendAsOwn(BatchFlyweight.TABLE_TOPIC, tableEntry("trust", nextYearUs));
        cluster.nodes.run(MS_NS);
        cluster.members.get(0).installCrl(cluster.ca.crl(1, cluster.certificates.get(M)));
        cluster.node(0).wake();
        for (int i = 0; i < 1_000 && cluster.livePeers(1) == 2; i++)
        {
            final byte[] junk = randomBytes(500);
            final UnsafeBuffer body = new UnsafeBuffer(new byte[ControlFlyweight.HEADER_LENGTH + junk.length]);
            ControlFlyweight.put(
                body, 0, ControlFlyweight.CRLS, ByteBuffer.wrap(Sha256.digest("", junk)).getLong(), junk, 0);
            cluster.forge(M, id(M), 1, PacketFlyweight.CREDENTIALS, 0, body.byteArray());
            cluster.nodes.run(MS_NS);
        }

        assertEquals(1, cluster.livePeers(1));
        assertTrue(cluster.node(1).since(CounterDescriptor.HANDSHAKES_REJECTED) > 0);
        cluster.node(M).client().offer("revoked");
        assertHonestNodesWork();
        assertEquals(List.of(), cluster.node(M).client().texts());
    }

    /** Finding 1 (ii): the node with the CRL has started with a wrong clock. */
    @Test
    void shouldRevokeFromNodeWhoseClockWasAheadAtStart()
    {
        final MutableLong skewMs = new MutableLong(TimeUnit.HOURS.toMillis(2));
        final SimulatedNode node =
            cluster.add(cluster.ca.issue("ahead"), 5, () -> cluster.nowMs() + skewMs.get(), cluster.ca);
        node.clock().skewUs(skewMs.get() * 1_000);
        cluster.nodes.run(SECOND_NS);
        node.clock().skewUs(0);
        skewMs.set(0);
        cluster.nodes.runUntil(() -> cluster.livePeers(3) == 3, 20 * SECOND_NS);

        cluster.members.get(3).installCrl(cluster.ca.crl(1, cluster.certificates.get(M)));
        node.wake();
        cluster.nodes.runUntil(() -> cluster.members.get(1).credentials.isRevoked(id(M)), SECOND_NS);
    }

    /** Findings 3 and 7: a member rewrites another member's record, claims its identity, and invents members. */
    @Test
    void shouldRejectRecordsThatTheirMemberHasNotSigned()
    {
        final Set<String> names = names(0);
        final long version = cluster.nowMs() * 1_000;
        final byte[] genuine = description("id-1");
        final byte[] moved = new String(genuine, ISO_8859_1).replace("10.0.0.1:", "10.0.0.2:").getBytes(ISO_8859_1);
        final byte[] relabeled = (new String(description("id-2"), ISO_8859_1))
            .replaceFirst("\nname=", "\nidentity=id-1\nname=").getBytes(ISO_8859_1);
        final List<byte[]> records = new ArrayList<>(List.of(
            record(id(1), version, 0, moved), record(id(1), version, 0, genuine), record(id(M), version, 0, genuine),
            record(id(M), version, 0, relabeled)));
        random.longs(200).forEach(id -> records.add(record(id, version, 0, description("id-2"))));

        final Outbox outbox = cluster.node(M).agent().publisher()
            .newPointToPointOutbox(BatchFlyweight.MEMBER_TOPIC, BatchFlyweight.MAX_PAYLOAD_LENGTH);
        outbox.open(id(0));
        for (final byte[] record : records)
        {
            outbox.add(new UnsafeBuffer(record), record.length);
            assertTrue(outbox.flush() > 0);
            cluster.node(M).wake();
            cluster.nodes.run(MS_NS);
        }
        cluster.nodes.run(40 * SECOND_NS);

        assertEquals(records.size(), cluster.node(0).since(CounterDescriptor.RECORDS_REJECTED));
        assertEquals(names, names(0));
    }

    /** Finding 3: a member gives itself another member's name. */
    @Test
    void shouldQualifyNameWithIdentity()
    {
        cluster.node(M).agent().describe(TestMembers.entry("node-1@id-1", cluster.node(M).address()));
        cluster.node(M).wake();
        cluster.nodes.run(SECOND_NS);

        assertEquals(Set.of("node-0@id-0", "node-1@id-1", "node-1@id-1@id-2"), names(0));
    }

    /** Finding 8: a member forges the messages of another origin, also with the receiver's own keys. */
    @Test
    void shouldRejectBatchThatOriginHasNotSigned()
    {
        final long next = cluster.node(1).agent().state().localNode.origin().window.highest() + 1;
        final byte[] unsigned = batch(id(1), next, 0, "limit = 999999".getBytes(ISO_8859_1));
        final UnsafeBuffer signed = new UnsafeBuffer(Arrays.copyOf(
            unsigned, unsigned.length + AuthenticatorDescriptor.OVERHEAD));
        BatchFlyweight.hasAuthenticator(signed, 0, true);
        BatchFlyweight.authenticatorLength(signed, unsigned.length, AuthenticatorDescriptor.LENGTH);
        final byte[] root = Sha256.digest("", unsigned);
        for (final int key : new int[]{0, M})
        {
            signed.putBytes(signed.capacity() - 64, cluster.members.get(key).trust.local().signingKey().sign(root));
            cluster.forge(M, id(M), 0, PacketFlyweight.PULL_RESPONSE, 0, signed.byteArray());
        }
        cluster.forge(M, id(M), 0, PacketFlyweight.PULL_RESPONSE, 0, unsigned);
        cluster.forge(M, id(1), 0, PacketFlyweight.PUSH_MESSAGE, 0, unsigned);
        cluster.forge(M, id(1), 0, PacketFlyweight.PUSH_MESSAGE, PacketFlyweight.LEAVING, new byte[0]);
        cluster.nodes.run(10 * MS_NS);

        assertEquals(3, cluster.node(0).since(CounterDescriptor.REJECTED_SIGNATURE));
        assertEquals(2, cluster.node(0).since(CounterDescriptor.REJECTED_UNKNOWN_KEY));
        assertEquals(2, cluster.livePeers(0));
        assertHonestNodesWork();
    }

    /** A third member could open a recorded point-to-point message. */
    @Test
    void shouldHidePointToPointMessageFromOtherMembers()
    {
        final List<byte[]> packets = cluster.capture((from, to, packet) ->
            from.equals(cluster.node(0).address()) && to.equals(cluster.node(1).address()));
        cluster.node(0).client().offerTo(cluster.node(1), "secret");
        cluster.nodes.runUntil(() -> cluster.node(1).client().texts().contains("secret"), SECOND_NS);

        assertFalse(packets.isEmpty());
        for (final byte[] packet : packets)
        {
            assertFalse(new String(packet, ISO_8859_1).contains("secret"));
            assertEquals(
                PacketProtection.UNKNOWN_KEY,
                cluster.members.get(M).protection.open(new UnsafeBuffer(packet), 0, packet.length, true));
        }
    }

    /** Finding 9: a recorded request, replayed from 200 ports, caused new handshakes and responses. */
    @Test
    void shouldIgnoreRequestThatIsReplayedFromOtherAddresses()
    {
        final List<byte[]> requests = cluster.capture((from, to, packet) ->
            to.equals(cluster.node(0).address()) && packet[0] == PacketFlyweight.KEY_EXCHANGE);
        cluster.start(1).nodes.mark();
        final List<byte[]> responses = cluster.capture((from, to, packet) -> to.startsWith("10.9."));
        for (int port = 1_000; port < 1_200; port++)
        {
            final String from = "10.9.9.9:" + port;
            cluster.nodes.network().open(from);
            requests.forEach(packet -> cluster.nodes.network().inject(from, cluster.node(0).address(), packet));
            cluster.nodes.run(MS_NS);
        }

        assertTrue(cluster.node(0).since(CounterDescriptor.HANDSHAKES_REJECTED) >= 200);
        assertEquals(0, responses.size());
    }

    /** Finding 9: 9,000 requests per second paused delivery while the keys changed. */
    @Test
    void shouldRevokeAndAdmitDuringFloodWithoutResponding()
    {
        final List<byte[]> responses = cluster.capture((from, to, packet) -> to.startsWith("10.9."));
        IntStream.range(1_000, 1_200).forEach(port -> cluster.nodes.network().open("10.9.9.9:" + port));
        cluster.members.get(0).installCrl(cluster.ca.crl(1, cluster.certificates.get(M)));
        cluster.add(cluster.ca.issue("joiner"), cluster.ca);
        for (int i = 0; i < 5_000; i++)
        {
            final int kind = i % 10 == 0 ? ControlFlyweight.HANDSHAKE_RESPONSE : ControlFlyweight.HANDSHAKE_REQUEST;
            cluster.sendHandshake("10.9.9.9:" + (1_000 + i % 199), i % 2, kind, randomBytes(300));
            cluster.nodes.run(MS_NS / 10);
            assertTrue(cluster.members.get(i % 2).credentials.pendingCount() <= 128);
        }

        assertTrue(cluster.members.get(1).credentials.isRevoked(id(M)));
        assertEquals(2, cluster.livePeers(1));
        assertHonestNodesWork();
        assertEquals(0, responses.size());
    }

    @Test
    void shouldReserveHalfOfHandshakeQueueForKnownAddresses()
    {
        cluster.nodes.run(3 * SECOND_NS);
        final TestNode victim = cluster.members.get(0);
        victim.handshakeThread = task -> {};
        for (int port = 1_000; port < 1_200; port++)
        {
            cluster.sendHandshake("10.9.9.9:" + port, 0, ControlFlyweight.HANDSHAKE_REQUEST, randomBytes(300));
            cluster.nodes.run(MS_NS);
        }
        assertEquals(64, victim.credentials.pendingCount());

        cluster.sendHandshake(cluster.node(M).address(), 0, ControlFlyweight.HANDSHAKE_REQUEST, randomBytes(300));

        assertHonestNodesWork();
        assertEquals(65, victim.credentials.pendingCount());
    }

    @Test
    void shouldIsolateAndReportNodeOfAnotherCa()
    {
        final TestCa rogue = new TestCa("rogue");
        final SimulatedNode outsider = cluster.add(rogue.issue("id-1"), rogue, cluster.ca);
        outsider.client().offer("forged");
        cluster.nodes.run(5 * SECOND_NS);

        assertHonestNodesWork();
        assertEquals(0, cluster.livePeers(3));
        assertEquals(List.of(), outsider.client().texts());
        assertEquals(
            List.of("Rejected the node at " + outsider.address() + ": the certificate's issuer, CN=rogue"),
            cluster.node(0).errors().stream().map(error -> error.getMessage().split(", is not")[0]).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotAdmitRevokedNodeWhileRestartedNodeWaitsForCrl(final boolean isAttackerSeed)
    {
        cluster.members.get(0).installCrl(cluster.ca.crl(1, cluster.certificates.get(M)));
        cluster.node(0).wake();
        cluster.nodes.run(SECOND_NS);
        cluster.nodes.crash(1);
        final SimulatedNode restarted = cluster.add(cluster.certificates.get(1), cluster.ca);
        final String honest = cluster.node(0).address();
        restarted.discover(isAttackerSeed ? new String[]{cluster.node(M).address(), honest} : new String[]{honest});
        cluster.nodes.network()
            .link(honest, restarted.address(), SimulatedLink.LAN.withDelay(200 * MS_NS, 200 * MS_NS));
        for (int i = 0; i < 200; i++)
        {
            cluster.node(M).client().offer("revoked");
            cluster.nodes.run(10 * MS_NS);
        }

        assertEquals(List.of(), restarted.client().texts());
        assertEquals(1, cluster.livePeers(3));
        assertEquals(
            List.of("Admitted id-0 with the certificate serial number 02 as node " +
                HexFormat.of().toHexDigits(id(0)) + " at " + honest + "."),
            admissions(restarted));
    }

    @Test
    void shouldWaitForOtherMembersIfTheOnlyOtherSeedIsRevoked()
    {
        cluster.members.get(0).installCrl(cluster.ca.crl(1, cluster.certificates.get(M)));
        cluster.node(0).wake();
        cluster.nodes.run(SECOND_NS);
        cluster.nodes.crash(1);
        final SimulatedNode restarted = cluster.add(cluster.certificates.get(1), cluster.ca);
        restarted.discover(cluster.node(M).address(), restarted.address());
        cluster.node(0).pause(SECOND_NS);
        cluster.nodes.run(3 * SECOND_NS);

        assertLinesMatch(List.of("Admitted id-0.*"), admissions(restarted));
    }

    @Test
    void shouldNotRelayBatchThatOriginHasNotSigned()
    {
        cluster.start(1).nodes.run(SECOND_NS);
        cluster.nodes.mark();
        final byte[] batch = batch(id(1), 1_000, 0, "forged".getBytes(ISO_8859_1));
        final UnsafeBuffer body = new UnsafeBuffer(new byte[RouteFlyweight.LENGTH + batch.length]);
        RouteFlyweight.put(body, 0, 0, RouteFlyweight.MAX_POSITION, 4, 0);
        body.putBytes(RouteFlyweight.LENGTH, batch);
        cluster.forge(M, id(M), 0, PacketFlyweight.PUSH_MESSAGE, PacketFlyweight.ROUTED, body.byteArray());
        cluster.nodes.run(10 * MS_NS);

        assertEquals(1, cluster.node(0).since(CounterDescriptor.REJECTED_SIGNATURE));
        assertEquals(0, cluster.node(3).since(CounterDescriptor.REJECTED_SIGNATURE));
    }

    @Test
    void shouldLimitHandshakeResponsesToThreeTimesTheirRequests()
    {
        final TestCa issuer = new TestCa("x".repeat(3_000), cluster.ca, TestCa.END);
        cluster.add(issuer.issue("long-chain"), cluster.ca);
        cluster.nodes.awaitMembers();
        final byte[] request = TestNode.of(cluster.ca.issue("m").writeTo(directory.resolve("m"), cluster.ca), random)
            .initiate().request();
        final List<byte[]> responses = cluster.capture((from, to, packet) -> to.equals(CertificateCluster.ATTACKER));
        for (int i = 0; i < 16; i++)
        {
            cluster.sendHandshake(CertificateCluster.ATTACKER, 3, ControlFlyweight.HANDSHAKE_REQUEST, request);
            cluster.nodes.run(100 * MS_NS);
        }

        final int length = responses.stream().mapToInt(packet -> packet.length).sum();
        final int requestsLength = 16 * (PacketFlyweight.BODY_OFFSET + ControlFlyweight.HEADER_LENGTH + request.length);
        assertTrue(length > 0 && length <= 3 * requestsLength, () -> length + " for " + requestsLength);
    }

    @Test
    void shouldRejectHandshakeIfOnlyOneSideSignsBroadcasts()
    {
        final Path files = cluster.ca.issue("id-0").writeTo(directory.resolve("single"), cluster.ca);
        final TestNode single = new TestNode(files, List.of(), cluster::nowMs, random);
        final TestNode several = TestNode.of(files, random);

        assertFalse(single.credentials.signsBroadcasts());
        assertTrue(single.connectTo(several).rejection().startsWith("it admits only one identity"));
        final Credentials.Initiation initiation = several.initiate();
        final Credentials.Outcome outcome = single.respond(initiation.request());
        assertTrue(outcome.rejection().startsWith("it admits several identities"));
        assertTrue(several.<Credentials.Outcome>await(callback -> initiation.finish(outcome.response(), callback))
            .rejection().startsWith("it admits only one identity"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void shouldWaitForHonestSeedIfTwoRevokedSeedsRespondFirst(final int discoverySeconds)
    {
        cluster.add(cluster.certificates.get(M), cluster.ca);
        cluster.nodes.awaitMembers();
        revokeAttacker();
        cluster.nodes.crash(1);
        final SimulatedNode joiner = cluster.add(cluster.ca.issue("joiner"), cluster.ca);
        joiner.discover(cluster.node(1).address());
        List.of(0, M, 3).forEach(node -> cluster.node(node).discover());
        cluster.nodes.run(discoverySeconds * SECOND_NS);

        joiner.discover(cluster.node(0).address(), cluster.node(M).address(), cluster.node(3).address());
        cluster.node(0).pause(500 * MS_NS);
        cluster.nodes.run(3 * SECOND_NS);

        assertEquals(List.of("id-0"), admitted(joiner));
    }

    @Test
    void shouldNotRelyOnSeedThatIsStillWaitingForCrl()
    {
        revokeAttacker();
        cluster.nodes.crash(1);
        final SimulatedNode seed = cluster.add(cluster.ca.issue("seed"), cluster.ca);
        final SimulatedNode joiner = cluster.add(cluster.ca.issue("joiner"), cluster.ca);
        seed.discover(cluster.node(0).address());
        joiner.discover(seed.address());
        cluster.node(0).pause(SECOND_NS);
        cluster.nodes.run(4 * SECOND_NS);

        assertEquals(List.of("id-0", "seed"), admitted(joiner));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportGapInsteadOfDeliveringOldStreamWithFalseAge(final boolean isPublisherLive) throws Exception
    {
        cluster.node(0).client().offer("old order");
        new TableClient(cluster.nodes, 0).unchecked().put("old key", "1");
        cluster.nodes.run(70 * SECOND_NS);
        cluster.nodes.crash(1);
        cluster.node(0).pause(isPublisherLive ? 3 * SECOND_NS : 100 * SECOND_NS);
        final Field createdNs = Origin.class.getDeclaredField("createdNs");
        createdNs.setAccessible(true);
        final NodeComponents attacker = cluster.node(M).agent().state();

        final SimulatedNode joiner = cluster.add(cluster.ca.issue("joiner"), cluster.ca);
        restrictAttacker(3);
        joiner.discover(cluster.node(M).address());
        for (int i = 0; i < 2_000; i++)
        {
            createdNs.setLong(attacker.store.origins().find(id(0)), attacker.clock.readNs());
            cluster.nodes.run(MS_NS / 2);
        }
        cluster.nodes.run(7 * SECOND_NS);
        cluster.node(0).client().offer("new order");
        cluster.nodes.run(SECOND_NS);

        assertEquals(isPublisherLive ? List.of("new order") : List.of(), joiner.client().texts());
        assertEquals(isPublisherLive, TableClient.values(joiner).containsKey("old key"));
        assertFalse(joiner.client().gaps().isEmpty());
        assertEquals(List.of(id(M)), gapWarnings(joiner).stream().map(Warning::memberId).toList());
    }

    @Test
    void shouldNotMistakeCatchUpAfterLongPartitionForReplay()
    {
        final String isolated = cluster.node(1).address();
        cluster.nodes.network().filter((from, to, packet) -> !from.equals(isolated) && !to.equals(isolated));
        cluster.add(cluster.ca.issue("publisher"), cluster.ca).client().offer("missed");
        cluster.nodes.run(3 * SECOND_NS);
        cluster.nodes.crash(3);
        cluster.nodes.run(70 * SECOND_NS);
        cluster.nodes.network().filter(null);
        cluster.nodes.run(10 * SECOND_NS);

        assertEquals(List.of("missed"), cluster.node(1).client().texts());
        assertEquals(List.of(), cluster.node(1).client().gaps());
    }

    @Test
    void shouldAcceptOnlyWellFormedRatesOfPublishersIdentity()
    {
        restrictAttacker(0);
        sendRate(id(M), 0, EntryFlyweight.EPHEMERAL, Long.BYTES);
        sendRate(id(M), 0, EntryFlyweight.REMOVED, 0);
        assertEquals(0, cluster.node(0).since(CounterDescriptor.UNAUTHORIZED));

        sendRate(id(1), 0, EntryFlyweight.EPHEMERAL, Long.BYTES);
        sendRate(id(1), 1, EntryFlyweight.REMOVED, 0);
        sendRate(42, 0, EntryFlyweight.EPHEMERAL, Long.BYTES);
        sendRate(id(M), 1, EntryFlyweight.EPHEMERAL, 500);

        assertEquals(4, cluster.node(0).since(CounterDescriptor.UNAUTHORIZED));
        assertTrue(cluster.node(0).errors().get(0).getMessage().startsWith("The identity id-2"));
    }

    @Test
    void shouldLimitRatesOfAllNodesOfOneIdentity()
    {
        cluster.add(cluster.certificates.get(M), cluster.ca);
        cluster.nodes.set(EngineOption.TABLE_LENGTH, 1 << 20);
        final SimulatedNode victim = cluster.add(cluster.ca.issue("victim"), cluster.ca);
        cluster.nodes.awaitMembers().run(3 * SECOND_NS);
        restrictAttacker(4);
        for (final int member : List.of(3, M))
        {
            final long first = cluster.node(member).agent().state().localNode.origin().window.highest() + 1;
            for (int i = 0; i <= 100; i++)
            {
                final byte[] rate = rate(id(member), id(member), i % 100, EntryFlyweight.EPHEMERAL, Long.BYTES);
                cluster.forge(member, id(member), 4, PacketFlyweight.PUSH_MESSAGE, 0,
                    batch(id(member), first + i, BatchFlyweight.TABLE_TOPIC, rate));
                cluster.nodes.run(MS_NS);
            }
        }

        assertEquals(128, victim.agent().state().table.valueCount());
        assertEquals(200 - 128, victim.counter(CounterDescriptor.UNAUTHORIZED));
    }

    @Test
    void shouldApplyRulesOfPublisherToWriteThatPermittedMemberSupplies()
    {
        cluster.nodes.run(3 * SECOND_NS); // An initial sync would copy the entry from the permitted member.
        restrictAttacker(1);
        cluster.nodes.network().block(cluster.node(M).address(), cluster.node(1).address());

        new TableClient(cluster.nodes, M).unchecked().put("key", "forbidden");
        cluster.nodes.runUntil(() -> cluster.node(1).since(CounterDescriptor.UNAUTHORIZED) > 0, 3 * SECOND_NS);

        assertTrue(cluster.node(1).errors().get(0).getMessage().startsWith("The identity id-2"));
        assertEquals(0, cluster.node(1).agent().state().table.valueCount());
    }

    @Test
    void shouldIgnoreWriteOfNodeThatIsNotPeer()
    {
        final int hidden = connectHiddenNode();
        final UnsafeBuffer entry = new UnsafeBuffer(tableEntry("key", 1));
        EntryFlyweight.stamp(entry, 0, 1, id(hidden), 1);
        sendFromAttackersAddress(
            hidden, PacketFlyweight.PUSH_MESSAGE, batch(id(hidden), 1, BatchFlyweight.TABLE_TOPIC, entry.byteArray()));

        assertEquals(1, cluster.node(0).since(CounterDescriptor.PEERS_CONTESTED));
        assertEquals(0, cluster.node(0).agent().state().table.valueCount());
    }

    @Test
    void shouldLogNodeThatBecomesPeerByAcknowledgingProbe()
    {
        final int hidden = connectHiddenNode();
        final List<byte[]> probes = cluster.capture((from, to, packet) -> from.equals(cluster.node(0).address()) &&
            to.equals(cluster.node(M).address()) && packet[0] == PacketFlyweight.PUSH_MESSAGE);
        cluster.nodes.crash(M);
        sendFromAttackersAddress(hidden, PacketFlyweight.PUSH_MESSAGE, new byte[0]);
        sendFromAttackersAddress(hidden, PacketFlyweight.PUSH_ACK, ByteBuffer.allocate(16).putLong(id(0))
            .putLong(PacketFlyweight.packetNumber(new UnsafeBuffer(probes.get(0)), 0)).array());

        assertNotNull(cluster.node(0).agent().state().peers.find(id(hidden)));
        assertEquals(List.of("hidden", "id-1", "id-2"), admitted(cluster.node(0)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 200, 201, 202})
    void shouldDenyCacheNameWhereverFirstFragmentEnds(final int length)
    {
        cluster.node(0).client().detach(); // This client cannot read denied messages.
        cluster.nodes.run(10 * MS_NS);
        restrictAttacker(0);
        final byte[] name = (TopicPrefix.CACHE_PREFIX + "c".repeat(186)).getBytes(ISO_8859_1);
        final byte[] fragment = ByteBuffer.allocate(300).putLong(0).putInt(250)
            .put(TopicPrefix.HEADERS_MARKER).put((byte)name.length).put(name).array();
        final byte[] batch = batch(id(M), forgedSequence, TopicPrefix.number(new UnsafeBuffer(name), 0, name.length),
            Arrays.copyOf(fragment, FragmentFlyweight.HEADER_LENGTH + length));
        batch[BatchFlyweight.HEADER_LENGTH] |= (byte)0x80;
        cluster.forge(M, id(M), 0, PacketFlyweight.PUSH_MESSAGE, 0, batch);
        cluster.nodes.run(10 * MS_NS);

        assertEquals(1, cluster.node(0).since(CounterDescriptor.UNAUTHORIZED));
    }

    @Test
    void shouldRejectPointToPointTableEntry()
    {
        cluster.forge(M, id(M), 0, PacketFlyweight.PUSH_MESSAGE, 0,
            batch(id(0), nextPointToPointSequence(), BatchFlyweight.TABLE_TOPIC, tableEntry("key", 1)));
        cluster.nodes.run(10 * MS_NS);

        assertEquals(0, cluster.node(0).agent().state().table.valueCount());
        assertEquals(1, cluster.node(0).since(CounterDescriptor.RECORDS_REJECTED));
    }

    @ParameterizedTest
    @ValueSource(bytes = {PacketFlyweight.PUSH_ACK, PacketFlyweight.PULL_SYNC, PacketFlyweight.PULL_REQUEST})
    void shouldRejectControlPacketUnderAnotherMembersId(final byte type)
    {
        cluster.forge(M, id(1), 0, type, 0, new byte[64]);

        assertHonestNodesWork();
        assertEquals(1, cluster.node(0).since(CounterDescriptor.REJECTED_UNKNOWN_KEY));
    }

    @Test
    void shouldNotSkipMessagesThatOnlyThirdMemberHasAdvertised()
    {
        final UnsafeBuffer sync = new UnsafeBuffer(new byte[1 + StatusFlyweight.LENGTH]);
        StatusFlyweight.put(sync, 1, id(1), 1_001, 1_000, 1_000);
        cluster.forge(M, id(M), 0, PacketFlyweight.PULL_SYNC, 0, sync.byteArray());
        cluster.nodes.run(15 * SECOND_NS);

        assertHonestNodesWork();
    }

    /** A young stream is requested unsuccessfully, whereas an old stream starts after the advertised messages. */
    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"1, 0", "1001, 0", "1, 3600"})
    void shouldNameMemberThatCausesFalseGapsOncePerEpisode(final long first, final long streamAgeSeconds)
    {
        cluster.nodes.run(15 * SECOND_NS);
        final UnsafeBuffer sync = new UnsafeBuffer(new byte[1 + StatusFlyweight.LENGTH]);
        for (int second = 0; second < 100; second++)
        {
            StatusFlyweight.put(sync, 1, 77 + second / 15, first, 1_000, 1_000);
            StatusFlyweight.putAges(sync, 1, streamAgeSeconds * SECOND_NS, 0);
            cluster.forge(M, id(M), 0, PacketFlyweight.PULL_SYNC, 0, sync.byteArray());
            cluster.nodes.run(SECOND_NS);
        }

        final List<Warning> warnings = gapWarnings(cluster.node(0));
        assertTrue(cluster.node(0).client().gaps().size() > 2);
        assertEquals(List.of(id(M)), warnings.stream().map(Warning::memberId).toList());
        assertTrue(warnings.get(0).getMessage().startsWith("Member node-2@id-2 at "), warnings::toString);
    }

    @Test
    void shouldRejectBroadcastOfRevokedNodeThatAnotherMemberSupplies()
    {
        cluster.nodes.network().filter((from, to, packet) -> packet[0] != PacketFlyweight.CREDENTIALS);
        revokeAttacker();
        cluster.node(M).client().offer("revoked");
        cluster.nodes.run(3 * SECOND_NS);

        assertEquals(List.of("revoked"), cluster.node(1).client().texts());
        assertTrue(cluster.node(0).since(CounterDescriptor.MESSAGES_REJECTED) > 0);
        assertEquals(List.of(), cluster.node(0).client().texts());
    }

    private static List<Warning> gapWarnings(final SimulatedNode node)
    {
        return node.errors().stream().filter(Warning.class::isInstance).map(Warning.class::cast)
            .filter(warning -> warning.code() == Warning.Code.UNVERIFIED_GAP).toList();
    }

    private long nextPointToPointSequence()
    {
        final Origin stream = cluster.node(0).agent().state().store.origins().findPointToPoint(id(M), id(0));
        return (stream == null ? Origin.MAX_SEQUENCE : stream.window.highest()) + 1;
    }

    /** Adds a node that completes a handshake with node 0 and sends nothing else, and returns its index. */
    private int connectHiddenNode()
    {
        final SimulatedNode hidden = cluster.add(cluster.ca.issue("hidden"), cluster.ca);
        cluster.nodes.network().filter(
            (from, to, packet) -> !from.equals(hidden.address()) || packet[0] == PacketFlyweight.KEY_EXCHANGE);
        cluster.nodes.run(SECOND_NS);
        return hidden.index();
    }

    private void sendFromAttackersAddress(final int member, final byte type, final byte[] body)
    {
        cluster.nodes.network().inject(
            cluster.node(M).address(), cluster.node(0).address(), cluster.seal(member, id(member), 0, type, 0, body));
        cluster.nodes.run(10 * MS_NS);
    }

    private void revokeAttacker()
    {
        cluster.members.get(0).installCrl(cluster.ca.crl(1, cluster.certificates.get(M)));
        cluster.node(0).wake();
        cluster.nodes.run(SECOND_NS);
    }

    /** Installs rules on a node that let every identity publish, and only id-0 write tables. */
    private void restrictAttacker(final int node)
    {
        cluster.members.get(node).credentials.rules(new AuthorizationRules()
        {
            @Override
            public Permissions permissionsOf(final String identity)
            {
                return new Permissions(List.of("*"), List.of(), List.of(), "id-0".equals(identity));
            }

            @Override
            public boolean hasTableWriters()
            {
                return true;
            }
        });
    }

    private static List<String> admitted(final SimulatedNode node)
    {
        return node.events().stream().filter(event -> event.startsWith("Admitted")).map(event -> event.split(" ")[1])
            .sorted().toList();
    }

    private void sendRate(final long owner, final long listener, final int flags, final int valueLength)
    {
        sendAsOwn(BatchFlyweight.TABLE_TOPIC, rate(id(M), owner, listener, flags, valueLength));
        cluster.nodes.run(MS_NS);
    }

    private byte[] rate(final long writer, final long owner, final long listener, final int flags, final int length)
    {
        final UnsafeBuffer key = new UnsafeBuffer("%016x%016xorders".formatted(owner, listener).getBytes(ISO_8859_1));
        final UnsafeBuffer entry = new UnsafeBuffer(new byte[BatchFlyweight.MAX_PAYLOAD_LENGTH]);
        final int value =
            EntryFlyweight.put(entry, 0, flags, TableLimits.RATES_TABLE.getBytes(ISO_8859_1), key, 0, key.capacity());
        EntryFlyweight.stamp(entry, 0, cluster.nowMs() * 1_000, writer, cluster.nowMs());
        return Arrays.copyOf(entry.byteArray(), value + length);
    }

    private void assertHonestNodesWork()
    {
        cluster.node(1).client().offer("genuine");
        cluster.nodes.run(100 * MS_NS);
        assertEquals(List.of("genuine"), cluster.node(0).client().texts());
    }

    private long id(final int node)
    {
        return cluster.members.get(node).id();
    }

    private Set<String> names(final int node)
    {
        return cluster.node(node).agent().members().entries().stream().map(MemberEntry::name)
            .collect(Collectors.toSet());
    }

    private byte[] description(final String identity)
    {
        return cluster.node(M).agent().members().entries().stream()
            .filter(entry -> entry.get(MemberEntry.IDENTITY).equals(identity)).findAny().orElseThrow().value();
    }

    private void sendAsOwn(final int topic, final byte[] payload)
    {
        final byte[] batch = batch(id(M), forgedSequence++, topic, payload);
        cluster.forge(M, id(M), 0, PacketFlyweight.PUSH_MESSAGE, 0, batch);
        cluster.forge(M, id(M), 1, PacketFlyweight.PUSH_MESSAGE, 0, batch);
    }

    private byte[] batch(final long origin, final long sequence, final int topic, final byte[] payload)
    {
        final int payloadOffset = BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH;
        final UnsafeBuffer batch = new UnsafeBuffer(new byte[payloadOffset + payload.length]);
        BatchFlyweight.putHeader(batch, 0, origin, sequence, topic, 1, 1);
        BatchFlyweight.publishedMs(batch, 0, cluster.nowMs());
        BatchFlyweight.entryLength(batch, BatchFlyweight.HEADER_LENGTH, payload.length);
        batch.putBytes(payloadOffset, payload);
        return batch.byteArray();
    }

    private static byte[] record(final long id, final long version, final int flags, final byte[] description)
    {
        final byte[] record = new byte[MemberRecordFlyweight.HEADER_LENGTH + description.length];
        MemberRecordFlyweight.put(new UnsafeBuffer(record), id, version, 0, flags, description);
        return record;
    }

    private byte[] tableEntry(final String key, final long version)
    {
        final UnsafeBuffer entry = new UnsafeBuffer(new byte[EntryFlyweight.HEADER_LENGTH + key.length()]);
        EntryFlyweight.put(entry, 0, 0, new byte[0], new UnsafeBuffer(key.getBytes(ISO_8859_1)), 0, key.length());
        EntryFlyweight.stamp(entry, 0, version, id(M), 1);
        return entry.byteArray();
    }

    private byte[] randomBytes(final int length)
    {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static List<String> admissions(final SimulatedNode node)
    {
        return node.events().stream().filter(event -> event.startsWith("Admitted")).toList();
    }
}
