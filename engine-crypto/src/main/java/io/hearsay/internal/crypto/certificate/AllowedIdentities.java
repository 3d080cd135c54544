package io.hearsay.internal.crypto.certificate;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The patterns for the identities that may join a cluster. An identity is a URI or DNS name among the subject
 * alternative names of a certificate. In a pattern, {@code *} matches within one label of a DNS name or one segment of
 * a URI, and {@code **} matches any text. A pattern with a scheme matches only URIs, and a pattern without a scheme
 * matches only DNS names. The exception is the pattern {@code **}, which matches every identity.
 */
public final class AllowedIdentities
{
    private static final Pattern TOKEN = Pattern.compile("\\*\\*+|\\*|[^*]+");

    private final String text;
    private final Pattern pattern;

    private AllowedIdentities(final String text, final String regex)
    {
        this.text = text;
        pattern = Pattern.compile(regex);
    }

    /** Parses patterns. Without patterns, only the first identity of the given certificate is allowed. */
    public static AllowedIdentities of(final List<String> patterns, final X509Certificate local)
        throws CertificateException
    {
        if (patterns.isEmpty())
        {
            final String identity = identitiesOf(AlternativeName.of(local)).get(0);
            return new AllowedIdentities(identity, Pattern.quote(identity));
        }

        return new AllowedIdentities(
            String.join(",", patterns),
            patterns.stream().map(AllowedIdentities::toRegex).collect(Collectors.joining("|")));
    }

    /** Returns the allowed identities of a certificate, URIs first, and throws if there is none. */
    public List<String> select(final X509Certificate certificate) throws CertificateException
    {
        final List<AlternativeName> names = AlternativeName.of(certificate);
        final List<String> identities = identitiesOf(names);
        final List<String> allowed = identities.stream().filter(pattern.asMatchPredicate()).toList();
        if (allowed.isEmpty())
        {
            throw new CertificateException("the certificate is for " + X509.printable(String.join(", ", identities)) +
                ", but only " + text + " may join. Check hearsay.allowedIdentities." +
                firstProblem(names).map(problem -> " The subject alternative name " + problem + ".").orElse(""));
        }

        return allowed;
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

    /** Converts a pattern. Every URI contains a colon and no DNS identity does, so a colon selects the type of name. */
    private static String toRegex(final String glob)
    {
        final boolean isUri = glob.contains(":");
        final String wildcard = isUri ? "[^/]*" : "[^./:]*";
        final String anyText = isUri || glob.equals("**") ? ".*" : "[^:]*";

        return TOKEN.matcher(isUri ? glob : glob.toLowerCase(Locale.ROOT)).results().map(MatchResult::group)
            .map(token -> token.startsWith("**") ? anyText : token.equals("*") ? wildcard : Pattern.quote(token))
            .collect(Collectors.joining());
    }
}
