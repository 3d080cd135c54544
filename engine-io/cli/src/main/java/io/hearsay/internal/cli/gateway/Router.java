package io.hearsay.internal.cli.gateway;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import org.jspecify.annotations.NullMarked;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Finds the route of a request, and decodes its parameters. A path is split before it is decoded, and is never
 * normalized, because its segments are names. Thread-safe.
 */
@NullMarked
final class Router
{
    /**
     * These parameters end their paths, and may contain slashes. Clients cannot send every name in a path, because they
     * remove the segments "." and "..", so the query can replace an empty parameter.
     */
    static final Set<String> OPEN_ENDED = Set.of("{key}", "{file}");

    /** An open-ended parameter is the fifth segment, counting the empty segment before the first slash. */
    private static final int MAX_SEGMENTS = 5;

    private final List<Route> routes;

    Router(final List<Route> routes)
    {
        this.routes = List.copyOf(routes);
    }

    /** Returns the request, or throws a {@link Problem}. */
    Request resolve(final HttpRequest head)
    {
        final QueryStringDecoder uri = new QueryStringDecoder(head.uri(), ISO_8859_1, true, Integer.MAX_VALUE, true);
        final String[] segments = uri.rawPath().split("/", MAX_SEGMENTS);
        for (final Route route : routes)
        {
            if (route.method().equals(head.method()) && matches(route, segments))
            {
                return parse(route, segments, uri, head);
            }
        }

        final String allowed = routes.stream()
            .filter(route -> matches(route, segments)).map(route -> route.method().name())
            .collect(Collectors.joining(", "));
        if (allowed.isEmpty())
        {
            throw new Problem(Problem.Type.NOT_FOUND, "The path is unknown. /v1/openapi.json lists the paths. " +
                "Write a slash in the name of a table, topic, endpoint, role or counter as %2F.");
        }
        throw new Problem(Problem.Type.METHOD_NOT_ALLOWED, "This path supports " + allowed + ".")
            .withHeader("allow", allowed);
    }

    private static boolean matches(final Route route, final String[] segments)
    {
        if (segments.length != route.segments().size())
        {
            return false;
        }
        for (int i = segments.length - 1; i >= 0; i--)
        {
            final String pattern = route.segments().get(i);
            if (!pattern.startsWith("{") && !pattern.equals(segments[i]))
            {
                return false;
            }
        }
        return true;
    }

    private static Request parse(
        final Route route, final String[] segments, final QueryStringDecoder uri, final HttpRequest head)
    {
        final Map<String, List<String>> query = new HashMap<>();
        uri.parameters().forEach((name, values) -> query.put(name, values.stream().map(Router::asUtf8).toList()));

        final List<String> names = new ArrayList<>(2);
        for (int i = 0; i < segments.length; i++)
        {
            final String pattern = route.segments().get(i);
            if (pattern.startsWith("{"))
            {
                names.add(segments[i].isEmpty() ? fromQuery(pattern, query) : decodeSegment(segments[i]));
            }
        }

        for (final String name : query.keySet())
        {
            if (!route.query().contains(name))
            {
                throw Problem.invalid("The query parameter \"" + name + "\" is unknown. This operation accepts " +
                    (route.query().isEmpty() ? "none" : String.join(", ", route.query())) + ".");
            }
        }
        return new Request(route, head.headers(), names, query);
    }

    private static String fromQuery(final String pattern, final Map<String, List<String>> query)
    {
        final String name = pattern.substring(1, pattern.length() - 1);
        final List<String> values = OPEN_ENDED.contains(pattern) ? query.remove(name) : null;
        if (values == null || values.size() != 1)
        {
            throw Problem.invalid("The " + name + " is missing from the path.");
        }
        return values.getFirst();
    }

    private static String decodeSegment(final String segment)
    {
        // A plus sign stands for a space only in the query.
        return asUtf8(QueryStringDecoder.decodeComponent(segment.replace("+", "%2B"), ISO_8859_1));
    }

    /** Decodes a string that has one character for each byte. A lenient decoder would merge different names. */
    private static String asUtf8(final String bytes)
    {
        if (isAscii(bytes))
        {
            return bytes;
        }

        try
        {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.getBytes(ISO_8859_1))).toString();
        }
        catch (final CharacterCodingException ignore)
        {
            throw Problem.invalid("The URL contains bytes that are not UTF-8. Percent-encode each name from UTF-8.");
        }
    }

    private static boolean isAscii(final String text)
    {
        for (int i = 0; i < text.length(); i++)
        {
            if (text.charAt(i) > 0x7F)
            {
                return false;
            }
        }
        return true;
    }
}
