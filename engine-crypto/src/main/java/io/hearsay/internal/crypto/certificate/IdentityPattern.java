package io.hearsay.internal.crypto.certificate;

import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A pattern for identities, which are the URIs and DNS names of certificates. Immutable.
 * <p>
 * A pattern with a scheme matches only URIs, and a pattern without a scheme matches only DNS names. In a DNS name or
 * the host of a URI, {@code *} matches within one label, and {@code **} matches across labels. In a path, {@code *}
 * matches within one segment, and {@code **} matches across segments. No wildcard extends from the host into the port
 * or the path. The pattern {@code **} matches every identity, and {@code scheme://**} every URI with that prefix.
 */
public final class IdentityPattern
{
    private static final Pattern TOKEN = Pattern.compile("\\*\\*+|\\*|[^*]+");

    /** Splits a URI into its scheme, its optional authority and its path (RFC 3986, section 3). */
    private static final Pattern URI = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*:)(?://([^/]*))?(.*)");

    /** The characters at which a parser may end a host name, and the percent sign, which can encode them. */
    private static final String HOST_DELIMITERS = "/:\\\\%";

    private final String glob;
    private final Pattern regex;

    private IdentityPattern(final String glob, final String regex)
    {
        this.glob = glob;
        this.regex = Pattern.compile(regex);
    }

    /**
     * Parses a pattern.
     *
     * @param glob the pattern, such as <code>spiffe://example.org/ns/prod/**</code>.
     * @return the parsed pattern.
     * @throws IllegalArgumentException if the pattern violates a rule for identities, or has an invalid scheme.
     */
    public static IdentityPattern of(final String glob)
    {
        final AlternativeName name = asName(glob);
        if (name.problem() != null)
        {
            throw invalid(glob, name.problem());
        }
        if (!name.isUri())
        {
            return new IdentityPattern(glob, glob.equals("**") ? ".*" : hostRegex(glob.toLowerCase(Locale.ROOT)));
        }

        final Matcher uri = URI.matcher(glob);
        if (!uri.matches())
        {
            throw invalid(glob, "must start with a scheme without wildcards, such as \"spiffe:\"");
        }
        final String authority = uri.group(2);
        final String path = uri.group(3);
        final String scheme = asWrittenOrLowerCase(uri.group(1), Pattern::quote);
        if ("**".equals(authority) && path.isEmpty())
        {
            return new IdentityPattern(glob, scheme + "//.*");
        }
        final String host =
            authority == null ? "(?!//)" : "//" + asWrittenOrLowerCase(authority, IdentityPattern::hostRegex);
        return new IdentityPattern(glob, scheme + host + toRegex(path, "[^/]*", ".*"));
    }

    /**
     * Tests an identity.
     *
     * @param identity a URI, or a DNS name in lower case.
     * @return true if the identity matches. Text that is not a valid identity, such as an empty string, never matches.
     */
    public boolean matches(final String identity)
    {
        return asName(identity).problem() == null && regex.matcher(identity).matches();
    }

    /**
     * Checks for wildcards.
     *
     * @return true if this pattern has no wildcard, and therefore matches exactly one identity.
     */
    public boolean isLiteral()
    {
        return !glob.contains("*");
    }

    @Override
    public String toString()
    {
        return glob;
    }

    /** Determines the type of a name by the colon, which every URI contains and no DNS identity does. */
    private static AlternativeName asName(final String text)
    {
        return new AlternativeName(text, text.contains(":"));
    }

    /** The normal form of a scheme and a host is lower case (RFC 3986, section 6.2.2.1). */
    private static String asWrittenOrLowerCase(final String text, final UnaryOperator<String> toRegex)
    {
        final String lowerCase = text.toLowerCase(Locale.ROOT);
        if (lowerCase.equals(text))
        {
            return toRegex.apply(text);
        }

        return "(?:" + toRegex.apply(text) + "|" + toRegex.apply(lowerCase) + ")";
    }

    private static String hostRegex(final String glob)
    {
        return toRegex(glob, "[^." + HOST_DELIMITERS + "]*", "[^" + HOST_DELIMITERS + "]*");
    }

    private static String toRegex(final String glob, final String oneStar, final String twoStars)
    {
        return TOKEN.matcher(glob).results().map(MatchResult::group)
            .map(token ->
            {
                if (token.startsWith("**"))
                {
                    return twoStars;
                }
                return token.equals("*") ? oneStar : Pattern.quote(token);
            })
            .collect(Collectors.joining());
    }

    private static IllegalArgumentException invalid(final String glob, final String problem)
    {
        return new IllegalArgumentException("The identity pattern \"" + X509.printable(glob) + "\" " + problem + ".");
    }
}
