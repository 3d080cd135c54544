package io.hearsay.system.swarm;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

import io.hearsay.system.check.Rule;
import io.hearsay.system.check.Violation;

/** Counts the severe seeds that violate each quality rule, and decides whether that has become too frequent. */
final class QualityRates
{
    /** A smaller swarm cannot tell a rate of one percent from chance. */
    private static final int MIN_SEEDS = 1_000;
    private static final int MAX_PERCENT = 1;
    private static final int PRINTED_SEEDS = 5;

    private final Map<Rule, List<Long>> seedsByRule = new EnumMap<>(Rule.class);
    private long seedCount;
    private long severeCount;

    void add(final long seed, final boolean isSevere, final List<Violation> counted)
    {
        seedCount++;
        severeCount += isSevere ? 1 : 0;
        counted.stream().map(Violation::rule).distinct()
            .forEach(rule -> seedsByRule.computeIfAbsent(rule, ignore -> new ArrayList<>()).add(seed));
    }

    /** Returns the rules that fail the swarm. */
    List<Rule> excessive()
    {
        return seedsByRule.keySet().stream()
            .filter(rule -> seedCount >= MIN_SEEDS && 100 * seedsByRule.get(rule).size() > MAX_PERCENT * severeCount)
            .toList();
    }

    void addTo(final Totals totals)
    {
        totals.add("severe seeds", severeCount);
        seedsByRule.forEach((rule, seeds) -> totals.add("severe seeds with " + rule, seeds.size()));
    }

    /** Returns one line for each violated rule, with its rate and its first seeds. */
    @Override
    public String toString()
    {
        return seedsByRule.entrySet().stream().map(row -> String.format(
            Locale.ROOT, "%s %s in %.2f%% of the severe seeds, first in %s%n",
            excessive().contains(row.getKey()) ? "FAILED" : "Counted", row.getKey(),
            100.0 * row.getValue().size() / severeCount, row.getValue().stream().limit(PRINTED_SEEDS).toList()))
            .collect(Collectors.joining());
    }
}
