package io.hearsay.internal.sim.check;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The violations of a run, divided into expected failures and the rest.
 *
 * @param violations the violations that fail the run.
 * @param expected the number of violations that match each entry of {@link ExpectedFailure}.
 */
public record Verdict(List<Violation> violations, Map<ExpectedFailure, Integer> expected)
{
    private static final int MAX_SHOWN_PER_RULE = 3;

    public static Verdict of(final History history, final List<Violation> all)
    {
        final Verdict verdict = new Verdict(new ArrayList<>(), new EnumMap<>(ExpectedFailure.class));
        for (final Violation violation : all)
        {
            final List<ExpectedFailure> matches =
                Stream.of(ExpectedFailure.values()).filter(entry -> entry.matches(history, violation)).toList();
            // A defect that is fixed later must not make an entry of an earlier issue seem to be still failing.
            final int lastIssue = matches.stream().mapToInt(ExpectedFailure::issue).max().orElse(0);
            matches.stream().filter(entry -> entry.issue() == lastIssue)
                .forEach(entry -> verdict.expected.merge(entry, 1, Integer::sum));
            if (matches.isEmpty())
            {
                verdict.violations.add(violation);
            }
        }
        return verdict;
    }

    /** Returns the broken rules on one line, followed by the first violations of each rule. */
    @Override
    public String toString()
    {
        final Map<Rule, List<Violation>> byRule =
            violations.stream().collect(Collectors.groupingBy(Violation::rule, TreeMap::new, Collectors.toList()));
        return byRule.keySet() + "\n" + byRule.values().stream().flatMap(group -> group.stream()
            .limit(MAX_SHOWN_PER_RULE).map(violation -> "  " + violation + " (one of " + group.size() + ")\n"))
            .collect(Collectors.joining());
    }
}
