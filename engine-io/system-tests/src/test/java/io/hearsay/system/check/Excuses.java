package io.hearsay.system.check;

import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Collects the excuses that apply to one bad outcome, and counts them. */
final class Excuses
{
    private final Set<Excuse> applicable = EnumSet.noneOf(Excuse.class);
    private final Counts counts;

    /** How often each excuse has applied, and how often it was the only excuse. */
    static final class Counts
    {
        private final long[] applied = new long[Excuse.values().length];
        private final long[] appliedAlone = new long[applied.length];

        Map<String, Long> byName()
        {
            final Map<String, Long> rows = new TreeMap<>();
            for (final Excuse excuse : Excuse.values())
            {
                rows.put("excuse " + excuse, applied[excuse.ordinal()]);
                if (excuse.isForGap())
                {
                    rows.put("excuse " + excuse + " (only reason)", appliedAlone[excuse.ordinal()]);
                }
            }
            return rows;
        }
    }

    Excuses(final Counts counts)
    {
        this.counts = counts;
    }

    Excuses add(final Excuse excuse, final boolean applies)
    {
        if (applies)
        {
            applicable.add(excuse);
        }
        return this;
    }

    /** Adds an excuse whose condition is evaluated only if no earlier excuse applies. */
    Excuses addFallback(final Excuse excuse, final BooleanSupplier applies)
    {
        return add(excuse, applicable.isEmpty() && applies.getAsBoolean());
    }

    /** Counts the excuses that apply, and returns true if there are any. */
    boolean accept()
    {
        for (final Excuse excuse : applicable)
        {
            counts.applied[excuse.ordinal()]++;
            counts.appliedAlone[excuse.ordinal()] += applicable.size() == 1 ? 1 : 0;
        }
        return !applicable.isEmpty();
    }
}
