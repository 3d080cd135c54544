package io.hearsay.internal.core.counters;

import java.util.List;

import io.hearsay.internal.core.spi.Warning;
import org.jspecify.annotations.NullMarked;

/**
 * The lasting conditions that one repeated check has found, such as a lookup or the reload of a file. Unlike
 * {@link Conditions#replace}, a group leaves the rows of other checks with the same code alone. Only one thread at a
 * time may change a group.
 */
@NullMarked
public final class ConditionGroup
{
    private final Conditions conditions;
    private volatile List<Warning> raised = List.of();

    public ConditionGroup(final Conditions conditions)
    {
        this.conditions = conditions;
    }

    /** Raises the given conditions, and clears the others of this group. */
    public void replace(final List<Warning> current)
    {
        final List<Warning> previous = raised;
        raised = List.copyOf(current);
        for (final Warning old : previous)
        {
            if (current.stream().noneMatch(each -> each.code() == old.code() && each.subject() == old.subject()))
            {
                conditions.clear(old.code(), old.subject());
            }
        }
        for (final Warning warning : current)
        {
            conditions.raise(warning);
        }
    }

    public void clear()
    {
        replace(List.of());
    }

    /** Any thread may call this method. */
    public boolean isEmpty()
    {
        return raised.isEmpty();
    }
}
