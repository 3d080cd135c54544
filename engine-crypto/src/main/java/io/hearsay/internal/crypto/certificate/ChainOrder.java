package io.hearsay.internal.crypto.certificate;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import org.jspecify.annotations.NullMarked;

/** Arranges the certificates of a file in the order that peers validate: the node's first, and then each issuer. */
@NullMarked
final class ChainOrder
{
    private ChainOrder()
    {
    }

    /** Omits duplicates and certificates outside the chain. Among equal candidates, the first in the file is used. */
    static List<X509Certificate> leafFirst(final List<X509Certificate> certificates)
    {
        final List<X509Certificate> chain = new ArrayList<>();
        Optional<X509Certificate> next = certificates.stream().min(Comparator
            .comparing((X509Certificate each) -> isIssuerOfAnother(each, certificates))
            .thenComparing(each -> each.getBasicConstraints() >= 0));
        while (next.isPresent())
        {
            final X509Certificate last = next.get();
            chain.add(last);
            next = certificates.stream()
                .filter(issuer -> !chain.contains(issuer) && X509.isIssuedBy(last, issuer)).findFirst();
        }

        return chain;
    }

    private static boolean isIssuerOfAnother(final X509Certificate issuer, final List<X509Certificate> certificates)
    {
        return certificates.stream().anyMatch(each -> !each.equals(issuer) && X509.isIssuedBy(each, issuer));
    }
}
