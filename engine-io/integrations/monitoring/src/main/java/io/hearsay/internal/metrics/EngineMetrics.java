package io.hearsay.internal.metrics;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.status.EngineState;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.Limit;
import io.hearsay.internal.status.StatusRow;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Unit;

import static io.hearsay.internal.metrics.MetricName.PREFIX;

/**
 * Converts the status of an engine to Prometheus metric snapshots.
 */
final class EngineMetrics
{
    private static final double MS_PER_S = 1e3;
    private static final HexFormat HEX = HexFormat.of();

    private static final MetricMetadata UP =
        new MetricMetadata(PREFIX + "up", "1 if the engine is running, otherwise 0.");
    private static final MetricMetadata INFO =
        new MetricMetadata("hearsay", "Current node ID and bind address.");
    private static final MetricMetadata START = new MetricMetadata(
        PREFIX + "start_timestamp_seconds", "Unix time at which the engine started.", Unit.SECONDS);

    private static final MetricMetadata LIMITED = new MetricMetadata(
        PREFIX + "publish_limited", "1 for the member, topic and cause that have limited publishing for seconds.");
    private static final List<CounterFamily> COUNTERS =
        Arrays.stream(CounterDescriptor.values()).map(CounterFamily::new).toList();
    private static final List<LatencyFamily> LATENCIES =
        Arrays.stream(LatencyDescriptor.values()).map(LatencyFamily::new).toList();

    private EngineMetrics()
    {
    }

    /**
     * Returns the metrics to export when no engine is found. The only metric is <code>hearsay_up</code>, with the value
     * 0.
     */
    static MetricSnapshots none()
    {
        return new MetricSnapshots(gauge(UP, 0));
    }

    static MetricSnapshots of(final EngineStatus status, final long nowMs)
    {
        final MetricSnapshots.Builder snapshots = MetricSnapshots.builder()
            .metricSnapshot(gauge(UP, status.state(nowMs) == EngineState.RUNNING ? 1 : 0))
            .metricSnapshot(gauge(START, status.info().startMs() / MS_PER_S))
            .metricSnapshot(new InfoSnapshot(INFO, List.of(new InfoDataPointSnapshot(
                Labels.of("address", status.address(), "node", HEX.toHexDigits(status.info().nodeId()))))));
        final Limit limit = Limit.of(status);
        snapshots.metricSnapshot(new GaugeSnapshot(LIMITED, limit == null ? List.of() : List.of(
            new GaugeDataPointSnapshot(1, Labels.of(
                "cause", limit.cause().label(), "member", limit.member(), "topic", limit.topic()), null))));
        for (final CounterScope scope : CounterScope.values())
        {
            // The members of a dead engine would otherwise count as alive in the alerts of the whole cluster.
            if (scope != CounterScope.MEMBER || status.state(nowMs) == EngineState.RUNNING)
            {
                addCounters(snapshots, status, scope);
            }
        }
        for (final LatencyFamily family : LATENCIES)
        {
            family.snapshots(status.latency(family.descriptor)).forEach(snapshots::metricSnapshot);
        }

        return snapshots.build();
    }

    private static void addCounters(
        final MetricSnapshots.Builder snapshots, final EngineStatus status, final CounterScope scope)
    {
        final Map<Labels, StatusRow> rows = scope == CounterScope.ENGINE ? Map.of() : rows(status, scope);
        for (final CounterFamily family : COUNTERS)
        {
            final CounterDescriptor descriptor = family.descriptor;
            if (descriptor.scope() == scope)
            {
                final Map<Labels, Long> values = new LinkedHashMap<>();
                if (scope == CounterScope.ENGINE)
                {
                    values.put(Labels.EMPTY, status.get(descriptor));
                }
                rows.forEach((labels, row) -> values.put(labels, row.get(descriptor)));
                snapshots.metricSnapshot(family.snapshot(values));
            }
        }
    }

    private static Map<Labels, StatusRow> rows(final EngineStatus status, final CounterScope scope)
    {
        // Keep one row of counters per label set. A row can be read twice if the engine moves it concurrently, and
        // duplicate labels would fail the Prometheus scrape.
        final Map<Labels, StatusRow> rows = new LinkedHashMap<>();
        status.rows(scope).forEach(row -> rows.put(labels(scope, row), row));
        return rows;
    }

    private static Labels labels(final CounterScope scope, final StatusRow row)
    {
        return switch (scope)
        {
            case PEER -> Labels.of("id", HEX.toHexDigits(row.key()), "peer", row.label());
            case ORIGIN -> Labels.of("origin", HEX.toHexDigits(row.key()));
            case MEMBER -> Labels.of("id", HEX.toHexDigits(row.key()), "member", row.label());
            case CLIENT -> Labels.of("client", Long.toUnsignedString(row.key()), "process", row.label());
            case ENGINE -> Labels.EMPTY;
        };
    }

    private static MetricSnapshot gauge(final MetricMetadata metadata, final double value)
    {
        return new GaugeSnapshot(metadata, List.of(new GaugeDataPointSnapshot(value, Labels.EMPTY, null)));
    }
}
