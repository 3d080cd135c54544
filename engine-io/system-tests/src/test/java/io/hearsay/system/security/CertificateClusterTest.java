package io.hearsay.system.security;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.metrics.StatusPage;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs nodes with certificates through the public API, with default options and real sockets. */
@Tag("ci")
@Timeout(120)
@ResourceLock("the threads of real nodes")
class CertificateClusterTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String PREFIX = "spiffe://example.org/";

    @TempDir
    Path parent;

    private final TestCa ca = new TestCa("root");
    private final List<Hearsay> nodes = new ArrayList<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(nodes);
    }

    @Test
    void shouldPassIdentityToApplicationAndRouteRequestsByIt() throws Exception
    {
        final Hearsay a = start("a", ca.issue(PREFIX + "web"));
        final Hearsay b = start("b", ca.issue("EC", TestCa.START, TestCa.END, PREFIX + "db"));
        final Hearsay impostor = start(builder("m", ca.issue(PREFIX + "batch")).nodeName("b"));
        final BlockingQueue<String> senders = new LinkedBlockingQueue<>();
        a.topic("events").subscribe(message -> senders.add(message.sender().identity()));
        b.endpoint("who").serveSync(request -> "db serves " + request.sender().name());
        impostor.endpoint("who").serveSync(request -> "impostor");
        awaitMembers(3);

        impostor.topic("events").publish("hello").get();
        assertEquals(PREFIX + "batch", senders.take());
        for (final String name : List.of(PREFIX + "db", "b@" + PREFIX + "db"))
        {
            Await.until(() -> a.member(name).isPresent(), "the member's record");
            assertEquals(
                "db serves a@" + PREFIX + "web",
                a.endpoint("who").request(a.member(name).orElseThrow(), "", TIMEOUT).get());
        }
        assertEquals(Optional.empty(), a.member("b"));
        assertEquals(Optional.empty(), a.member(GossipEngine.of(b).localAddress()));
        assertEquals(List.of(), errors);
    }

    /** Finding 5 of the security review: a node kept the keys of only 8 replicas. */
    @Test
    void shouldLetTenReplicasShareOneCertificate() throws Exception
    {
        final TestCa.Issued shared = ca.issue("web.example.org");
        for (int i = 0; i < 10; i++)
        {
            start(builder("replica-" + i, shared).allowedIdentities());
        }
        awaitMembers(10);

        assertEquals(10, nodes.get(9).topic("events").publish("hello").get().memberCount());
    }

    @Test
    void shouldSpreadCrlFromOneNodeAndReloadCertificate() throws Exception
    {
        final TestCa.Issued revoked = ca.issue(PREFIX + "m");
        final Hearsay a = start("a", ca.issue(PREFIX + "a"));
        final Hearsay b = start("b", ca.issue(PREFIX + "b"));
        start("m", revoked);
        awaitMembers(3);

        TestCa.write(files("a").resolve("ca.crl"), ca.crl(1, revoked));
        Await.until(() -> a.members().size() == 2 && b.members().size() == 2, "the revoked node to be removed");
        assertEquals(2, b.topic("events").publish("hello").get().memberCount());

        ca.issue(PREFIX + "m").writeTo(files("m"), ca);
        Await.until(() -> a.members().size() == 3 && b.members().size() == 3, "the renewed node to return");
    }

    @Test
    void shouldBeDegradedUntilRevokedCertificateIsReplaced()
    {
        final TestCa.Issued revoked = ca.issue(PREFIX + "a");
        final Hearsay a = start(builder("a", revoked).option("hearsay.probeInterval", "20ms"));
        final StatusPage page = new StatusPage(GossipEngine.of(a).directory(), Host.REAL);
        Await.until(() -> a.state() == Hearsay.State.RUNNING, "the node to run");

        TestCa.write(files("a").resolve("ca.crl"), ca.crl(1, revoked));
        Await.until(() -> a.state() == Hearsay.State.DEGRADED, "the node to be degraded");
        final String problem = "is revoked. The node needs a new certificate. [CERTIFICATE_INVALID]";
        assertEquals(1, a.health().problems().size());
        assertTrue(a.health().problems().get(0).endsWith(problem));
        assertTrue(page.status().text().contains(problem), page.status()::text);

        ca.issue(PREFIX + "a").writeTo(files("a"), ca);
        Await.until(() -> a.state() == Hearsay.State.RUNNING, "the node to recover");
        assertFalse(page.status().text().contains(problem), page.status()::text);
    }

    @Test
    void shouldExposeExpiryOfCurrentCertificate()
    {
        final Instant firstEnd = TestCa.END.minus(Duration.ofDays(2));
        final Instant secondEnd = TestCa.END.minus(Duration.ofDays(1));
        final Hearsay a = start("a", ca.issue("EC", TestCa.START, firstEnd, PREFIX + "a"));
        Await.until(() -> GossipEngine.of(a).counter("certificate-expiry") == firstEnd.toEpochMilli(),
            "the first expiry");

        ca.issue("EC", TestCa.START, secondEnd, PREFIX + "a").writeTo(files("a"), ca);
        Await.until(() -> GossipEngine.of(a).counter("certificate-expiry") == secondEnd.toEpochMilli(),
            "the new expiry");
    }

    @Test
    void shouldReportBrokenFileOnceAndKeepRunning() throws Exception
    {
        final Hearsay a = start("a", ca.issue(PREFIX + "a"));
        TestCa.write(files("a").resolve("tls.crt"), ca.issue(PREFIX + "a").chainPem());
        Await.until(() -> !errors.isEmpty(), "the report");
        start("b", ca.issue(PREFIX + "b"));
        awaitMembers(2);

        assertEquals(2, a.topic("events").publish("hello").get().memberCount());
        assertEquals(1, errors.size(), errors::toString);
        assertTrue(errors.get(0).contains("Cannot use " + files("a").resolve("tls.key")), errors::toString);
        Await.until(() -> a.health().notices().toString().contains("CERTIFICATE_PROBLEM"), "the condition");

        ca.issue(PREFIX + "a").writeTo(files("a"), ca);
        Await.until(() -> !a.health().notices().toString().contains("CERTIFICATE_PROBLEM"), "the condition to end");
    }

    @Test
    void shouldApplyCrlThatIsAppendedToTheBundle()
    {
        final TestCa.Issued revoked = ca.issue(PREFIX + "b");
        final Hearsay a = start("a", ca.issue(PREFIX + "a"));
        start("b", revoked);
        awaitMembers(2);

        TestCa.write(files("a").resolve("ca.crt"), ca.pem() + ca.crl(1, revoked));
        Await.until(() -> a.members().size() == 1, "the revoked node to be removed");
    }

    @Test
    void shouldNameFileThatPreventsStart()
    {
        final HearsayBuilder builder = builder("a", ca.issue("other.example.org"));
        final String message = assertThrows(IllegalArgumentException.class, () -> start(builder)).getMessage();

        assertTrue(message.contains(files("a").resolve("tls.crt") + ": the certificate is for other.example"), message);
    }

    @Test
    void shouldReportNodeThatHasOnlyClusterKey()
    {
        final Path key = TestEngines.keyFile(parent, "cluster.key");
        final Hearsay a = start(builder("a", ca.issue(PREFIX + "a")).keyFile(key));
        start(builder("thief").keyFile(key));

        Await.until(() -> errors.stream().anyMatch(error -> error.contains("has no certificate")), "the report");
        assertEquals(1, a.members().size());
    }

    @Test
    void shouldReportNodeWithCertificateOnSeedWithoutCertificate()
    {
        final Hearsay seed = start(builder("seed").keyFile(TestEngines.keyFile(parent, "cluster.key")));
        start("a", ca.issue(PREFIX + "a"));

        Await.until(() -> errors.toString().contains("the sender uses certificates"), "the report");
        assertEquals(1, seed.members().size());
    }

    private void awaitMembers(final int count)
    {
        nodes.forEach(node -> assertTrue(node.awaitMembers(count, TIMEOUT)));
    }

    private Path files(final String name)
    {
        return parent.resolve("tls-" + name);
    }

    private Hearsay start(final String name, final TestCa.Issued certificate)
    {
        return start(builder(name, certificate));
    }

    private Hearsay start(final HearsayBuilder builder)
    {
        final Hearsay node = builder.build();
        nodes.add(node);
        node.start();
        return node;
    }

    private HearsayBuilder builder(final String name, final TestCa.Issued certificate)
    {
        return builder(name).certificates(certificate.writeTo(files(name), ca)).allowedIdentities(PREFIX + "*");
    }

    private HearsayBuilder builder(final String name)
    {
        return Hearsay.builder().nodeName(name).bind("127.0.0.1:0").directory(parent.resolve(name))
            .discovery(nodes.stream().map(node -> GossipEngine.of(node).localAddress()).limit(1).toArray(String[]::new))
            .errorHandler(error -> errors.add(error.getMessage()));
    }
}
