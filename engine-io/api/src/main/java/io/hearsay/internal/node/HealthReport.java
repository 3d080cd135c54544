package io.hearsay.internal.node;

import java.util.List;

import io.hearsay.Health;

/** Implements {@link Health}. */
record HealthReport(List<String> problems) implements Health
{
    HealthReport
    {
        problems = List.copyOf(problems);
    }

    @Override
    public String toString()
    {
        return isHealthy() ? "healthy" : "unhealthy: " + String.join("; ", problems);
    }
}
