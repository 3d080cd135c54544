package io.hearsay.internal.metrics;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.launch.OwnerView;
import io.hearsay.internal.status.EngineHeadline;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.ErrorEntry;
import io.hearsay.internal.status.HealthLine;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import org.agrona.concurrent.EpochClock;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Serves the HTML status page at <code>/</code> and a text summary at <code>/status</code>. The summary contains one
 * line about cluster health, the node's identity and one line per error. The probes <code>/live</code> and
 * <code>/ready</code> return the same summary with HTTP status 200 or 503. The path <code>/inventory</code> serves the
 * {@link Inventory}.
 */
public final class StatusPage
{
    private final Path directory;
    private final EpochClock clock;
    private final OwnerView owner;

    public StatusPage(final Path directory, final EpochClock clock)
    {
        this(directory, clock, OwnerView.NONE);
    }

    public StatusPage(final Path directory, final EpochClock clock, final OwnerView owner)
    {
        this.directory = directory;
        this.clock = clock;
        this.owner = owner;
    }

    HttpResponse respond(final String path) throws IOException
    {
        return switch (path)
        {
            case "/" -> HttpResponse.of(HttpURLConnection.HTTP_OK, "text/html", html());
            case "/status" -> respond(status(), status -> true);
            case "/inventory" -> HttpResponse.text(HttpURLConnection.HTTP_OK, inventory());
            case "/live" -> respond(status(), Status::isLive);
            case "/ready" -> respond(status(), Status::isReady);
            default -> HttpResponse.text(HttpURLConnection.HTTP_NOT_FOUND, "Not found. Try / or /metrics.\n");
        };
    }

    /**
     * The status summary and the results of the health probes.
     *
     * @param isLive whether the engine is running.
     * @param isReady whether the engine is live and the node that owns it is running.
     */
    public record Status(String text, boolean isLive, boolean isReady)
    {
    }

    private static HttpResponse respond(final Status status, final Predicate<Status> isPassed)
    {
        final int code = isPassed.test(status) ? HttpURLConnection.HTTP_OK : HttpURLConnection.HTTP_UNAVAILABLE;
        return HttpResponse.text(code, status.text());
    }

    /** Returns the HTML page, which polls the relative paths "status", "metrics" and "inventory". */
    public static String html() throws IOException
    {
        try (InputStream page = StatusPage.class.getResourceAsStream("page.html"))
        {
            return new String(page.readAllBytes(), UTF_8);
        }
    }

    /**
     * Returns the engine's metrics in the Prometheus text format. Throws an exception if the engine's files are not in
     * the monitored directory.
     */
    public String metrics() throws IOException
    {
        try (EngineStatus status = EngineStatus.open(directory))
        {
            final ByteArrayOutputStream text = new ByteArrayOutputStream();
            final PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
            writer.write(text, EngineMetrics.of(status, clock.time()));
            writer.write(text, OwnerMetrics.of(owner));
            return text.toString(UTF_8);
        }
    }

    /** Returns the {@link Inventory}, or an empty string if the directory contains no engine. */
    public String inventory()
    {
        try (EngineStatus status = EngineStatus.open(directory))
        {
            return Inventory.of(status, clock.time()) + Inventory.ofTables(directory, status);
        }
        catch (final IOException ignore)
        {
            return "";
        }
    }

    public Status status()
    {
        final long nowMs = clock.time();
        final List<String> lines = new ArrayList<>();
        boolean isLive = false;
        boolean isReady = false;
        try (EngineStatus status = EngineStatus.open(directory))
        {
            final EngineHeadline headline = EngineHeadline.of(status, nowMs);
            isLive = headline.isRunning();
            if (isLive)
            {
                lines.add(HealthLine.of(status, nowMs));
                isReady = HealthLine.state(status) == NodeState.RUNNING;
            }
            headline.text().lines().forEach(lines::add);
            if (!isLive)
            {
                // The conditions may explain why the engine has stalled or died.
                status.conditions().forEach(row -> lines.set(0, lines.get(0) + "; " + row));
            }
            status.errors().stream().map(ErrorEntry::summary).forEach(lines::add);
        }
        catch (final IOException ignore)
        {
            lines.add("No engine is running in " + directory);
        }
        // The lines contain the names of remote members, and may be printed to a terminal.
        lines.replaceAll(line -> line.replaceAll("[\\p{Cc}\\p{Cf}]", "?"));
        return new Status(String.join("\n", lines) + "\n", isLive, isReady);
    }
}
