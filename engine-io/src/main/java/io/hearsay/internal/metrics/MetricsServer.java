package io.hearsay.internal.metrics;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.hearsay.internal.net.LocalAddress;
import io.prometheus.metrics.config.PrometheusProperties;
import io.prometheus.metrics.exporter.common.PrometheusScrapeHandler;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Serves the metrics, health probes and status page of one engine over HTTP. If more than {@value #MAX_REQUESTS}
 * requests are in progress, the oldest request is aborted.
 */
public final class MetricsServer implements AutoCloseable
{
    public static final String PATH = "/metrics";

    private static final int BACKLOG = 16;
    private static final int MAX_REQUESTS = 64;
    private static final long CLOSE_TIMEOUT_S = 5;
    private static final Pattern LOCAL_HOST = Pattern.compile("(?i)localhost|[0-9.]+|\\[[0-9a-f:.]+]");

    private final ExecutorService executor;
    private final HttpServer server;

    private MetricsServer(final ExecutorService executor, final HttpServer server)
    {
        this.executor = executor;
        this.server = server;
    }

    public static MetricsServer start(
        final InetSocketAddress bind, final Path directory, final EpochClock clock, final ErrorHandler errorHandler)
    {
        final HttpServer server = listen(bind);
        final PrometheusRegistry registry = new PrometheusRegistry();
        registry.register(new EngineCollector(directory, clock, errorHandler));
        // Ignore Prometheus settings from the environment, which are intended for other exporters in the process.
        final PrometheusScrapeHandler scrapes =
            new PrometheusScrapeHandler(PrometheusProperties.builder().build(), registry);
        final ExecutorService executor = Executors.newCachedThreadPool(MetricsServer::newThread);
        final Deque<Thread> activeThreads = new ArrayDeque<>();
        server.createContext(PATH, checkHost(bind, exchange -> scrapes.handleRequest(new TextExchange(exchange))));
        server.createContext("/", checkHost(bind, new StatusPage(directory, clock)));
        server.setExecutor(task -> execute(executor, () -> handle(task, activeThreads), errorHandler));
        server.start();
        return new MetricsServer(executor, server);
    }

    /**
     * Submits a task and reports any {@link Error}, such as a failure to create a thread. An uncaught error would
     * terminate the HTTP server's dispatcher thread.
     */
    static void execute(final Executor executor, final Runnable task, final ErrorHandler errorHandler)
    {
        try
        {
            executor.execute(task);
        }
        catch (final Error ex)
        {
            errorHandler.onError(new IllegalStateException("Cannot start a thread for a metrics request: " + ex, ex));
        }
    }

    /** On a loopback address, rejects the host names with which a web page could reach the server by DNS rebinding. */
    private static HttpHandler checkHost(final InetSocketAddress bind, final HttpHandler handler)
    {
        return !bind.getAddress().isLoopbackAddress() ? handler : exchange ->
        {
            final String header = exchange.getRequestHeaders().getFirst("Host");
            final String host = header == null ? "localhost" : header.replaceFirst(":[0-9]*$", "");
            if (LOCAL_HOST.matcher(host).matches() || host.equalsIgnoreCase(bind.getHostString()))
            {
                handler.handle(exchange);
            }
            else
            {
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_FORBIDDEN, -1);
                exchange.close();
            }
        };
    }

    private static void handle(final Runnable task, final Deque<Thread> activeThreads)
    {
        synchronized (activeThreads)
        {
            if (activeThreads.size() == MAX_REQUESTS)
            {
                // Abort the oldest HTTP request. Interrupting its thread closes its connection.
                activeThreads.removeFirst().interrupt();
            }
            activeThreads.addLast(Thread.currentThread());
        }
        try
        {
            task.run();
        }
        finally
        {
            synchronized (activeThreads)
            {
                activeThreads.remove(Thread.currentThread());
            }
        }
    }

    private static HttpServer listen(final InetSocketAddress bind)
    {
        try
        {
            return HttpServer.create(bind, BACKLOG);
        }
        catch (final IOException ex)
        {
            throw LocalAddress.bindFailure(bind, ex);
        }
    }

    private static Thread newThread(final Runnable task)
    {
        final Thread thread = new Thread(task, "hearsay-metrics");
        thread.setDaemon(true);
        return thread;
    }

    public int port()
    {
        return server.getAddress().getPort();
    }

    /** Stops listening and waits briefly for requests in progress. This method is idempotent. */
    @Override
    public void close()
    {
        server.stop(0);
        executor.shutdown();
        try
        {
            executor.awaitTermination(CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }
}
