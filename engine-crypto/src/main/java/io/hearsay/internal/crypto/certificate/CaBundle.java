package io.hearsay.internal.crypto.certificate;

import java.security.GeneralSecurityException;
import java.security.cert.CertPath;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXCertPathValidatorResult;
import java.security.cert.PKIXParameters;
import java.security.cert.PKIXReason;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The trusted CAs, against which the JDK's PKIX implementation validates chains. */
public final class CaBundle
{
    private final List<X509Certificate> authorities;
    private final Set<TrustAnchor> anchors;
    private final Map<String, Long> expiryByKey = new HashMap<>();

    public CaBundle(final List<X509Certificate> authorities)
    {
        this.authorities = List.copyOf(authorities);
        anchors = authorities.stream().map(authority -> new TrustAnchor(authority, null)).collect(Collectors.toSet());
        authorities.forEach(
            authority -> expiryByKey.merge(X509.keyId(authority), authority.getNotAfter().getTime(), Math::max));
    }

    /**
     * Validates a chain that starts with its leaf. An expired chain is validated at the time of its expiry, because the
     * messages that were published before then remain authentic. The caller checks {@link #expiryMs} and the CRLs.
     *
     * @param latestStartMs the latest acceptable start of a validity period, which allows for clock skew.
     * @throws CertificateException if the chain is invalid. The message is a clause that explains the reason.
     */
    public ValidatedChain validate(final List<X509Certificate> chain, final long latestStartMs)
        throws CertificateException
    {
        final List<X509Certificate> path = new ArrayList<>(chain.subList(0, pathLength(chain)));
        final long startMs = path.stream().mapToLong(each -> each.getNotBefore().getTime()).max().orElseThrow();
        final long expiryMs = path.stream().mapToLong(each -> each.getNotAfter().getTime()).min().orElseThrow();
        if (expiryMs < startMs)
        {
            throw new CertificateException("the certificate or one of its CAs expired at " +
                Instant.ofEpochMilli(expiryMs) + ", before the chain became valid. Renew it.");
        }
        final X509Certificate anchor = findAnchor(path, Math.max(startMs, Math.min(latestStartMs, expiryMs)));
        if (startMs > latestStartMs)
        {
            throw new CertificateException("the certificate is not valid before " + Instant.ofEpochMilli(startMs) +
                ". Check the clocks of the node and the CA.");
        }

        // The bundle may contain an intermediate CA together with its root, whose CRL must be able to revoke it.
        for (X509Certificate issuer = anchor; issuer != null; issuer = otherIssuerOf(issuer, path))
        {
            path.add(issuer);
            checkNameConstraints(issuer, path.get(0));
        }
        final List<ValidatedChain.Serial> serials = new ArrayList<>();
        for (int i = 0; i + 1 < path.size(); i++)
        {
            serials.add(new ValidatedChain.Serial(X509.keyId(path.get(i + 1)), path.get(i).getSerialNumber()));
        }

        return new ValidatedChain(List.copyOf(serials), X509.keyId(anchor), expiryMs);
    }

    /** Returns the time at which a chain or its CA expires, or {@link Long#MIN_VALUE} if its CA has been removed. */
    public long expiryMs(final ValidatedChain chain)
    {
        return Math.min(chain.expiryMs(), expiryByKey.getOrDefault(chain.anchor(), Long.MIN_VALUE));
    }

    /** Returns the SHA-256 hashes of the CAs' public keys in hexadecimal. */
    public Set<String> keyIds()
    {
        return Set.copyOf(expiryByKey.keySet());
    }

    List<X509Certificate> authorities()
    {
        return authorities;
    }

    boolean contains(final X509Certificate authority)
    {
        return expiryByKey.containsKey(X509.keyId(authority));
    }

    /** A chain may include certificates of the bundle, which are not part of the path in PKIX. */
    private int pathLength(final List<X509Certificate> chain) throws CertificateException
    {
        if (chain.isEmpty())
        {
            throw new CertificateException("the chain has no certificate.");
        }

        int length = 1;
        while (length < chain.size() && !contains(chain.get(length)))
        {
            length++;
        }

        return length;
    }

    private X509Certificate findAnchor(final List<X509Certificate> path, final long timeMs) throws CertificateException
    {
        try
        {
            final PKIXParameters parameters = new PKIXParameters(anchors);
            parameters.setRevocationEnabled(false);
            parameters.setDate(new Date(timeMs));
            final CertPath certPath = CertificateFactory.getInstance("X.509").generateCertPath(path);

            return ((PKIXCertPathValidatorResult)CertPathValidator.getInstance("PKIX").validate(certPath, parameters))
                .getTrustAnchor().getTrustedCert();
        }
        catch (final GeneralSecurityException | RuntimeException ex)
        {
            final Object reason = ex instanceof CertPathValidatorException failure ? failure.getReason() : null;
            final boolean isOtherCa = reason == PKIXReason.NO_TRUST_ANCHOR ||
                reason == CertPathValidatorException.BasicReason.INVALID_SIGNATURE;
            if (isOtherCa)
            {
                throw new UnknownCaException(
                    "the certificate's issuer, " + X509.printable(path.get(path.size() - 1).getIssuerX500Principal()) +
                    ", is not a CA in ca.crt. Use the same CAs on all nodes, and include intermediate CAs in tls.crt.",
                    ex);
            }
            throw new CertificateException(
                "the certificate chain is invalid (" + X509.printable(ex.getMessage()) + ").", ex);
        }
    }

    /** Applies the constraints of every certificate with the CA's key, because the JDK picks any one as the anchor. */
    private void checkNameConstraints(final X509Certificate issuer, final X509Certificate leaf)
        throws CertificateException
    {
        for (final X509Certificate authority : authorities)
        {
            if (authority.getPublicKey().equals(issuer.getPublicKey()))
            {
                NameConstraintCheck.verify(authority, leaf);
            }
        }
    }

    private X509Certificate otherIssuerOf(final X509Certificate certificate, final List<X509Certificate> excluded)
    {
        return authorities.stream()
            .filter(authority -> !excluded.contains(authority) && X509.isIssuedBy(certificate, authority))
            .findFirst().orElse(null);
    }
}
