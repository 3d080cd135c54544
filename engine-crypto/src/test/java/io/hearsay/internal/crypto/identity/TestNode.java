package io.hearsay.internal.crypto.identity;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.spi.PairwiseProtection;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.crypto.certificate.CertificateFiles;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.internal.crypto.protection.Sessions;
import io.hearsay.internal.simnet.SimulatedClock;
import org.agrona.concurrent.EpochClock;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The credentials and packet protection of one node, with background tasks that the test runs or schedules. */
final class TestNode implements CertificateCredentials.Workers, Credentials.Listener
{
    static final long NOW_MS = SimulatedClock.START_US / 1_000;
    static final List<String> ANY = List.of("**");

    final Path directory;
    final List<String> errors = new ArrayList<>();
    final TrustManager trust;
    final PairwiseProtection protection;
    CertificateCredentials credentials;
    Sessions sessions;
    Executor handshakeThread = Runnable::run;
    Executor signatureThread = Runnable::run;

    TestNode(final Path directory, final List<String> patterns, final EpochClock clock, final RandomGenerator random)
    {
        this(directory, patterns, "", null, clock, random, new Settings());
    }

    TestNode(
        final Path directory,
        final List<String> patterns,
        final String cluster,
        final Path archive,
        final EpochClock clock,
        final RandomGenerator random,
        final Settings settings)
    {
        this(directory, patterns, cluster, archive, clock, random, new ClusterProtection().settings(settings));
    }

    TestNode(
        final Path directory,
        final List<String> patterns,
        final String cluster,
        final Path archive,
        final EpochClock clock,
        final RandomGenerator random,
        final ClusterProtection builder)
    {
        this.directory = directory;
        try
        {
            trust = new TrustManager(new CertificateContext(
                new CertificateFiles(directory), patterns, cluster, 30_000, archive, random, clock,
                error -> errors.add(error.getMessage())));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex.getMessage(), ex);
        }
        protection = (PairwiseProtection)builder.credentials(created ->
        {
            sessions = created;
            credentials = new CertificateCredentials(trust, created, this);
            return credentials;
        }).build();
        credentials.start();
    }

    /** Creates a node that allows any identity and whose clock does not advance. */
    static TestNode of(final Path directory, final RandomGenerator random)
    {
        return new TestNode(directory, ANY, () -> NOW_MS, random);
    }

    /** Performs the periodic check, and returns the texts of the lasting conditions. */
    List<String> problems()
    {
        return credentials.check().stream().map(Warning::text).toList();
    }

    long id()
    {
        return credentials.nodeId();
    }

    void installCrl(final String pem)
    {
        TestCa.write(directory.resolve("ca.crl"), pem);
        try
        {
            credentials.reloadCrls();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex.getMessage(), ex);
        }
    }

    void installCertificate(final TestCa.Issued issued, final TestCa... trusted)
    {
        issued.writeTo(directory, trusted);
        try
        {
            credentials.reloadCertificates();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex.getMessage(), ex);
        }
    }

    /** Starts an operation and returns its result. The node must not belong to an agent. */
    <T> T await(final Consumer<Consumer<T>> operation)
    {
        final List<T> results = new ArrayList<>();
        operation.accept(results::add);
        poll();
        assertEquals(1, results.size());
        return results.get(0);
    }

    void poll()
    {
        do
        {
            credentials.poll(this, trust.context().clock().time());
        }
        while (credentials.hasResults());
    }

    Credentials.Initiation initiate()
    {
        return await(credentials::initiate);
    }

    Credentials.Outcome respond(final byte[] request)
    {
        return await(callback -> credentials.respond(request, callback));
    }

    /** Runs a handshake, and returns the outcome of the first side that fails, or else that of the initiator. */
    Credentials.Outcome connectTo(final TestNode responder)
    {
        final Credentials.Initiation initiation = initiate();
        final Credentials.Outcome outcome = responder.respond(initiation.request());
        return outcome.peerId() == 0 ? outcome : await(callback -> initiation.finish(outcome.response(), callback));
    }

    @Override
    public void handshake(final Runnable task)
    {
        handshakeThread.execute(task);
    }

    @Override
    public void signature(final Runnable task)
    {
        signatureThread.execute(task);
    }

    @Override
    public void wakeAgent()
    {
    }

    @Override
    public void close()
    {
    }

    @Override
    public void onAdmissionChanged()
    {
    }

    @Override
    public void onCrlChanged(final boolean isFromFile)
    {
    }

    @Override
    public void onCertificateChanged()
    {
    }

    @Override
    public void onRekeyDue(final long peerId)
    {
    }
}
