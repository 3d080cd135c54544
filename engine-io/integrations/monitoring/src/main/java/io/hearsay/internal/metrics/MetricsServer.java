package io.hearsay.internal.metrics;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.regex.Pattern;

import io.hearsay.internal.launch.OwnerView;
import io.hearsay.internal.net.LocalAddress;
import io.prometheus.metrics.config.PrometheusProperties;
import io.prometheus.metrics.exporter.common.PrometheusScrapeHandler;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;

/** Serves the metrics, health probes and status page of one engine over HTTP. */
public final class MetricsServer implements AutoCloseable
{
    public static final String PATH = "/metrics";

    private static final Pattern LOCAL_HOST = Pattern.compile("(?i)localhost|[0-9.]+|\\[[0-9a-f:.]+]");

    private final HttpListener listener;

    private MetricsServer(final HttpListener listener)
    {
        this.listener = listener;
    }

    public static MetricsServer start(
        final InetSocketAddress bind, final Path directory, final EpochClock clock, final ErrorHandler errorHandler)
    {
        return start(bind, directory, clock, errorHandler, OwnerView.NONE);
    }

    static MetricsServer start(
        final InetSocketAddress bind,
        final Path directory,
        final EpochClock clock,
        final ErrorHandler errorHandler,
        final OwnerView owner)
    {
        final PrometheusRegistry registry = new PrometheusRegistry();
        registry.register(new EngineCollector(directory, clock, errorHandler));
        registry.register((MultiCollector)() -> OwnerMetrics.of(owner));
        final PrometheusScrapeHandler scrapes = new PrometheusScrapeHandler(properties(), registry);
        final StatusPage page = new StatusPage(directory, clock, owner);
        final HttpListener.Handler handler = request ->
        {
            if (!isHostAllowed(bind, request))
            {
                return HttpResponse.text(HttpURLConnection.HTTP_FORBIDDEN, "Use the host name localhost.\n");
            }
            return request.path().startsWith(PATH) ? Scrape.run(scrapes, request) : page.respond(request.path());
        };

        try
        {
            return new MetricsServer(HttpListener.start(bind, handler, errorHandler));
        }
        catch (final IOException ex)
        {
            throw LocalAddress.bindFailure(bind, ex);
        }
    }

    /** Ignores the Prometheus settings in the environment, which are intended for other exporters in the process. */
    private static PrometheusProperties properties()
    {
        try
        {
            return PrometheusProperties.builder().build();
        }
        catch (final NoSuchMethodError ignore) // Spring Boot 3.5 selects a version that has no builder.
        {
            return PrometheusProperties.get();
        }
    }

    /** On a loopback address, rejects the host names with which a web page could reach the server by DNS rebinding. */
    private static boolean isHostAllowed(final InetSocketAddress bind, final HttpRequest request)
    {
        final String host = request.headers().getOrDefault("host", "localhost").replaceFirst(":[0-9]*$", "");
        return !bind.getAddress().isLoopbackAddress() || LOCAL_HOST.matcher(host).matches() ||
            host.equalsIgnoreCase(bind.getHostString());
    }

    public int port()
    {
        return listener.port();
    }

    /** Stops listening and closes all connections. This method is idempotent. */
    @Override
    public void close()
    {
        listener.close();
    }
}
