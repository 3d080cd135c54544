package io.hearsay.system.check;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The violations of a run, each of which fails it. */
public record Verdict(List<Violation> violations)
{
    private static final int MAX_SHOWN_PER_RULE = 3;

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
