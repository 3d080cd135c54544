package io.hearsay.internal.cli.gateway;

import java.util.List;
import java.util.function.BiConsumer;

import io.netty.handler.codec.http.HttpMethod;
import org.jspecify.annotations.NullMarked;

/**
 * One operation of the OpenAPI document.
 *
 * @param segments the segments of the path. A segment in braces is a parameter.
 * @param query the names of the query parameters.
 * @param maxBodyLength the limit of the request's body in bytes.
 * @param isBodyStreamed true if the handler is called before the body has arrived, and reads it as a stream.
 */
@NullMarked
record Route(
    HttpMethod method,
    List<String> segments,
    List<String> query,
    long maxBodyLength,
    boolean isBodyStreamed,
    BiConsumer<Request, Exchange> handler)
{
    static Route of(
        final HttpMethod method, final String path, final BiConsumer<Request, Exchange> handler, final String... query)
    {
        return new Route(method, List.of(path.split("/")), List.of(query), 0, false, handler);
    }

    Route withBody(final int maxLength)
    {
        return new Route(method, segments, query, maxLength, false, handler);
    }

    Route withStreamedBody(final long maxLength)
    {
        return new Route(method, segments, query, maxLength, true, handler);
    }

    String path()
    {
        return String.join("/", segments);
    }

    /** Returns true if the read-only token may use this route. */
    boolean isReadOnly()
    {
        return method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD);
    }
}
