package io.hearsay.spring;

import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

import io.hearsay.Hearsay;
import io.hearsay.NodeClosedException;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterKind;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.metrics.MetricName;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.spring.DurableMeters;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.LatencySnapshot;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/**
 * Exposes a node's counters, latency histograms and durable subscriptions to Micrometer. In a Prometheus registry, the
 * counters have the same names as in {@code hearsay metrics}. Micrometer cannot import a precomputed histogram, so each
 * bucket is a counter named {@code *.latency.histogram} with an {@code le} tag. Thread-safe.
 */
public final class HearsayMetrics implements MeterBinder
{
    /** The upper bounds of the histogram buckets are powers of two, from 16 µs to 8.4 s. */
    private static final long FIRST_US = 1L << 4;
    private static final long LAST_US = 1L << 23;
    private static final double US_PER_S = 1e6;

    /**
     * Time for which the latency histograms are cached. Each histogram bucket is a separate meter, so without the cache
     * one metrics scrape would read the histograms once per bucket.
     */
    private static final long SNAPSHOT_NS = TimeUnit.SECONDS.toNanos(1);

    private final Hearsay node;
    private final Map<LatencyDescriptor, LatencySnapshot> latencies = new EnumMap<>(LatencyDescriptor.class);
    private long readNs;

    /**
     * Creates a meter binder.
     *
     * @param node the node. All metrics are zero until it has started, or if it does not own its engine.
     */
    public HearsayMetrics(final Hearsay node)
    {
        this.node = Objects.requireNonNull(node, "node");
    }

    @Override
    public void bindTo(final MeterRegistry registry)
    {
        for (final CounterDescriptor counter : CounterDescriptor.of(CounterScope.ENGINE))
        {
            final MetricName name = MetricName.of(counter);
            final String text = name.text().replace('_', '.');
            final ToDoubleFunction<Hearsay> value =
                source -> hasEngine() ? GossipEngine.of(source).counter(counter.label()) / name.divisor() : 0;
            if (counter.kind() == CounterKind.GAUGE)
            {
                Gauge.builder(text, node, value).baseUnit(name.unit()).description(name.help()).register(registry);
            }
            else
            {
                FunctionCounter.builder(text, node, value)
                    .baseUnit(name.unit()).description(name.help()).register(registry);
            }
        }
        for (final LatencyDescriptor latency : LatencyDescriptor.values())
        {
            for (long us = FIRST_US; us <= LAST_US; us *= 2)
            {
                bind(registry, latency, us, Double.toString(us / US_PER_S));
            }
            bind(registry, latency, Long.MAX_VALUE, "+Inf");
        }
        if (node instanceof Node real) // A test may have replaced the node with a mock.
        {
            real.observeDurables(new DurableMeters(node, registry)::update);
        }
    }

    private void bind(final MeterRegistry registry, final LatencyDescriptor latency, final long toUs, final String le)
    {
        FunctionCounter.builder(
                "hearsay." + latency.label().replace('-', '.') + ".latency.histogram",
                node,
                source -> hasEngine() ? count(latency, toUs) : 0)
            .tag("le", le).description(latency.explanation()).register(registry);
    }

    private boolean hasEngine()
    {
        try
        {
            return GossipEngine.of(node) != null;
        }
        catch (final IllegalStateException | NodeClosedException ignore)
        {
            return false;
        }
    }

    private synchronized double count(final LatencyDescriptor latency, final long toUs)
    {
        final long nowNs = System.nanoTime();
        if (latencies.isEmpty() || nowNs - readNs > SNAPSHOT_NS)
        {
            try (EngineStatus status = EngineStatus.open(GossipEngine.of(node).directory()))
            {
                for (final LatencyDescriptor each : LatencyDescriptor.values())
                {
                    latencies.put(each, status.latency(each));
                }
                readNs = nowNs;
            }
            catch (final IOException ignore)
            {
                // The engine is closed, so keep reporting the latency histograms that were last read.
            }
        }

        return latencies.isEmpty() ? 0 : latencies.get(latency).countBetween(0, toUs);
    }
}
