package io.hearsay.internal.cli;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;

import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterKind;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.status.Amounts;

/**
 * A sample of the engine counters, with rates computed from the previous sample.
 */
final class StatReport
{
    private static final double MS_PER_S = 1_000.0;

    private final Map<CounterDescriptor, Long> values;
    private final long nowMs;
    private final StatReport before;

    StatReport(final long nowMs, final ToLongFunction<CounterDescriptor> values, final StatReport before)
    {
        this.nowMs = nowMs;
        this.values = new EnumMap<>(CounterDescriptor.class);
        CounterDescriptor.of(CounterScope.ENGINE).forEach(
            descriptor -> this.values.put(descriptor, values.applyAsLong(descriptor)));
        // Each counter sample refers to the previous sample. Drop that reference when copying the previous sample, so
        // that the chain of older samples can be garbage collected.
        this.before = before == null ? null : new StatReport(before);
    }

    private StatReport(final StatReport other)
    {
        nowMs = other.nowMs;
        values = other.values;
        before = null;
    }

    /**
     * Selects the counters to print.
     *
     * @param names substrings of counter names, or an empty list for all counters.
     * @param includesZero whether to include counters that are zero.
     * @param isChanged whether to include only counters that changed.
     */
    record Selection(List<String> names, boolean includesZero, boolean isChanged)
    {
        /** Throws {@link IllegalArgumentException} if a name matches no counter. */
        void validate()
        {
            for (final String name : names)
            {
                if (CounterDescriptor.of(CounterScope.ENGINE).stream().noneMatch(each -> each.label().contains(name)))
                {
                    throw new IllegalArgumentException(
                        "No counter name contains '" + name + "'. Run 'hearsay stat --zero' to list all counters.");
                }
            }
        }

        private boolean isNamed(final CounterDescriptor descriptor)
        {
            return names.isEmpty() || names.stream().anyMatch(descriptor.label()::contains);
        }
    }

    /** Formats the counters in sections. Counters that were selected by name include their descriptions. */
    List<String> text(final Selection selection)
    {
        final List<String> lines = new ArrayList<>();
        for (final StatGroup group : StatGroup.values())
        {
            final List<CounterDescriptor> shown = values.keySet().stream().filter(
                each -> StatGroup.of(each) == group && isShown(selection, each, !selection.names().isEmpty())).toList();
            if (!shown.isEmpty())
            {
                lines.add("");
                lines.add(group.title);
            }
            for (final CounterDescriptor descriptor : shown)
            {
                lines.add(line(descriptor));
                if (!selection.names().isEmpty())
                {
                    lines.addAll(TextLayout.wrap(descriptor.explanation(), 4));
                }
            }
        }

        if (lines.isEmpty())
        {
            return List.of("", selection.isChanged() ? "No counters changed." : "All counters are zero.");
        }
        return lines;
    }

    /** Returns one JSON object per selected counter, including counters that are zero. */
    List<String> json(final Selection selection)
    {
        return values.keySet().stream().filter(each -> isShown(selection, each, true)).map(this::json).toList();
    }

    private boolean isShown(final Selection selection, final CounterDescriptor descriptor, final boolean isZeroShown)
    {
        final boolean isChanged =
            before != null && !Objects.equals(before.values.get(descriptor), values.get(descriptor));
        return selection.isNamed(descriptor) && (selection.isChanged() ? isChanged :
            isZeroShown || selection.includesZero() || values.get(descriptor) != 0);
    }

    private boolean hasRate(final CounterDescriptor descriptor)
    {
        return before != null && descriptor.kind() == CounterKind.TOTAL;
    }

    private double perSecond(final CounterDescriptor descriptor)
    {
        final long elapsedMs = Math.max(1, nowMs - before.nowMs);
        return (values.get(descriptor) - before.values.get(descriptor)) * MS_PER_S / elapsedMs;
    }

    private String line(final CounterDescriptor descriptor)
    {
        return String.format(
            Locale.ROOT,
            "  %-25s %20s %-10s %16s",
            descriptor.label(),
            Amounts.full(values.get(descriptor)),
            descriptor.unit(),
            hasRate(descriptor) ? String.format(Locale.ROOT, "%,.0f/s", perSecond(descriptor)) : "").stripTrailing();
    }

    private String json(final CounterDescriptor descriptor)
    {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("ms", nowMs);
        fields.put("counter", descriptor.label());
        fields.put("value", values.get(descriptor));
        fields.put("unit", descriptor.unit());
        fields.put("kind", descriptor.kind().name().toLowerCase(Locale.ROOT));
        if (hasRate(descriptor))
        {
            fields.put("perSecond", BigDecimal.valueOf(perSecond(descriptor)).setScale(1, RoundingMode.HALF_UP));
        }

        return JsonLines.object(fields);
    }
}
