package io.hearsay.internal.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The head of an HTTP/1 request (RFC 9112).
 *
 * @param query the undecoded query, or null.
 * @param headers the values by name in lower case. The values of a repeated header are joined with commas.
 */
record HttpRequest(String method, String path, String query, Map<String, String> headers)
{
    private static final Pattern REQUEST_LINE =
        Pattern.compile("([A-Z]++) (/[^ ?]*+)(?:\\?([^ ]*+))? HTTP/1\\.[01]");

    /** Parses the text before the first empty line. Returns null if it is malformed. */
    static HttpRequest parse(final String head)
    {
        final List<String> lines = head.lines().takeWhile(line -> !line.isEmpty()).toList();
        final Matcher requestLine = REQUEST_LINE.matcher(lines.isEmpty() ? "" : lines.get(0));
        if (!requestLine.matches())
        {
            return null;
        }

        final Map<String, String> headers = new HashMap<>();
        for (final String line : lines.subList(1, lines.size()))
        {
            final int colon = line.indexOf(':');
            if (colon <= 0)
            {
                return null;
            }
            headers.merge(
                line.substring(0, colon).strip().toLowerCase(Locale.ROOT), line.substring(colon + 1).strip(),
                (first, second) -> first + "," + second);
        }
        return new HttpRequest(requestLine.group(1), requestLine.group(2), requestLine.group(3), headers);
    }
}
