package io.hearsay.internal.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.LatencySnapshot;

/**
 * Formats a latency histogram as percentiles and counts per power-of-two bucket.
 */
final class LatencyReport
{
    private static final int BAR_LENGTH = 48;

    private LatencyReport()
    {
    }

    static List<String> text(final LatencyDescriptor descriptor, final LatencySnapshot snapshot)
    {
        final List<String> lines = new ArrayList<>();
        lines.add(descriptor.label());
        if (snapshot.count() > 0)
        {
            final StringBuilder line = new StringBuilder("  ");
            percentiles(snapshot).forEach(
                (name, valueUs) -> line.append(name).append(' ').append(Amounts.time(valueUs)).append("   "));
            lines.add(line + "max " + Amounts.time(snapshot.maxUs()));
        }
        lines.add("  " + Amounts.full(snapshot.count()) + (snapshot.count() == 1 ? " value" : " values") +
            (snapshot.negativeCount() == 0 ? "" :
            ", and " + Amounts.full(snapshot.negativeCount()) + " negative (clock skew or a slow duty cycle)"));

        final TreeMap<Long, Long> counts = counts(snapshot);
        final long largest = counts.values().stream().mapToLong(Long::longValue).max().orElse(1);
        long fromUs = counts.isEmpty() ? 0 : counts.firstKey();
        while (!counts.isEmpty() && fromUs <= counts.lastKey())
        {
            final long count = counts.getOrDefault(fromUs, 0L);
            lines.add(String.format(
                Locale.ROOT, "  %9s |%-" + BAR_LENGTH + "s %14s",
                Amounts.time(fromUs),
                "#".repeat((int)Math.ceil((double)BAR_LENGTH * count / largest)),
                count == 0 ? "" : Amounts.full(count)).stripTrailing());
            fromUs = next(fromUs);
        }

        return lines;
    }

    static String json(final LatencyDescriptor descriptor, final LatencySnapshot snapshot)
    {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("latency", descriptor.label());
        fields.put("count", snapshot.count());
        fields.put("negative", snapshot.negativeCount());
        percentiles(snapshot).forEach((name, valueUs) -> fields.put(name + "Us", valueUs));
        fields.put("maxUs", snapshot.maxUs());
        fields.put("countsFromUs", counts(snapshot));
        return JsonLines.object(fields);
    }

    private static Map<String, Long> percentiles(final LatencySnapshot snapshot)
    {
        final Map<String, Long> percentiles = new LinkedHashMap<>();
        for (final String percentile : List.of("50", "90", "99", "99.9"))
        {
            percentiles.put("p" + percentile, snapshot.percentileUs(Double.parseDouble(percentile)));
        }

        return percentiles;
    }

    /**
     * Groups the latency samples into ranges between consecutive powers of two. Returns the sample count of each
     * nonempty range, keyed by the range's lower bound in microseconds.
     */
    private static TreeMap<Long, Long> counts(final LatencySnapshot snapshot)
    {
        final TreeMap<Long, Long> counts = new TreeMap<>();
        // The check fromUs >= 0 ends the loop on overflow. Each iteration doubles fromUs, and a corrupt status file can
        // contain a maximum latency large enough to make it overflow.
        for (long fromUs = 0; fromUs >= 0 && fromUs <= snapshot.maxUs(); fromUs = next(fromUs))
        {
            final long count = snapshot.countBetween(fromUs, next(fromUs));
            if (count > 0)
            {
                counts.put(fromUs, count);
            }
        }

        return counts;
    }

    private static long next(final long fromUs)
    {
        return fromUs == 0 ? 1 : fromUs * 2;
    }
}
