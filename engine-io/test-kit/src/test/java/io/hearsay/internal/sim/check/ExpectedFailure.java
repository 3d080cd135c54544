package io.hearsay.internal.sim.check;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The known defects: violations of the guarantees that an open issue will fix. This is the only place where a violation
 * is excused. Each entry has the issue, the rules that the defect breaks, a trigger that recognizes the circumstances
 * of the defect, and the scripted scenarios that reproduce it. The build fails if one of those scenarios no longer
 * reproduces it, so that the fix also deletes the entry.
 */
public enum ExpectedFailure
{
    /** Caches are cleared at every join and clean departure, and at doubling intervals after a join or a failure. */
    MEMBERSHIP_CLEARS_CACHES(73, Set.of(Rule.NEEDLESS_CACHE_CLEAR), Evidence::followsMemberEvent,
        "ROLLING_RESTART", "SCALE_UP_AND_DOWN");

    private final int issue;
    private final Set<Rule> rules;
    private final Predicate<Evidence> trigger;
    private final List<String> scenarios;

    ExpectedFailure(
        final int issue, final Set<Rule> rules, final Predicate<Evidence> trigger, final String... scenarios)
    {
        this.issue = issue;
        this.rules = rules;
        this.trigger = trigger;
        this.scenarios = List.of(scenarios);
    }

    /** Returns the names of the scripted scenarios that must reproduce this defect. */
    public List<String> scenarios()
    {
        return scenarios;
    }

    int issue()
    {
        return issue;
    }

    boolean matches(final History history, final Violation violation)
    {
        return rules.contains(violation.rule()) && trigger.test(new Evidence(history, violation));
    }

    @Override
    public String toString()
    {
        return name() + " (#" + issue + ")";
    }
}
