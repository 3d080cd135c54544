package io.hearsay.internal.crypto.certificate;

import io.hearsay.internal.core.wire.ControlFlyweight;
import org.bouncycastle.util.BigIntegers;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The newest CRL of each CA and distribution point. A certificate remains revoked if a newer CRL omits it, so that a
 * CRL from an outdated copy of a CA's database cannot readmit a node.
 */
public final class Revocations
{
    public static final Revocations NONE = new Revocations(Map.of(), Map.of());

    /** The number of CRLs that are kept from CAs outside the bundle. */
    public static final int MAX_INTERMEDIATES = 16;

    /** The number of serials per CA above which those that only older CRLs have listed are evicted. */
    private static final int MAX_SERIALS = 100_000;
    private static final int KEY_ID_LENGTH = 32;
    private static final int STATUS_LENGTH = KEY_ID_LENGTH + Crl.NUMBER_LENGTH;

    /** The number of CRLs that fit into a {@link #status()}. */
    public static final int MAX_SHARED = ControlFlyweight.MAX_MESSAGE_LENGTH / STATUS_LENGTH;

    private final Map<String, Crl> crlByScope;
    private final Map<String, Set<BigInteger>> serialsByIssuer;
    private final List<Crl> shared = new ArrayList<>();
    private final byte[] encoded;
    private final byte[] status;

    private Revocations(final Map<String, Crl> crlByScope, final Map<String, Set<BigInteger>> serialsByIssuer)
    {
        this.crlByScope = crlByScope;
        this.serialsByIssuer = serialsByIssuer;
        int length = 0;
        for (final Crl crl : all())
        {
            if (length + crl.encoded().length <= ControlFlyweight.MAX_CRLS_LENGTH && shared.size() < MAX_SHARED)
            {
                shared.add(crl);
                length += crl.encoded().length;
            }
        }

        // Release 1.0 rejects CRLs with a distribution point, and stops reading a message after 16 rejections.
        shared.sort(Comparator.comparing(Crl::hasDistributionPoint));
        final ByteArrayOutputStream crls = new ByteArrayOutputStream();
        final ByteArrayOutputStream numbers = new ByteArrayOutputStream();
        for (final Crl crl : shared)
        {
            crls.writeBytes(crl.encoded());
            numbers.writeBytes(HexFormat.of().parseHex(crl.scope()));
            numbers.writeBytes(BigIntegers.asUnsignedByteArray(Crl.NUMBER_LENGTH, crl.number()));
        }
        encoded = crls.toByteArray();
        status = numbers.toByteArray();
    }

    /** Returns true if the first {@link #status()} has a CRL that is missing from or older in the second. */
    public static boolean hasNewer(final byte[] status, final byte[] other)
    {
        if (Arrays.equals(status, other))
        {
            return false;
        }

        for (int at = 0; at + STATUS_LENGTH <= status.length; at += STATUS_LENGTH)
        {
            boolean isNewer = true;
            for (int i = 0; isNewer && i + STATUS_LENGTH <= other.length; i += STATUS_LENGTH)
            {
                isNewer = !Arrays.equals(status, at, at + KEY_ID_LENGTH, other, i, i + KEY_ID_LENGTH) ||
                    Arrays.compareUnsigned(status, at, at + STATUS_LENGTH, other, i, i + STATUS_LENGTH) > 0;
            }
            if (isNewer)
            {
                return true;
            }
        }

        return false;
    }

    /**
     * Returns a copy that includes a CRL, or this instance if the CRL is not newer than that of the same scope.
     *
     * @throws CertificateException if the limit on the CRLs of intermediate CAs has been reached.
     */
    public Revocations with(final Crl crl) throws CertificateException
    {
        final Crl current = crlByScope.get(crl.scope());
        if (current != null && current.number().compareTo(crl.number()) >= 0)
        {
            return this;
        }
        if (current == null && depth(crl) > 0 &&
            all().stream().filter(each -> depth(each) > 0).count() >= MAX_INTERMEDIATES)
        {
            throw new CertificateException(MAX_INTERMEDIATES + " CRLs of intermediate CAs are already in use. Add " +
                crl.issuerName() + " to ca.crt.");
        }

        final Set<BigInteger> serials = new HashSet<>(crl.serials());
        serials.addAll(serialsByIssuer.getOrDefault(crl.issuer(), Set.of()));
        final Map<String, Crl> crls = new HashMap<>(crlByScope);
        final Map<String, Set<BigInteger>> revoked = new HashMap<>(serialsByIssuer);
        crls.put(crl.scope(), crl);
        if (serials.size() > MAX_SERIALS)
        {
            serials.clear();
            crls.values().stream().filter(each -> each.issuer().equals(crl.issuer()))
                .forEach(each -> serials.addAll(each.serials()));
        }
        revoked.put(crl.issuer(), serials);

        return new Revocations(crls, revoked);
    }

    /** Returns a copy without the CRLs of CAs that are no longer trusted, or this instance if there are none. */
    public Revocations retain(final CaBundle bundle, final long nowMs)
    {
        final Map<String, Crl> crls = new HashMap<>(crlByScope);
        return crls.values().removeIf(crl -> bundle.expiryMs(crl.issuerChain()) < nowMs) ?
            new Revocations(crls, serialsByIssuer) : this;
    }

    /** Returns the CRLs, starting with those of the CAs in the bundle. */
    public List<Crl> all()
    {
        return crlByScope.values().stream()
            .sorted(Comparator.comparingInt(Revocations::depth).thenComparing(Crl::issuer).thenComparing(Crl::scope))
            .toList();
    }

    public boolean isRevoked(final ValidatedChain chain)
    {
        return chain.serials().stream()
            .anyMatch(serial -> serialsByIssuer.getOrDefault(serial.issuer(), Set.of()).contains(serial.number()));
    }

    /** Returns true if a current CRL lists a certificate of the chain. */
    public boolean isListed(final ValidatedChain chain)
    {
        return chain.serials().stream().anyMatch(serial -> crlByScope.values().stream()
            .anyMatch(crl -> crl.issuer().equals(serial.issuer()) && crl.serials().contains(serial.number())));
    }

    /** Returns true if every certificate that a CRL lists is revoked. */
    public boolean covers(final Crl crl)
    {
        return serialsByIssuer.getOrDefault(crl.issuer(), Set.of()).containsAll(crl.serials());
    }

    /** Returns the current CRL that has the scope of another one, or null. */
    public Crl sameScope(final Crl crl)
    {
        return crlByScope.get(crl.scope());
    }

    /** Returns true if a CRL fits into the message that peers receive. */
    public boolean isShared(final Crl crl)
    {
        return shared.contains(crl);
    }

    /** Returns the concatenated {@link Crl#encoded()} of the shared CRLs. The caller must not modify the array. */
    public byte[] encoded()
    {
        return encoded;
    }

    /** Returns the scope and the number of each shared CRL. The caller must not modify the array. */
    public byte[] status()
    {
        return status;
    }

    private static int depth(final Crl crl)
    {
        return crl.issuerChain().serials().size();
    }
}
