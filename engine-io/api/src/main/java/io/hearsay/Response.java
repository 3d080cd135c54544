package io.hearsay;

import java.util.Map;
import java.util.Objects;

import io.hearsay.internal.host.Arguments;

/**
 * The response of an {@link Endpoint} together with headers. Either side may instead use the codec of the value alone.
 * <pre>{@code
 * Endpoint<String, Response<String>> quotes = node.endpoint("quotes", Codec.text(), Response.codec(Codec.text()));
 * quotes.serveSync(request -> new Response<>("1.08", Map.of("source", "cache")));
 * }</pre>
 *
 * @param <T>     the type of the value.
 * @param value   the value.
 * @param headers the headers, whose limit is that of {@link Message#headers()}.
 */
public record Response<T>(T value, Map<String, String> headers)
{
    /**
     * Creates a response with an immutable copy of the headers.
     *
     * @param value   the value.
     * @param headers the headers, which may be empty.
     */
    public Response
    {
        Objects.requireNonNull(value, "value");
        Arguments.requireElements(headers, "headers");
        headers = Map.copyOf(headers);
    }

    /**
     * Returns the response codec of an endpoint that sends or reads headers.
     *
     * @param <T>    the type of the values.
     * @param values the codec of the values.
     * @return a codec that converts the value. The endpoint transfers the headers.
     */
    public static <T> Codec<Response<T>> codec(final Codec<T> values)
    {
        Objects.requireNonNull(values, "values");
        return Codec.of(
            response -> values.encode(response.value), bytes -> new Response<>(values.decode(bytes), Map.of()));
    }
}
