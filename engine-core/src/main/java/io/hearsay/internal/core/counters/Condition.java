package io.hearsay.internal.core.counters;

import io.hearsay.internal.core.spi.Warning;
import org.jspecify.annotations.NullMarked;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A condition that currently holds, as every view of a node's health shows it.
 *
 * @param code      the name of a {@link Warning.Code}, which may belong to a later release.
 * @param isProblem true if the condition makes the node unhealthy, and false if it is a notice.
 * @param memberId  the node ID of the member concerned, or 0.
 * @param topic     the number of the topic concerned, or 0.
 * @param sinceMs   the start of the episode in milliseconds since the epoch.
 * @param text      the description and the remedy, without control characters.
 */
@NullMarked
public record Condition(String code, boolean isProblem, long memberId, int topic, long sinceMs, String text)
{
    /** Returns the rows of two owners, with the problems first. */
    public static List<Condition> merge(final List<Condition> first, final List<Condition> second)
    {
        if (second.isEmpty())
        {
            return first;
        }
        final List<Condition> rows = new ArrayList<>(first);
        rows.addAll(second);
        rows.sort(Comparator.comparing(row -> !row.isProblem));
        return List.copyOf(rows);
    }

    /** Returns true if a list that has its problems first contains one. */
    public static boolean hasProblem(final List<Condition> rows)
    {
        return !rows.isEmpty() && rows.get(0).isProblem;
    }

    public String level()
    {
        return isProblem ? "problem" : "notice";
    }

    /** Returns the text, followed by the code under which the reference lists the condition. */
    @Override
    public String toString()
    {
        return text + " [" + code + "]";
    }
}
