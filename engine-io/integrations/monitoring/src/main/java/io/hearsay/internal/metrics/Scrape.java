package io.hearsay.internal.metrics;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

import io.prometheus.metrics.exporter.common.PrometheusHttpExchange;
import io.prometheus.metrics.exporter.common.PrometheusHttpRequest;
import io.prometheus.metrics.exporter.common.PrometheusHttpResponse;
import io.prometheus.metrics.exporter.common.PrometheusScrapeHandler;

/** Passes one HTTP request to the Prometheus client, and collects its response. */
final class Scrape implements PrometheusHttpExchange, PrometheusHttpRequest, PrometheusHttpResponse
{
    private static final String PROTOBUF = "application/vnd.google.protobuf";

    private final HttpRequest request;
    private final Map<String, String> headers = new HashMap<>();
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private int code;

    private Scrape(final HttpRequest request)
    {
        this.request = request;
    }

    static HttpResponse run(final PrometheusScrapeHandler handler, final HttpRequest request) throws IOException
    {
        final Scrape scrape = new Scrape(request);
        handler.handleRequest(scrape);
        return new HttpResponse(scrape.code, scrape.headers, scrape.body.toByteArray());
    }

    @Override
    public PrometheusHttpRequest getRequest()
    {
        return this;
    }

    @Override
    public PrometheusHttpResponse getResponse()
    {
        return this;
    }

    /** Returns GET even for a HEAD request, whose body the {@link HttpListener} omits. */
    @Override
    public String getMethod()
    {
        return "GET";
    }

    @Override
    public String getRequestPath()
    {
        return request.path();
    }

    @Override
    public String getQueryString()
    {
        return request.query();
    }

    /** Hides Protobuf, which the Prometheus client would select although its classes are not on the class path. */
    @Override
    public Enumeration<String> getHeaders(final String name)
    {
        final String value = request.headers().get(name.toLowerCase(Locale.ROOT));
        return Collections.enumeration(value == null ? List.of() : List.of(
            Arrays.stream(value.split(",")).filter(item -> !item.contains(PROTOBUF)).collect(Collectors.joining(","))));
    }

    @Override
    public void setHeader(final String name, final String value)
    {
        headers.put(name, value);
    }

    @Override
    public OutputStream sendHeadersAndGetBody(final int statusCode, final int contentLength)
    {
        code = statusCode;
        return body;
    }

    @Override
    public void handleException(final IOException ex) throws IOException
    {
        throw ex;
    }

    @Override
    public void handleException(final RuntimeException ex)
    {
        throw ex;
    }

    @Override
    public void close()
    {
    }
}
