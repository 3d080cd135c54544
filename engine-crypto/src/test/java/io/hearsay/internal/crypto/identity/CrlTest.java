package io.hearsay.internal.crypto.identity;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.core.wire.ControlFlyweight;
import io.hearsay.internal.crypto.certificate.Crl;
import io.hearsay.internal.crypto.certificate.Revocations;
import io.hearsay.internal.crypto.certificate.X509;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TestCa.distributionPoint;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CrlTest
{
    private static final int ONLY_USER_CERTIFICATES = 1;
    private static final int INDIRECT = 4;
    private static final int ONLY_ATTRIBUTE_CERTIFICATES = 5;

    @TempDir
    Path directory;

    private final TestCa ca = new TestCa("root");
    private final TestCa.Issued revoked = ca.issue("m");
    private final Random random = new Random(1);
    private TestNode a;
    private TestNode b;
    private TestNode m;

    @BeforeEach
    void start()
    {
        a = node("a", ca.issue("a"), ca);
        b = node("b", ca.issue("b"), ca);
        m = node("m", revoked, ca);
        m.connectTo(a);
        a.connectTo(m);
    }

    @Test
    void shouldOrderCrlsByUnsignedNumber()
    {
        install(a, ca.crl(0x80, revoked));
        install(b, ca.crl(0x7F));

        assertTrue(a.credentials.hasNewerCrl(a.credentials.crlStatus(), b.credentials.crlStatus()));
        assertFalse(a.credentials.hasNewerCrl(b.credentials.crlStatus(), a.credentials.crlStatus()));
        assertTrue(send(b, a) && send(a, b));
        assertEquals("128", a.credentials.crlNumbers());
        assertEquals("128", b.credentials.crlNumbers());
        assertFalse(a.credentials.hasSession(m.id()));
        assertNull(a.credentials.verifier(m.id(), 0));
        assertTrue(m.connectTo(b).rejection().contains("is revoked"));
    }

    @Test
    void shouldApplyAndPassOnCompleteCrlWithDistributionPoint()
    {
        install(a, ca.crl(distributionPoint("https://ca.invalid/1.0/crl", ONLY_USER_CERTIFICATES), 1, revoked));

        assertTrue(a.credentials.isRevoked(m.id()));
        assertTrue(send(a, b));
        assertTrue(m.connectTo(b).rejection().contains("is revoked"));
        assertTrue(m.connectTo(TestNode.of(a.directory, random)).rejection().contains("is revoked"));
    }

    @Test
    void shouldKeepNewestCrlOfEachDistributionPoint()
    {
        final TestCa.Issued other = ca.issue("n");
        install(a, ca.crl(distributionPoint("urn:1"), 2, revoked));
        install(b, ca.crl(distributionPoint("urn:1"), 1) + ca.crl(distributionPoint("urn:2"), 9, other) + ca.crl(5));

        assertTrue(hasNewer(a, b) && hasNewer(b, a));
        assertTrue(send(a, b) && send(b, a));
        assertFalse(hasNewer(a, b) || hasNewer(b, a));

        final TestNode late = node("late", ca.issue("late"), ca);
        assertTrue(send(b, late));
        assertEquals(Set.of("2", "5", "9"), Set.of(late.credentials.crlNumbers().split(",")));
        assertTrue(m.connectTo(late).rejection().contains("is revoked"));
        assertTrue(node("n", other, ca).connectTo(late).rejection().contains("is revoked"));
        assertEquals(List.of(), a.errors);
    }

    @Test
    void shouldRefuseDeltaIndirectAndUnknownCrls()
    {
        assertRefused(ca.crl(TestCa.criticalExtension(27, 1), 2, revoked), "is a delta CRL");
        assertRefused(ca.crl(TestCa.criticalExtension(99, 1), 2, revoked), "critical extension 2.5.29.99");
        assertRefused(ca.crl(distributionPoint("urn:1", INDIRECT), 2, revoked), "is indirect");
        assertRefused(ca.crl(distributionPoint("urn:1", ONLY_ATTRIBUTE_CERTIFICATES), 2, revoked), "attribute");
        assertFalse(a.credentials.isRevoked(m.id()));
    }

    @Test
    void shouldSendCrlsWithoutDistributionPointFirstForNodesOfFirstRelease() throws GeneralSecurityException
    {
        final TestCa intermediate = new TestCa("intermediate", ca, TestCa.END);
        install(a, partitions(ca, 20) + intermediate.crl(7) + intermediate.pem());

        final Crl.Unverified first = Crl.Unverified.read(ByteBuffer.wrap(a.credentials.crls()));
        assertEquals(Set.of(), first.crl().getCriticalExtensionOIDs());
    }

    @Test
    void shouldAdoptCrlThatFollowsManyPartitionsOfUnknownCa()
    {
        final TestCa unknown = new TestCa("unknown");
        final TestCa intermediate = new TestCa("intermediate", ca, TestCa.END);
        a.installCertificate(ca.issue("a"), ca, unknown);
        install(a, partitions(unknown, 20) + partitions(intermediate, 1) + intermediate.pem());

        assertFalse(send(a, b));
        assertEquals("1", b.credentials.crlNumbers());
    }

    @Test
    void shouldReportPartitionsOfIntermediateCaBeyondLimit()
    {
        final TestCa intermediate = new TestCa("intermediate", ca, TestCa.END);
        a.installCertificate(ca.issue("a"), ca, intermediate);
        install(a, partitions(intermediate, Revocations.MAX_INTERMEDIATES + 1));

        send(a, b);
        final List<String> problems = b.problems();

        assertEquals(1, problems.size(), problems::toString);
        assertTrue(problems.get(0).contains("Add CN=intermediate to ca.crt"), problems::toString);
    }

    @Test
    @Tag("ci")
    void shouldReportPartitionsThatDoNotFitIntoStatus()
    {
        install(a, partitions(ca, Revocations.MAX_SHARED + 1));
        final List<String> problems = a.problems();

        assertTrue(a.credentials.crlStatus().length <= ControlFlyweight.MAX_MESSAGE_LENGTH);
        assertEquals(1, problems.size(), problems::toString);
        assertTrue(problems.get(0).contains("Install it on every node"), problems::toString);
    }

    /** This is finding 6 of the security review. */
    @Test
    void shouldNotReadmitCertificateThatNewerCrlOmits()
    {
        install(a, ca.crl(1, revoked));
        install(a, ca.crl(2));

        assertEquals(0, node("m2", revoked, ca).connectTo(a).peerId());
        assertEquals(1, a.errors.size());
        assertTrue(a.errors.get(0).contains("omits revoked certificates of [m]"), a.errors::toString);
    }

    @Test
    void shouldReportOlderCrlOnlyIfItsRevocationsAreLost()
    {
        install(a, ca.crl(5));
        install(a, ca.crl(4));
        assertEquals(List.of(), a.problems());

        install(a, ca.crl(5, revoked));
        assertTrue(a.problems().get(0).contains("issue a CRL with a higher number"));

        install(a, ca.crl(6, revoked));
        assertEquals(List.of(), a.problems());
    }

    @Test
    void shouldRejectCrlThatMemberHasSigned() throws GeneralSecurityException
    {
        final String forged = TestCa.crl("root", revoked.keys(), 99, TestCa.END, 2, 3, 4);
        final byte[] der = Base64.getMimeDecoder().decode(forged.replaceAll("-----.*-----", ""));
        final CertificateFactory factory = CertificateFactory.getInstance("X.509");
        for (final TestCa.Issued signer : List.of(revoked, ca.certificate()))
        {
            final byte[] chain = X509.encodeChain(
                List.of((X509Certificate)factory.generateCertificate(new ByteArrayInputStream(signer.chain().get(0)))));
            final byte[] message =
                ByteBuffer.allocate(4 + der.length + chain.length).putInt(der.length).put(der).put(chain).array();
            assertFalse(a.<Boolean>await(callback -> a.credentials.addCrls(message, callback)));
        }

        assertRefused(forged, "is not signed by a known CA");
        assertRefused(ca.crl(-1, revoked), "has no valid CRL number");
        assertRefused("garbage", "it is not in PEM format");
        assertRefused(TestCa.pem("X509 CRL", new byte[9]), "a CRL is malformed");
        assertEquals("", a.credentials.crlNumbers());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRevokeAllCertificatesOfIntermediateCa(final boolean isInBundle)
    {
        final TestCa intermediate = new TestCa("intermediate", ca, TestCa.END);
        final TestNode leaf = node("leaf", intermediate.issue("leaf"), ca);
        a.installCertificate(ca.issue("a"), isInBundle ? new TestCa[]{intermediate, ca} : new TestCa[]{ca});
        assertNotEquals(0, leaf.connectTo(a).peerId());

        install(a, ca.crl(1, intermediate.certificate()));

        assertTrue(a.credentials.isRevoked(leaf.id()));
        assertTrue(a.credentials.isAdmitted(m.id()));
    }

    @Test
    void shouldPassOnCrlOfIntermediateCaWithoutAffectingOtherIssuers()
    {
        final TestCa intermediate = new TestCa("intermediate", ca, TestCa.END);
        intermediate.issue("unused");
        final TestCa.Issued sameSerial = intermediate.issue("leaf");
        assertEquals(revoked.serial(), sameSerial.serial());

        install(b, intermediate.crl(7, sameSerial) + intermediate.pem());

        assertTrue(send(b, a));
        assertEquals(0, node("leaf", sameSerial, ca).connectTo(a).peerId());
        assertTrue(a.credentials.isAdmitted(m.id()));
    }

    @Test
    void shouldApplyAndReportCrlThatIsStaleAndTooLongToSend()
    {
        install(a, TestCa.crl(
            "root", ca.certificate().keys(), 1, TestCa.START.plusSeconds(1),
            LongStream.concat(LongStream.of(revoked.serial()), LongStream.range(100, 15_000)).toArray()));
        final List<String> problems = a.problems();

        assertTrue(a.credentials.isRevoked(m.id()));
        assertEquals(0, a.credentials.crlStatus().length);
        assertEquals(2, problems.size(), problems::toString);
        assertTrue(problems.get(0).contains("was due to be replaced") && problems.get(1).contains("on every node"));
    }

    @Test
    void shouldRejectHandshakeThatStartedBeforeRevocation()
    {
        final byte[] request = m.initiate().request();
        final List<Credentials.Outcome> outcomes = new ArrayList<>();
        b.installCrl(ca.crl(1, revoked));
        b.credentials.respond(request, outcomes::add);
        b.poll();

        assertNull(outcomes.get(0).response());
    }

    @Test
    void shouldArchiveCredentialsOnceTheDiskHasRecovered() throws IOException
    {
        final Path archive = Files.createFile(directory.resolve("archive"));
        final Supplier<TestNode> start = () -> new TestNode(
            b.directory, TestNode.ANY, "", archive, () -> TestNode.NOW_MS, random, new Settings());
        final TestNode before = start.get();
        a.connectTo(before);
        assertEquals(1, before.problems().size());

        Files.delete(archive);
        assertEquals(List.of(), before.problems());

        final TestNode after = start.get();
        for (final TestNode gone : List.of(a, before))
        {
            assertArrayEquals(
                gone.trust.local().credential().encoded(),
                after.<byte[]>await(callback -> after.credentials.findCredential(gone.id(), callback)));
        }
    }

    @Test
    void shouldRestoreCredentialsAndCrlsFromArchive()
    {
        final Supplier<TestNode> start = () -> new TestNode(
            b.directory, TestNode.ANY, "", directory.resolve("archive"), () -> TestNode.NOW_MS, random,
            new Settings());
        final TestNode before = start.get();
        a.connectTo(before);
        install(a, ca.crl(3, revoked));
        send(a, before);

        final TestNode after = start.get();

        assertEquals("3", after.credentials.crlNumbers());
        for (final TestNode gone : List.of(a, before))
        {
            assertArrayEquals(
                gone.trust.local().credential().encoded(),
                after.<byte[]>await(callback -> after.credentials.findCredential(gone.id(), callback)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNameRemedyForCrlOfRemovedCa(final boolean isIntermediate) throws IOException
    {
        final TestCa intermediate = new TestCa("intermediate", ca, TestCa.END);
        final TestCa next = new TestCa("next");
        final Path files = next.issue("a").writeTo(directory.resolve("replaced"), next);
        final Path file = files.resolve("ca.crl");
        final String obsolete = isIntermediate ? intermediate.crl(7) + intermediate.pem() : ca.crl(7);

        TestCa.write(file, obsolete + next.crl(1));
        final String message = assertThrows(UncheckedIOException.class, () -> TestNode.of(files, random)).getMessage();
        assertTrue(message.contains("the CRL of CN=" + (isIntermediate ? "intermediate" : "root")), message);
        assertTrue(message.contains("remove the CRL from the file. Delete a ca.crl"), message);

        TestCa.write(file, next.crl(1));
        assertEquals("1", TestNode.of(files, random).credentials.crlNumbers());
        Files.delete(file);
        assertEquals("", TestNode.of(files, random).credentials.crlNumbers());
    }

    @Test
    void shouldNameRemedyForFileWithOnlyCertificates()
    {
        assertRefused(ca.pem(), "it contains no CRL. Install a CRL, or delete the file.");
    }

    @Test
    void shouldIgnoreArchivedAndReceivedCrlsOfRemovedCa()
    {
        final TestCa next = new TestCa("next");
        final TestCa.Issued issued = next.issue("c");
        final Path files = issued.writeTo(directory.resolve("c"), ca, next);
        final Supplier<TestNode> start = () -> new TestNode(
            files, TestNode.ANY, "", directory.resolve("archive"), () -> TestNode.NOW_MS, random, new Settings());
        a.installCertificate(next.issue("a"), ca, next);
        install(a, ca.crl(7, revoked) + next.crl(2));
        assertTrue(send(a, start.get()));

        issued.writeTo(files, next);
        final TestNode restarted = start.get();
        assertEquals("2", restarted.credentials.crlNumbers());
        assertFalse(send(a, restarted));

        assertEquals("2", start.get().credentials.crlNumbers());
        assertEquals(List.of(), restarted.errors);
    }

    private void assertRefused(final String crl, final String reason)
    {
        final String message = assertThrows(UncheckedIOException.class, () -> a.installCrl(crl)).getMessage();
        assertTrue(message.contains("ca.crl") && message.contains(reason), message);
    }

    private static String partitions(final TestCa issuer, final int count)
    {
        return IntStream.range(0, count).mapToObj(i -> issuer.crl(distributionPoint("urn:" + i), 1))
            .collect(Collectors.joining());
    }

    private static boolean hasNewer(final TestNode node, final TestNode other)
    {
        return node.credentials.hasNewerCrl(node.credentials.crlStatus(), other.credentials.crlStatus());
    }

    private static void install(final TestNode node, final String crl)
    {
        node.installCrl(crl);
        node.poll();
    }

    private static boolean send(final TestNode from, final TestNode to)
    {
        return to.<Boolean>await(callback -> to.credentials.addCrls(from.credentials.crls(), callback));
    }

    private TestNode node(final String name, final TestCa.Issued issued, final TestCa... trusted)
    {
        return TestNode.of(issued.writeTo(directory.resolve(name), trusted), random);
    }
}
