package io.hearsay.internal.crypto.identity;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;

import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.crypto.certificate.CertificateFiles;
import org.agrona.collections.MutableLong;
import org.bouncycastle.asn1.ASN1Object;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CertificateValidationTest
{
    private static final Instant NOW = Instant.ofEpochMilli(TestNode.NOW_MS);

    @TempDir
    Path directory;

    private final TestCa ca = new TestCa("root");
    private final MutableLong nowMs = new MutableLong(TestNode.NOW_MS);
    private int nodeCount;

    @ParameterizedTest
    @ValueSource(strings = {"Ed25519", "EC", "RSA"})
    void shouldAuthenticateWithKeyTypeAndIntermediateCa(final String algorithm)
    {
        final TestCa intermediate = new TestCa("intermediate", ca, TestCa.END);
        final TestNode a = node(intermediate.issue(algorithm, TestCa.START, TestCa.END, "a.example", "spiffe://x/a"));
        final TestNode b = node(ca.issue("B.example"));

        assertEquals(b.id(), a.connectTo(b).peerId());
        assertEquals(a.id(), b.connectTo(a).peerId());
        assertEquals("spiffe://x/a", b.credentials.identity(a.id()));
        assertEquals("b.example", a.credentials.identity(b.id()));
    }

    @ParameterizedTest
    @CsvSource({"RSA, RSA PRIVATE KEY", "EC, EC PRIVATE KEY"})
    void shouldReadTraditionalKeyFormats(final String algorithm, final String type) throws IOException
    {
        final TestCa.Issued issued = ca.issue(algorithm, TestCa.START, TestCa.END, "a");
        final PrivateKeyInfo info = PrivateKeyInfo.getInstance(issued.keys().getPrivate().getEncoded());
        final ASN1Object key = algorithm.equals("RSA") ? info.parsePrivateKey().toASN1Primitive() : new ECPrivateKey(
            256, ECPrivateKey.getInstance(info.parsePrivateKey()).getKey(),
            info.getPrivateKeyAlgorithm().getParameters());
        TestCa.write(issued.writeTo(directory, ca).resolve("tls.key"), TestCa.pem(type, key.getEncoded()));

        assertNotEquals(0, TestNode.of(directory, new Random(-1)).connectTo(node(ca.issue("b"))).peerId());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\ufeff", "  ", "# Ansible managed\n---\nBag Attributes\n\t"})
    void shouldReadEveryPemBlockAfterAddedText(final String prefix) throws IOException
    {
        final CertificateFiles files = new CertificateFiles(ca.issue("a").writeTo(directory, ca));
        TestCa.write(files.crlFile(), ca.crl(1) + ca.crl(2));
        final CertificateFiles.Contents before = files.read();
        for (final Path file : List.of(files.keyFile(), files.chainFile(), files.bundleFile(), files.crlFile()))
        {
            Files.writeString(file, (prefix + Files.readString(file)).replace("\n", " \r\n"));
        }

        assertEquals(2, files.readCrls().crls().size());
        assertEquals(before.key(), files.read().key());

        Files.write(files.crlFile(), Base64.getMimeDecoder().decode(ca.crl(1).split("-----")[2]));
        assertEquals(1, files.readCrls().crls().size());
    }

    @Test
    void shouldNameAmbiguousLineOfPrivateKeyFile() throws IOException
    {
        final Path file = ca.issue("a").writeTo(directory, ca).resolve("tls.key");
        final String key = Files.readString(file);
        final long next = key.lines().count() + 1;

        TestCa.write(file, key + key);
        assertRefused(directory, "tls.key", "line " + next + " starts a second private key");
        TestCa.write(file, key + "; " + key);
        assertRefused(directory, "tls.key", "Line " + next + " is part of a truncated or malformed");
        TestCa.write(file, key + key.replace("", "\0"));
        assertRefused(directory, "tls.key", "it is not in PEM format");
        TestCa.write(file, key.replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\n"));
        assertRefused(directory, "tls.key", "Line 2 marks an encrypted private key");
    }

    @Test
    void shouldNameFileThatPreventsStart()
    {
        assertRefused(ca.issue("a").writeTo(directory, new TestCa("other")),
            "tls.crt", "CN=root, is not a CA in ca.crt");
        assertRefused(expiring(-1).writeTo(directory, ca), "tls.crt", "expired at " + NOW.minusSeconds(1));
        assertRefused(
            ca.issue("Ed25519", NOW.plusSeconds(60), TestCa.END, "a").writeTo(directory, ca),
            "tls.crt", "not valid before");
        assertRefused(
            ca.issue("Ed25519", NOW, NOW.minusSeconds(9), "a").writeTo(directory, ca), "tls.crt", "expired at");
        assertRefused(ca.issue().writeTo(directory, ca), "tls.crt", "no URI or DNS name");
        assertRefused(ca.certificate().writeTo(directory, ca), "tls.crt", "digitalSignature");

        final TestCa expiredCa = new TestCa("expired", null, NOW.minusSeconds(1));
        assertRefused(expiredCa.issue("a").writeTo(directory, expiredCa), "tls.crt", "the CA in ca.crt expired");

        TestCa.write(ca.issue("a").writeTo(directory, ca).resolve("tls.crt"), ca.issue("a").chainPem());
        assertRefused(directory, "tls.key", "not the private key of the first certificate");
        TestCa.write(directory.resolve("tls.key"), TestCa.pem("ENCRYPTED PRIVATE KEY", new byte[9]));
        assertRefused(directory, "tls.key", "no unencrypted private key");
        TestCa.write(directory.resolve("ca.crt"), ca.pem().substring(0, 100));
        assertRefused(directory, "ca.crt", "truncated or malformed");
        TestCa.write(ca.issue("a").writeTo(directory, ca).resolve("ca.crl"), "");
        assertRefused(directory, "ca.crl", "it is empty");
        assertRefused(directory.resolve("missing"), "tls.crt", "does not exist");
    }

    @ParameterizedTest
    @CsvSource({
        "spiffe://org/ns/prod/sa/*, spiffe://org/ns/prod/sa/web, true",
        "spiffe://org/ns/prod/sa/*, spiffe://org/ns/prod/sa/web/x, false",
        "spiffe://org/ns/prod/sa/*, spiffe://org/ns/dev/sa/web, false",
        "spiffe://org/**, spiffe://org/ns/dev/sa/web, true",
        "spiffe://org/**, spiffe://org.evil/web, false",
        "*.Example.org, web.example.org, true",
        "*.example.org, a.web.example.org, false",
        "*.example.org, webxexample.org, false",
        "**.example.org, a.web.example.org, true",
        "**.example.org, spiffe://evil/a.example.org, false",
        "spiffe://**.example.org/limits/*, spiffe://evil.example/x.example.org/limits/m, false",
        "spiffe**, spiffe://org/web, false",
        "**, spiffe://org/web, true",
        "**, web.example.org, true",
        "spiffe://org/**, spiffe://org/.a/..b/c../..., true",
        "*.example.org, spiffe://a.example.org, false"})
    void shouldAdmitOnlyMatchingIdentities(final String pattern, final String identity, final boolean isAdmitted)
    {
        final TestNode strict = node(ca.issue("self"), List.of("self", pattern), ca);
        final TestNode other = node(ca.issue(identity));

        for (final Credentials.Outcome outcome : List.of(other.connectTo(strict), strict.connectTo(other)))
        {
            assertEquals(isAdmitted, outcome.peerId() != 0);
            assertTrue(isAdmitted || outcome.rejection().contains(identity + ", but only self," + pattern));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"../adm", "./a", "a/..", "%2e%2E/a", ".%2e/a", "..%2Fa", "a%2f..%5cb", "..?a", "..;a"})
    void shouldRejectUriWithDotSegment(final String path)
    {
        final String uri = "spiffe://x/ok/" + path;
        assertRefused(ca.issue(uri).writeTo(directory, ca), "tls.crt", uri + "\" has a \".\" or \"..\" path");

        final TestCa.Issued issued = ca.issue(uri, "spiffe://x/ok/a");
        assertEquals("spiffe://x/ok/a", node(issued, List.of(), ca).trust.local().credential().identity());
    }

    @Test
    void shouldNameUnusableAlternativeNameAndRule()
    {
        assertRefused(
            ca.issue("spiffe://x/" + "a".repeat(300)).writeTo(directory, ca),
            "tls.crt", "aaa...\" has 311 characters, but an identity must have 1 to 255");
        assertRefused(ca.issue("spiffe://u@x/a").writeTo(directory, ca), "tls.crt", "//u@x/a\" contains \"@\"");
        assertRefused(ca.issue("spiffe://x?.y/a").writeTo(directory, ca), "tls.crt", "a query or a fragment");
        assertRefused(ca.issue("a\nb").writeTo(directory, ca), "tls.crt", "\"a?b\" contains a space or a character");
        assertRefused(ca.issue("evil/a.x.org").writeTo(directory, ca), "tls.crt", "is a DNS name that contains");
        assertRefused(ca.issue("spiffe://x/a b").writeTo(directory, ca), "tls.crt", "names are malformed");

        final String message = assertThrows(
            UncheckedIOException.class, () -> node(ca.issue("spiffe://x/a@b", "a"), List.of("spiffe://x/*"), ca))
            .getMessage();
        assertTrue(message.contains("is for a, but only") && message.contains("a@b\" contains"), message);
    }

    @ParameterizedTest
    @CsvSource({
        "spiffe://example.org/a, true",
        "web.example.org, true",
        "spiffe://evil.example/a, false",
        "spiffe://evil.example/example.org, false",
        "web.evil.example, false",
        "web.admin.example.org, false"})
    void shouldEnforceNameConstraintsOfTrustedCa(final String identity, final boolean isAdmitted)
    {
        final TestCa constrained = TestCa.constrained("limited", "example.org", "admin.example.org");
        final TestCa twin = new TestCa("limited"); // It has the same key, but no constraints.
        final TestCa intermediate = new TestCa("intermediate", constrained, TestCa.END);
        final List<TestNode> peers = List.of(
            node(constrained.issue(identity), TestNode.ANY, twin),
            node(intermediate.issue(identity), TestNode.ANY, twin));

        for (final TestCa other : List.of(constrained, twin, intermediate))
        {
            final TestNode strict = node(constrained.issue("self.example.org"), TestNode.ANY, other, constrained);
            for (final TestNode peer : peers)
            {
                final Credentials.Outcome outcome = peer.connectTo(strict);
                assertEquals(isAdmitted, outcome.peerId() != 0, outcome::rejection);
                assertTrue(isAdmitted || outcome.rejection().contains("name constraints of the CA CN=limited"));
            }
        }
    }

    @Test
    void shouldAdmitOnlyReplicasByDefault()
    {
        final TestCa.Issued shared = ca.issue("*.example.org");
        final TestNode first = node(shared, List.of(), ca);

        assertEquals(first.id(), node(shared, List.of(), ca).connectTo(first).peerId());
        assertEquals(0, node(ca.issue("web.example.org")).connectTo(first).peerId());
    }

    @Test
    void shouldExplainWhyPeerIsRejected()
    {
        final TestNode honest = node(ca.issue("a"));
        final TestCa other = new TestCa("other");
        final TestNode outsider = node(other.issue("a"), TestNode.ANY, other, ca);
        assertTrue(outsider.connectTo(honest).rejection().contains("is not a CA in ca.crt"));

        final TestNode expired = node(expiring(10));
        nowMs.addAndGet(11_000);
        assertTrue(expired.connectTo(honest).rejection().contains("expired at"));

        final TestNode otherCluster = new TestNode(
            honest.directory, TestNode.ANY, "other", null, nowMs::get, new Random(nodeCount++), new Settings());
        assertTrue(otherCluster.connectTo(honest).rejection().contains("hearsay.cluster"));
    }

    @Test
    void shouldRejectModifiedOrOldRequest()
    {
        final TestNode responder = node(ca.issue("b"));
        final byte[] request = node(ca.issue("a")).initiate().request();
        for (int i = 0; i < request.length; i += 3)
        {
            final byte[] modified = request.clone();
            modified[i] ^= 1;
            assertNull(responder.respond(modified).response(), "byte " + i);
        }
        assertNotNull(responder.respond(request).response());

        nowMs.addAndGet(30_001);
        assertNull(responder.respond(request).response());
    }

    @Test
    void shouldKeepCertificateWhenReloadFails()
    {
        final TestNode a = node(ca.issue("a"));
        final TestCa other = new TestCa("other");

        assertThrows(UncheckedIOException.class, () -> a.installCertificate(ca.issue("a"), other));
        assertThrows(UncheckedIOException.class, () -> a.installCertificate(expiring(-1), ca));
        assertTrue(assertThrows(UncheckedIOException.class, () -> a.installCertificate(ca.issue("b"), ca))
            .getMessage().contains("Restart the node to change its identity"));
        assertNotEquals(0, a.connectTo(node(ca.issue("b"))).peerId());
    }

    @Test
    void shouldWarnInLastSixthOfLifetime()
    {
        final TestNode a = node(ca.issue("Ed25519", NOW, NOW.plusSeconds(600), "a"));
        nowMs.addAndGet(500_000);
        assertEquals(List.of(), a.problems());

        nowMs.increment();
        assertEquals(List.of(Warning.Code.CERTIFICATE_PROBLEM), codes(a));
        assertTrue(a.problems().get(0).contains("tls.crt expires at " + NOW.plusSeconds(600)));
    }

    @Test
    void shouldReportCertificateAsInvalidFromExpiryUntilRenewal()
    {
        final TestNode a = node(expiring(10));
        nowMs.addAndGet(10_000);
        assertEquals(List.of(Warning.Code.CERTIFICATE_PROBLEM), codes(a));

        nowMs.increment();
        assertEquals(List.of(Warning.Code.CERTIFICATE_INVALID), codes(a));
        assertTrue(a.problems().get(0).contains("no longer accept"));

        a.installCertificate(ca.issue("a"), ca);
        assertEquals(List.of(), a.problems());
    }

    @Test
    void shouldVerifyOnlyDataFromBeforeExpiry()
    {
        final byte[] credential = node(expiring(10)).trust.local().credential().encoded();
        final long id = SigningKey.nodeId(Arrays.copyOf(credential, SigningKey.KEY_LENGTH));
        nowMs.addAndGet(3_600_000);
        final TestNode late = node(ca.issue("b"));

        assertTrue(late.<Boolean>await(callback -> late.credentials.addCredential(credential, callback)));
        assertFalse(late.credentials.isAdmitted(id));
        assertNotNull(late.credentials.verifier(id, TestNode.NOW_MS + 10_000));
        assertNull(late.credentials.verifier(id, TestNode.NOW_MS + 10_001));
    }

    @Test
    void shouldNotLetAnotherCertificateClaimNodeId() throws GeneralSecurityException, IOException
    {
        final TestNode honest = node(ca.issue("a"));
        final TestNode twoFaced = node(ca.issue("m"));
        final LocalCredential keys = twoFaced.trust.local();
        final byte[] renamed = Credential.encode(
            keys.signingKey(), keys.handshakeKey(), 1, true, "n",
            new CertificateFiles(node(ca.issue("n")).directory).read(), honest.trust.context().clusterHash());
        twoFaced.connectTo(honest);

        assertFalse(honest.<Boolean>await(callback -> honest.credentials.addCredential(renamed, callback)));
        assertEquals("m", honest.credentials.identity(twoFaced.id()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "identity", "certificate", "node ID"})
    void shouldRejectCredentialWithPartThatIsCopiedWithoutItsKey(final String copied) throws Exception
    {
        final TestNode honest = node(ca.issue("a"));
        final TestNode victim = node(ca.issue("victim"));
        final TestNode attacker = node(ca.issue("m"));
        final LocalCredential keys = attacker.trust.local();
        final CertificateFiles.Contents own = new CertificateFiles(attacker.directory).read();
        final CertificateFiles.Contents other = new CertificateFiles(victim.directory).read();
        final byte[] privateKey = new byte[SigningKey.KEY_LENGTH];
        final SigningKey signingKey = new SigningKey(privateKey);
        privateKey[0] = (byte)(copied.equals("node ID") ? 1 : 0); // The attacker has only the public key of that ID.
        final CertificateFiles.Contents files = switch (copied)
        {
            case "identity" -> own;
            case "certificate" -> new CertificateFiles.Contents(other.chain(), own.key(), own.bundle(), List.of());
            default -> other;
        };

        final byte[] forged = Credential.encode(
            signingKey, keys.handshakeKey(), 1, true, "victim", files, honest.trust.context().clusterHash());

        assertEquals(
            copied.equals("nothing"),
            honest.<Boolean>await(callback -> honest.credentials.addCredential(forged, callback)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRejectResponseWithCredentialOfAnotherNode(final boolean isCopied) throws GeneralSecurityException
    {
        final TestNode honest = node(ca.issue("a"));
        final LocalCredential attacker = node(ca.issue("m")).trust.local();
        final LocalCredential presented = isCopied ? node(ca.issue("victim")).trust.local() : attacker;
        final Credentials.Initiation initiation = honest.initiate();

        final byte[] response = IxHandshake.respond(
            honest.trust.context().clusterHash(), initiation.request(), new DhKeyPair(new byte[DhKeyPair.KEY_LENGTH]),
            attacker.handshakeKey(), presented.credential().encoded()).data();

        assertEquals(
            isCopied ? 0 : attacker.nodeId(),
            honest.<Credentials.Outcome>await(callback -> initiation.finish(response, callback)).peerId());
    }

    @Test
    void shouldEvictFromIdentityWithMostCredentials()
    {
        final TestNode local = node(ca.issue("local"));
        final Credential victim = node(ca.issue("victim")).trust.local().credential();
        final CredentialStore store = new CredentialStore(local.sessions, local.trust.policy(), 16 * 1024);
        store.addLocal(local.trust.local().credential(), nowMs.get());
        store.add(victim, nowMs.get());

        final TestCa.Issued flooding = ca.issue("flood");
        final List<Long> ids = new ArrayList<>();
        for (int i = 0; i < 20; i++)
        {
            final Credential credential = node(flooding).trust.local().credential();
            ids.add(credential.nodeId());
            store.add(credential, nowMs.get());
        }

        assertTrue(store.isAdmitted(victim.nodeId()) && store.isAdmitted(local.id()) && store.isAdmitted(ids.get(19)));
        assertNull(store.get(ids.get(0)));
    }

    private TestCa.Issued expiring(final int seconds)
    {
        return ca.issue("Ed25519", TestCa.START, NOW.plusSeconds(seconds), "a");
    }

    private TestNode node(final TestCa.Issued issued)
    {
        return node(issued, TestNode.ANY, ca);
    }

    @ParameterizedTest
    @ValueSource(strings = {"member", "stranger"})
    void shouldSuspectReplacedCaOnlyForAllowedIdentity(final String identity)
    {
        final TestCa next = new TestCa("next");
        final TestNode other = node(next.issue(identity), List.of(), next);
        final Credentials.Outcome outcome = other.connectTo(node(ca.issue("member"), List.of(), ca));

        assertTrue(outcome.rejection().contains("is not a CA in ca.crt"), outcome::rejection);
        assertEquals("member".equals(identity), outcome.hasOtherCa());
    }

    private TestNode node(final TestCa.Issued issued, final List<String> patterns, final TestCa... trusted)
    {
        return new TestNode(
            issued.writeTo(directory.resolve("node-" + nodeCount++), trusted), patterns, nowMs::get,
            new Random(nodeCount++));
    }

    private static List<Warning.Code> codes(final TestNode node)
    {
        return node.credentials.check().stream().map(Warning::code).toList();
    }

    private static void assertRefused(final Path files, final String file, final String reason)
    {
        final String message =
            assertThrows(UncheckedIOException.class, () -> TestNode.of(files, new Random(1))).getMessage();
        assertTrue(message.startsWith("Cannot use " + files.resolve(file)) && message.contains(reason), message);
    }
}
