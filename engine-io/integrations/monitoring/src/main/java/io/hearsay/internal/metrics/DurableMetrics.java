package io.hearsay.internal.metrics;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.DurableSubscriptionStatus;
import io.hearsay.internal.launch.DurableView;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Unit;

/** Converts the status of durable subscriptions to Prometheus metric snapshots. */
public final class DurableMetrics
{
    public static final String LAG_HELP =
        "Age of the message that a durable subscription is processing, or the time for which it has had no listener.";
    public static final String RETRIES_HELP = "Calls of a durable listener that have repeated a failed call.";

    private static final double MS_PER_S = 1e3;
    private static final MetricMetadata LAG =
        new MetricMetadata("hearsay_subscription_lag_seconds", LAG_HELP, Unit.SECONDS);
    private static final MetricMetadata RETRIES = new MetricMetadata("hearsay_subscription_retries", RETRIES_HELP);

    private DurableMetrics()
    {
    }

    static MetricSnapshots of(final DurableView durables)
    {
        final List<GaugeDataPointSnapshot> lags = new ArrayList<>();
        final List<CounterDataPointSnapshot> retries = new ArrayList<>();
        for (final DurableSubscriptionStatus status : durables.statuses().get())
        {
            final Labels labels = Labels.of("subscription", status.name(), "topic", status.topic());
            lags.add(new GaugeDataPointSnapshot(status.lag().toMillis() / MS_PER_S, labels, null));
            retries.add(new CounterDataPointSnapshot(status.retryCount(), labels, null, 0));
        }
        return new MetricSnapshots(new GaugeSnapshot(LAG, lags), new CounterSnapshot(RETRIES, retries));
    }
}
