package io.hearsay.internal.crypto.certificate;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The {@linkplain IdentityPattern patterns} for the identities that may join a cluster. An identity is a URI or DNS
 * name among the subject alternative names of a certificate.
 */
public final class AllowedIdentities
{
    private final String text;
    private final Predicate<String> isAllowed;
    private final boolean isSingle;

    private AllowedIdentities(final String text, final Predicate<String> isAllowed, final boolean isSingle)
    {
        this.isSingle = isSingle;
        this.text = text;
        this.isAllowed = isAllowed;
    }

    /**
     * Parses patterns. Without patterns, only the first identity of the given certificate is allowed.
     *
     * @throws IllegalArgumentException if a pattern is invalid.
     * @throws CertificateException if there is no pattern and the certificate has no identity.
     */
    public static AllowedIdentities of(final List<String> globs, final X509Certificate local)
        throws CertificateException
    {
        if (globs.isEmpty())
        {
            final String identity = identitiesOf(AlternativeName.of(local)).get(0);
            return new AllowedIdentities(identity, identity::equals, true);
        }

        final List<IdentityPattern> patterns = globs.stream().map(IdentityPattern::of).toList();
        return new AllowedIdentities(
            String.join(",", globs), identity -> patterns.stream().anyMatch(pattern -> pattern.matches(identity)),
            patterns.stream().allMatch(IdentityPattern::isLiteral) && globs.stream().distinct().count() == 1);
    }

    /** Returns true if only one identity is allowed. */
    public boolean isSingle()
    {
        return isSingle;
    }

    /** Returns the allowed identities of a certificate, URIs first, and throws if there is none. */
    public List<String> select(final X509Certificate certificate) throws CertificateException
    {
        final List<AlternativeName> names = AlternativeName.of(certificate);
        final List<String> identities = identitiesOf(names);
        final List<String> allowed = identities.stream().filter(isAllowed).toList();
        if (allowed.isEmpty())
        {
            throw new CertificateException("the certificate is for " + X509.printable(String.join(", ", identities)) +
                ", but only " + text + " may join. Check hearsay.allowedIdentities." +
                firstProblem(names).map(problem -> " The subject alternative name " + problem + ".").orElse(""));
        }

        return allowed;
    }

    public boolean contains(final String identity)
    {
        return isAllowed.test(identity);
    }

    private static List<String> identitiesOf(final List<AlternativeName> names) throws CertificateException
    {
        final List<String> identities =
            names.stream().filter(name -> name.problem() == null).map(AlternativeName::text).toList();
        if (identities.isEmpty())
        {
            throw new CertificateException(firstProblem(names)
                .map(problem -> "the subject alternative name " + problem + ". Issue a certificate with another name.")
                .orElse("the certificate has no URI or DNS name as a subject alternative name. Issue it with one."));
        }

        return identities;
    }

    private static Optional<String> firstProblem(final List<AlternativeName> names)
    {
        return names.stream().filter(name -> name.problem() != null).findFirst()
            .map(name -> '"' + X509.printable(name.text()) + "\" " + name.problem());
    }
}
