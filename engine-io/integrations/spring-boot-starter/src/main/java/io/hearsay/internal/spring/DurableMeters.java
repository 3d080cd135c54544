package io.hearsay.internal.spring;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

import io.hearsay.DurableSubscriptionStatus;
import io.hearsay.Hearsay;
import io.hearsay.internal.metrics.OwnerMetrics;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;

/** Keeps the lag and the retries of each durable subscription in a registry. Thread-safe. */
public final class DurableMeters
{
    private final Hearsay node;
    private final MeterRegistry registry;
    private final Map<Tags, List<Meter>> meters = new HashMap<>();

    public DurableMeters(final Hearsay node, final MeterRegistry registry)
    {
        this.node = node;
        this.registry = registry;
    }

    /** Registers the meters of new subscriptions, and removes the meters of deleted subscriptions. */
    public synchronized void update()
    {
        final List<Tags> current = node.durableSubscriptions().stream().map(DurableMeters::tags).toList();
        current.forEach(tags -> meters.computeIfAbsent(tags, this::register));
        meters.keySet().stream().filter(tags -> !current.contains(tags)).toList()
            .forEach(tags -> meters.remove(tags).forEach(registry::remove));
    }

    private List<Meter> register(final Tags tags)
    {
        final ToDoubleFunction<Hearsay> lagMs = reader(tags, status -> status.lag().toMillis());
        final ToDoubleFunction<Hearsay> retries = reader(tags, DurableSubscriptionStatus::retryCount);
        return List.of(
            TimeGauge.builder("hearsay.subscription.lag", node, TimeUnit.MILLISECONDS, lagMs)
                .tags(tags).description(OwnerMetrics.LAG_HELP).register(registry),
            FunctionCounter.builder("hearsay.subscription.retries", node, retries)
                .tags(tags).description(OwnerMetrics.RETRIES_HELP).register(registry));
    }

    private static ToDoubleFunction<Hearsay> reader(
        final Tags tags, final ToDoubleFunction<DurableSubscriptionStatus> value)
    {
        return source ->
            source.durableSubscriptions().stream().filter(status -> tags(status).equals(tags)).mapToDouble(value).sum();
    }

    private static Tags tags(final DurableSubscriptionStatus status)
    {
        return Tags.of("subscription", status.name(), "topic", status.topic());
    }
}
