package io.hearsay.internal.core.env;

import java.util.random.RandomGenerator;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.Settings;

/**
 * The environment that all components of a node share. It contains no protocol state, so a constructor's other
 * parameters still show which components depend on each other. A component copies the parts that it uses into fields.
 */
public record Env(
    CycleClock clock,
    TimerTable timers,
    Settings settings,
    EngineCounters counters,
    Conditions conditions,
    RandomGenerator random)
{
    public Timer timer(final TimerId id)
    {
        return timers.get(id);
    }

    public WorkBudget budget()
    {
        return timers.budget();
    }
}
