package io.hearsay.internal.crypto.certificate;

import java.net.URI;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The patterns for the identities that may join a cluster. An identity is a URI or DNS name among the subject
 * alternative names of a certificate. In a pattern, {@code *} matches within one label of a DNS name or one segment of
 * a URI, and {@code **} matches any text.
 */
public final class AllowedIdentities
{
    private static final int DNS_NAME = 2;
    private static final int URI = 6;

    /** The at sign is excluded, because it separates the node name from the identity in a member's name. */
    private static final Pattern IDENTITY = Pattern.compile("[!-~&&[^@]]{1,255}");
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
            final String identity = identitiesOf(local).get(0);
            return new AllowedIdentities(identity, Pattern.quote(identity));
        }

        return new AllowedIdentities(
            String.join(",", patterns),
            patterns.stream().map(AllowedIdentities::toRegex).collect(Collectors.joining("|")));
    }

    /** Returns the allowed identities of a certificate, URIs first, and throws if there is none. */
    public List<String> select(final X509Certificate certificate) throws CertificateException
    {
        final List<String> identities = identitiesOf(certificate);
        final List<String> allowed = identities.stream().filter(pattern.asMatchPredicate()).toList();
        if (allowed.isEmpty())
        {
            throw new CertificateException("the certificate is for " + X509.printable(String.join(", ", identities)) +
                ", but only " + text + " may join. Check hearsay.allowedIdentities.");
        }

        return allowed;
    }

    private static List<String> identitiesOf(final X509Certificate certificate) throws CertificateException
    {
        final Collection<List<?>> names =
            Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), Set.of());
        final List<String> identities = Stream.concat(
            ofType(names, URI), ofType(names, DNS_NAME).map(name -> name.toLowerCase(Locale.ROOT)))
            .filter(IDENTITY.asMatchPredicate()).toList();
        if (identities.isEmpty())
        {
            throw new CertificateException(
                "the certificate has no URI or DNS name as a subject alternative name. Issue it with one.");
        }

        return identities;
    }

    private static Stream<String> ofType(final Collection<List<?>> names, final int type)
    {
        return names.stream().filter(name -> name.get(0).equals(type)).map(name -> String.valueOf(name.get(1)));
    }

    private static String toRegex(final String glob)
    {
        final boolean isUri = glob.contains(":");
        final String wildcard = isUri ? "[^/]*" : "[^./:]*";

        return TOKEN.matcher(isUri ? glob : glob.toLowerCase(Locale.ROOT)).results().map(MatchResult::group)
            .map(token -> token.startsWith("**") ? ".*" : token.equals("*") ? wildcard : Pattern.quote(token))
            .collect(Collectors.joining());
    }
}
