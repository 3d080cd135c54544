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

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterKind;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.status.Amounts;

/** Counters of an engine at a time, and their rates since an earlier time. */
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
        // A copy without a predecessor: a chain of all reports would never be freed.
        this.before = before == null ? null : new StatReport(before);
    }

    private StatReport(final StatReport other)
    {
        nowMs = other.nowMs;
        values = other.values;
        before = null;
    }

    /** Counters to show: those with one of these parts of names (all if none), that are zero, or that changed. */
    record Selection(List<String> names, boolean isZero, boolean isChanged)
    {
        /** Check that each name selects a counter; an IllegalArgumentException names the first one that does not. */
        void validate()
        {
            for (final String name : names)
            {
                if (CounterDescriptor.of(CounterScope.ENGINE).stream().noneMatch(each -> each.label().contains(name)))
                {
                    throw new IllegalArgumentException("there is no counter whose name contains '" + name + "'");
                }
            }
        }

        private boolean isNamed(final CounterDescriptor descriptor)
        {
            return names.isEmpty() || names.stream().anyMatch(descriptor.label()::contains);
        }
    }

    /** Lines for a person, in groups; counters selected by name are explained. */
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
                    lines.addAll(Paragraph.lines(descriptor.unit() + " " + descriptor.explanation(), "    "));
                }
            }
        }

        return lines.isEmpty() ? List.of("", selection.isChanged() ? "nothing changed" : "all counters are zero") :
            lines;
    }

    /** A JSON object for each counter, also for those that are zero. */
    List<String> json(final Selection selection)
    {
        return values.keySet().stream().filter(each -> isShown(selection, each, true)).map(this::json).toList();
    }

    private boolean isShown(final Selection selection, final CounterDescriptor descriptor, final boolean isZeroShown)
    {
        final boolean isChanged =
            before != null && !Objects.equals(before.values.get(descriptor), values.get(descriptor));
        return selection.isNamed(descriptor) && (selection.isChanged() ? isChanged :
            isZeroShown || selection.isZero() || values.get(descriptor) != 0);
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

        return Json.object(fields);
    }
}
