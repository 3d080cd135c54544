package io.hearsay.internal.metrics;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.hearsay.DurableSubscriptionStatus;
import io.hearsay.internal.launch.OwnerView;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Unit;

/** Converts the status of durable subscriptions and caches to Prometheus metric snapshots. */
public final class OwnerMetrics
{
    public static final String LAG_HELP =
        "Age of the message that a durable subscription is processing, or the time for which it has had no listener.";
    public static final String RETRIES_HELP = "Calls of a durable listener that have repeated a failed call.";

    private static final double MS_PER_S = 1e3;
    private static final MetricMetadata LAG =
        new MetricMetadata("hearsay_subscription_lag_seconds", LAG_HELP, Unit.SECONDS);
    private static final MetricMetadata RETRIES = new MetricMetadata("hearsay_subscription_retries", RETRIES_HELP);
    private static final MetricMetadata READS = new MetricMetadata(
        "hearsay_cache_reads", "Reads of a cache by result. Hits and misses are counted only with recordStats.");
    private static final MetricMetadata CLEARS =
        new MetricMetadata("hearsay_cache_clears", "Clears of a cache by cause.");

    private OwnerMetrics()
    {
    }

    static MetricSnapshots of(final OwnerView owner)
    {
        final List<GaugeDataPointSnapshot> lags = new ArrayList<>();
        final List<CounterDataPointSnapshot> retries = new ArrayList<>();
        for (final DurableSubscriptionStatus status : owner.durables().get())
        {
            final Labels labels = Labels.of("subscription", status.name(), "topic", status.topic());
            lags.add(new GaugeDataPointSnapshot(status.lag().toMillis() / MS_PER_S, labels, null));
            retries.add(new CounterDataPointSnapshot(status.retryCount(), labels, null, 0));
        }

        final Map<Labels, Long> reads = new HashMap<>();
        final Map<Labels, Long> clears = new HashMap<>();
        for (final OwnerView.CacheCounts cache : owner.caches().get())
        {
            final Labels labels = Labels.of("cache", cache.name());
            reads.merge(labels.add("result", "hit"), cache.hits(), Long::sum);
            reads.merge(labels.add("result", "miss"), cache.misses(), Long::sum);
            reads.merge(labels.add("result", "bypass"), cache.bypassedReads(), Long::sum);
            cache.clears().forEach((cause, count) ->
                clears.merge(labels.add("cause", cause.name().toLowerCase(Locale.ROOT)), count, Long::sum));
        }
        return new MetricSnapshots(
            new GaugeSnapshot(LAG, lags), new CounterSnapshot(RETRIES, retries), counter(READS, reads),
            counter(CLEARS, clears));
    }

    private static CounterSnapshot counter(final MetricMetadata metadata, final Map<Labels, Long> counts)
    {
        return new CounterSnapshot(metadata, counts.entrySet().stream()
            .map(count -> new CounterDataPointSnapshot(count.getValue(), count.getKey(), null, 0)).toList());
    }
}
