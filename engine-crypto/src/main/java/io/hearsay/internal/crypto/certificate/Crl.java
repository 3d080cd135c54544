package io.hearsay.internal.crypto.certificate;

import io.hearsay.internal.crypto.cipher.Sha256;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.IssuingDistributionPoint;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A CRL whose signature and issuer have been verified. It lists all revoked certificates within its scope.
 *
 * @param issuer the key ID of the CA that signed the CRL.
 * @param scope identifies the CRLs that replace each other. It is a hash of the issuer and the issuing distribution
 *     point (RFC 5280, section 5.2.5), or equals the issuer if the CRL has no such extension.
 * @param issuerChain the path from that CA to the bundle, which determines when the CRL is no longer needed.
 * @param number the CRL number, which orders the CRLs of one scope.
 * @param nextUpdateMs the time by which a newer CRL is due, or {@link Long#MAX_VALUE}.
 * @param serials the serial numbers of the revoked certificates.
 * @param encoded the CRL with a four-byte length, followed by the chain of its issuer.
 */
public record Crl(
    String issuer,
    String scope,
    String issuerName,
    ValidatedChain issuerChain,
    BigInteger number,
    long nextUpdateMs,
    Set<BigInteger> serials,
    byte[] encoded)
{
    /** The maximum length of a CRL number in bytes (RFC 5280, section 5.2.3). */
    static final int NUMBER_LENGTH = 20;

    private static final String CRL_NUMBER = "2.5.29.20";
    private static final String DELTA_CRL_INDICATOR = "2.5.29.27";
    private static final String DISTRIBUTION_POINT = "2.5.29.28";
    private static final int CRL_SIGN = 6;
    private static final String REMOVAL = "remove the CRL from the file. Delete a ca.crl that has no other CRL.";

    /** A CRL and the chain of its issuer, as a peer has sent them. */
    public record Unverified(X509CRL crl, List<X509Certificate> chain)
    {
        /** Reads a CRL in the format of {@link Crl#encoded()}. */
        public static Unverified read(final ByteBuffer source) throws CertificateException
        {
            final int length = ByteBuffer.wrap(X509.take(source, Integer.BYTES)).getInt();
            return new Unverified(X509.crl(X509.take(source, length)), X509.readChain(source));
        }
    }

    /** Verifies a CRL from a file, whose issuer is in the bundle or among the given intermediate CAs. */
    public static Crl verify(
        final X509CRL crl, final List<X509Certificate> intermediates, final CaBundle bundle, final long latestStartMs)
        throws CertificateException
    {
        final List<X509Certificate> known =
            Stream.concat(bundle.authorities().stream(), intermediates.stream()).toList();
        final List<X509Certificate> chain = new ArrayList<>();
        X509Certificate next = known.stream().filter(issuer -> isSignedBy(crl, issuer))
            .max(Comparator.comparing(X509Certificate::getNotAfter)).orElseThrow(() -> unknownIssuer(crl));
        while (next != null && chain.size() < X509.MAX_CHAIN_LENGTH)
        {
            final X509Certificate last = next;
            chain.add(last);
            next = bundle.contains(last) ? null : known.stream()
                .filter(issuer -> !chain.contains(issuer) && X509.isIssuedBy(last, issuer)).findFirst().orElse(null);
        }
        if (next == null && !bundle.contains(chain.get(chain.size() - 1)))
        {
            throw unknownIssuer(crl);
        }

        return verify(new Unverified(crl, chain), bundle, latestStartMs);
    }

    /** Verifies a CRL whose chain starts with its issuer. */
    public static Crl verify(final Unverified unverified, final CaBundle bundle, final long latestStartMs)
        throws CertificateException
    {
        final X509CRL crl = unverified.crl();
        final List<X509Certificate> chain = unverified.chain();
        final ValidatedChain issuerChain = !chain.isEmpty() && bundle.contains(chain.get(0)) ?
            new ValidatedChain(List.of(), X509.keyId(chain.get(0)), Long.MAX_VALUE) :
            bundle.validate(chain, latestStartMs);
        final X509Certificate issuer = chain.get(0);
        final String name = X509.printable(crl.getIssuerX500Principal());
        final boolean allowsCrls = issuer.getKeyUsage() == null || issuer.getKeyUsage()[CRL_SIGN];
        final boolean maySign = issuerChain.serials().isEmpty() || issuer.getBasicConstraints() >= 0 && allowsCrls;
        if (!maySign || !isSignedBy(crl, issuer))
        {
            throw new CertificateException("the CRL of " + name + " is not signed by a CA with the key usage cRLSign.");
        }
        checkExtensions(crl, name);
        if (bundle.expiryMs(issuerChain) < latestStartMs)
        {
            throw new CertificateException("the CA " + name + " has expired. Renew the CA, or " + REMOVAL);
        }

        final Set<? extends X509CRLEntry> entries = Objects.requireNonNullElse(crl.getRevokedCertificates(), Set.of());
        return new Crl(
            X509.keyId(issuer), scopeOf(crl, X509.keyId(issuer), name), name, issuerChain, numberOf(crl, name),
            crl.getNextUpdate() == null ? Long.MAX_VALUE : crl.getNextUpdate().getTime(),
            entries.stream().map(X509CRLEntry::getSerialNumber).collect(Collectors.toSet()),
            encode(crl, chain));
    }

    boolean hasDistributionPoint()
    {
        return !scope.equals(issuer);
    }

    @Override
    public String toString()
    {
        return "CRL " + number + " of " + issuerName;
    }

    /** The CRL cannot be ignored, because a removed CA is indistinguishable from a missing intermediate CA. */
    private static CertificateException unknownIssuer(final X509CRL crl)
    {
        return new CertificateException(
            "the CRL of " + X509.printable(crl.getIssuerX500Principal()) + " is not signed by a known CA. " +
            "If an intermediate CA that is still in use has signed it, append that CA's chain to the file. " +
            "If the CA or its root has been removed from ca.crt, " + REMOVAL);
    }

    private static boolean isSignedBy(final X509CRL crl, final X509Certificate issuer)
    {
        try
        {
            crl.verify(issuer.getPublicKey());
            return true;
        }
        catch (final GeneralSecurityException | RuntimeException ignore)
        {
            return false;
        }
    }

    private static void checkExtensions(final X509CRL crl, final String name) throws CertificateException
    {
        if (crl.getExtensionValue(DELTA_CRL_INDICATOR) != null)
        {
            throw new CertificateException("the CRL of " + name + " is a delta CRL. Use a complete CRL instead.");
        }
        for (final String oid : Objects.requireNonNullElse(crl.getCriticalExtensionOIDs(), Set.<String>of()))
        {
            if (!oid.equals(DISTRIBUTION_POINT))
            {
                throw new CertificateException("the CRL of " + name + " has the unsupported critical extension " +
                    X509.printable(oid) + ". Issue the CRL without it.");
            }
        }
    }

    /** A serial number is unique within a CA, so a CRL revokes all that it lists, whichever its distribution point. */
    private static String scopeOf(final X509CRL crl, final String issuer, final String name)
        throws CertificateException
    {
        final byte[] extension = crl.getExtensionValue(DISTRIBUTION_POINT);
        if (extension == null)
        {
            return issuer;
        }

        final byte[] value = ASN1OctetString.getInstance(extension).getOctets();
        final IssuingDistributionPoint point;
        try
        {
            point = IssuingDistributionPoint.getInstance(value);
        }
        catch (final RuntimeException ex)
        {
            throw new CertificateException("the CRL of " + name + " has a malformed issuing distribution point.", ex);
        }
        if (point.isIndirectCRL() || point.onlyContainsAttributeCerts())
        {
            throw new CertificateException("the CRL of " + name + " is indirect or lists attribute certificates. " +
                "Use a CRL that lists only the public-key certificates of the CA that signs it.");
        }

        return HexFormat.of().formatHex(Sha256.digest("hearsay crl" + issuer, value));
    }

    private static BigInteger numberOf(final X509CRL crl, final String name) throws CertificateException
    {
        final byte[] extension = crl.getExtensionValue(CRL_NUMBER);
        final BigInteger number = extension == null ? null :
            ASN1Integer.getInstance(ASN1OctetString.getInstance(extension).getOctets()).getValue();
        if (number == null || number.signum() < 0 || number.bitLength() > NUMBER_LENGTH * Byte.SIZE)
        {
            throw new CertificateException("the CRL of " + name +
                " has no valid CRL number. With OpenSSL, set crlnumber in the configuration of the CA.");
        }

        return number;
    }

    private static byte[] encode(final X509CRL crl, final List<X509Certificate> chain) throws CertificateException
    {
        try
        {
            final byte[] der = crl.getEncoded();
            final byte[] issuers = X509.encodeChain(chain);
            return ByteBuffer.allocate(Integer.BYTES + der.length + issuers.length)
                .putInt(der.length).put(der).put(issuers).array();
        }
        catch (final CRLException ex)
        {
            throw new CertificateException("a CRL is malformed.", ex);
        }
    }
}
