package io.hearsay.internal.crypto.certificate;

import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A URI, or a DNS name in lower case, among the subject alternative names of a certificate. */
record AlternativeName(String text, boolean isUri)
{
    private static final String EXTENSION = "2.5.29.17";
    private static final int DNS_NAME = 2;
    private static final int URI = 6;
    private static final int MAX_LENGTH = 255;
    private static final String MALFORMED_ERROR = "the certificate's subject alternative names are malformed. " +
        "Issue it with valid DNS names or absolute URIs (RFC 3986).";
    private static final Pattern VISIBLE_ASCII = Pattern.compile("[!-~]*");

    /** Normalizing a dot segment (RFC 3986, section 5.2.4) could move a URI out of the path that a pattern allows. */
    private static final Pattern DOT_SEGMENT =
        Pattern.compile("(^[^:]*:|/|%2f|%5c)(\\.|%2e){1,2}($|[/?#;]|%2f|%5c)", Pattern.CASE_INSENSITIVE);

    /** Returns the names of a certificate, URIs first. */
    static List<AlternativeName> of(final X509Certificate certificate) throws CertificateException
    {
        final Collection<List<?>> names;
        try
        {
            names = certificate.getSubjectAlternativeNames();
        }
        catch (final CertificateParsingException ex)
        {
            throw new CertificateException(MALFORMED_ERROR, ex);
        }

        return names == null ? List.of() : Stream.concat(
            ofType(names, URI).map(name -> new AlternativeName(name, true)),
            ofType(names, DNS_NAME).map(name -> new AlternativeName(name.toLowerCase(Locale.ROOT), false))).toList();
    }

    /** Returns a phrase that states the rule for identities that this name violates, or null if the name is usable. */
    String problem()
    {
        if (text.isEmpty() || text.length() > MAX_LENGTH)
        {
            return "has " + text.length() + " characters, but an identity must have 1 to " + MAX_LENGTH;
        }
        if (!VISIBLE_ASCII.matcher(text).matches())
        {
            return "contains a space or a character other than printable ASCII, which an identity must not contain";
        }
        if (text.contains("@"))
        {
            return "contains \"@\", which is reserved for separating a node name from an identity";
        }
        if (!isUri && (text.contains(":") || text.contains("/")))
        {
            return "is a DNS name that contains \":\" or \"/\", which only a URI may contain";
        }
        if (isUri && DOT_SEGMENT.matcher(text).find())
        {
            return "has a \".\" or \"..\" path segment, which an identity must not have, even if percent-encoded";
        }

        return text.contains("?") || text.contains("#") ?
            "contains \"?\" or \"#\", but an identity must not have a query or a fragment" : null;
    }

    private static Stream<String> ofType(final Collection<List<?>> names, final int type)
    {
        return names.stream().filter(name -> name.get(0).equals(type)).map(name -> String.valueOf(name.get(1)));
    }
}
