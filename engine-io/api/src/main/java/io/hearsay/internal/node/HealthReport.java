package io.hearsay.internal.node;

import java.util.List;

import io.hearsay.Health;
import io.hearsay.internal.core.counters.Condition;

/** Implements {@link Health}. */
record HealthReport(List<String> problems, List<String> notices) implements Health
{
    HealthReport
    {
        problems = List.copyOf(problems);
        notices = List.copyOf(notices);
    }

    static HealthReport of(final String problem)
    {
        return new HealthReport(List.of(problem), List.of());
    }

    static HealthReport of(final List<Condition> rows)
    {
        return new HealthReport(
            rows.stream().filter(Condition::isProblem).map(Condition::toString).toList(),
            rows.stream().filter(row -> !row.isProblem()).map(Condition::toString).toList());
    }

    @Override
    public String toString()
    {
        return (isHealthy() ? "healthy" : "unhealthy: " + String.join("; ", problems)) +
            (notices.isEmpty() ? "" : "; notice: " + String.join("; ", notices));
    }
}
