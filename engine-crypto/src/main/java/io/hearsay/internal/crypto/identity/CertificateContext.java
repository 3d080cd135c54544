package io.hearsay.internal.crypto.identity;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.crypto.certificate.CertificateFiles;
import io.hearsay.internal.crypto.cipher.Sha256;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;

/**
 * The configuration of a node that uses certificates.
 *
 * @param files the directory with the certificates.
 * @param allowedIdentities the patterns for identities, or an empty list to allow only this node's identity.
 * @param archive the directory in which credentials and CRLs outlive the process, or null.
 * @param random a thread-safe source of secrets.
 * @param errorHandler receives warnings and errors on any thread.
 */
public record CertificateContext(
    CertificateFiles files,
    List<String> allowedIdentities,
    String clusterName,
    long maxClockSkewMs,
    Path archive,
    RandomGenerator random,
    EpochClock clock,
    ErrorHandler errorHandler)
{
    byte[] clusterHash()
    {
        return Sha256.digest("hearsay cluster name", clusterName.getBytes(StandardCharsets.UTF_8));
    }

    KeyGenerator keys()
    {
        return new KeyGenerator(random, clock);
    }

    /** Returns the latest start of a validity period that is acceptable now. */
    long latestStartMs()
    {
        return clock.time() + maxClockSkewMs;
    }

    /** Reports an event. {@link TrustManager#problems()} has the lasting conditions. */
    void report(final String message, final String detail)
    {
        errorHandler.onError(problem(message).withDetail(detail));
    }

    static Warning problem(final String message)
    {
        return new Warning(Warning.Code.CERTIFICATE_PROBLEM, message).about(message);
    }
}
