package io.hearsay.internal.metrics;

import java.util.Locale;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterKind;
import io.hearsay.internal.core.counters.CounterScope;

/**
 * Maps a counter to a metric name, independently of any metrics library. The name consists of <code>hearsay_</code>,
 * the counter's scope, such as <code>peer</code>, and the counter's name. Engine-wide counters omit the scope. The
 * metrics library appends the unit and the <code>_total</code> suffix.
 *
 * @param text the name without suffixes.
 * @param unit <code>seconds</code>, <code>bytes</code> or null.
 * @param divisor the divisor that converts a counter value to the unit.
 * @param help the description of the metric.
 */
public record MetricName(String text, String unit, double divisor, String help)
{
    static final String PREFIX = "hearsay_";

    private static final String SECONDS = "seconds";
    private static final String BYTES = "bytes";
    private static final double NS_PER_S = 1e9;
    private static final double MS_PER_S = 1e3;

    public static MetricName of(final CounterDescriptor counter)
    {
        final String scope =
            counter.scope() == CounterScope.ENGINE ? "" : counter.scope().name().toLowerCase(Locale.ROOT) + "_";
        final String words = counter.label().replace('-', '_');
        final String name = PREFIX + scope + words;
        final String help = counter.explanation();
        return switch (counter.unit())
        {
            case "ns" -> new MetricName(name, SECONDS, NS_PER_S, help);
            case "ms" -> new MetricName(name + "_timestamp", SECONDS, MS_PER_S, help);
            case BYTES -> new MetricName(name.replace("_" + BYTES, ""), BYTES, 1, help);
            default -> new MetricName(name, null, 1, help);
        };
    }

    /** Returns the complete name under which Prometheus stores a counter. */
    public static String prometheusName(final CounterDescriptor counter)
    {
        final MetricName name = of(counter);
        return name.text + (name.unit == null ? "" : "_" + name.unit) +
            (counter.kind() == CounterKind.TOTAL ? "_total" : "");
    }
}
