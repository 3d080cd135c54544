package io.hearsay.internal.metrics;

import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.stream.Collectors;

import com.sun.net.httpserver.HttpExchange;
import io.prometheus.metrics.exporter.httpserver.HttpExchangeAdapter;

/**
 * Removes Protobuf from the Accept header. The Prometheus client would otherwise select that format although its
 * Protobuf classes are not on the class path.
 */
final class TextExchange extends HttpExchangeAdapter
{
    private static final String ACCEPT = "Accept";
    private static final String PROTOBUF = "application/vnd.google.protobuf";

    private final HttpRequest request = new TextRequest();

    TextExchange(final HttpExchange exchange)
    {
        super(exchange);
    }

    @Override
    public HttpRequest getRequest()
    {
        return request;
    }

    private final class TextRequest extends HttpRequest
    {
        @Override
        public Enumeration<String> getHeaders(final String name)
        {
            final Enumeration<String> values = super.getHeaders(name);
            return ACCEPT.equalsIgnoreCase(name) ?
                Collections.enumeration(Collections.list(values).stream().map(this::withoutProtobuf).toList()) : values;
        }

        private String withoutProtobuf(final String value)
        {
            return Arrays.stream(value.split(","))
                .filter(format -> !format.contains(PROTOBUF)).collect(Collectors.joining(","));
        }
    }
}
