package io.hearsay.system.faults;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.hearsay.system.check.History;
import io.hearsay.system.check.Interval;

/**
 * Checks the samples of {@link RoleWorkload} on the clock that all processes share: at most one candidate holds the
 * role at a time, each holder has a higher term than its predecessor, and at each checkpoint all candidates name the
 * term of exactly one holder.
 * <p>
 * The first two rules need one cluster with a majority. They therefore do not apply to a term that begins during an
 * even split, or in a process that has started a separate cluster and has not yet listed a majority of the hosts.
 */
final class RoleHistory
{
    /** An election that has begun in a split cluster can end until the parts have exchanged their tables. */
    private static final long MERGE_NS = TimeUnit.SECONDS.toNanos(5);

    private final Map<String, Tenure> tenures = new HashMap<>();
    private final Map<String, Long> majorityNs = new HashMap<>();
    private final Map<String, List<State>> checkpoints = new TreeMap<>();
    private final List<Interval> evenSplits;

    /** A term that began no later than the first time, and ended no earlier than the second. */
    private record Tenure(String process, long term, long fromNs, long untilNs)
    {
        Tenure merge(final Tenure other)
        {
            return new Tenure(process, term, Math.min(fromNs, other.fromNs), Math.max(untilNs, other.untilNs));
        }

        @Override
        public String toString()
        {
            return "the term " + term + " of " + process + " " + new Interval(fromNs, Math.max(fromNs, untilNs));
        }
    }

    private record State(String process, long term, boolean isHeld)
    {
    }

    RoleHistory(final List<Interval> evenSplits)
    {
        this.evenSplits = evenSplits;
    }

    void add(final String process, final EventLog.Event event)
    {
        switch (event.type())
        {
            case ROLE_HELD -> tenures.merge(
                process + ' ' + event.text(0), new Tenure(process, event.number(0), event.timeNs(), event.number(1)),
                Tenure::merge);
            case MAJORITY_LISTED -> majorityNs.put(process, event.timeNs());
            case ROLE_STATE -> checkpoints.computeIfAbsent(event.text(0), _ -> new ArrayList<>())
                .add(new State(process, event.number(1), Boolean.parseBoolean(event.text(2))));
            default -> throw new IllegalArgumentException(event.type() + " is not an event of a role.");
        }
    }

    /** Returns the violations, and adds the numbers of checked and exempt changes to a summary. */
    List<String> check(final Map<String, Integer> summary)
    {
        final List<String> violations = new ArrayList<>();
        final List<Tenure> ordered =
            tenures.values().stream().sorted(Comparator.comparingLong(Tenure::fromNs)).toList();
        int changeCount = 0;
        for (int i = 1; i < ordered.size(); i++)
        {
            final Tenure next = ordered.get(i);
            if (!isSplit(ordered.get(i - 1), next))
            {
                changeCount++;
            }
            for (final Tenure earlier : ordered.subList(0, i))
            {
                final String conflict = conflict(earlier, next);
                if (conflict.isEmpty())
                {
                    continue;
                }
                if (isSplit(earlier, next))
                {
                    summary.merge("conflicts of role holders in a split cluster", 1, Integer::sum);
                }
                else
                {
                    violations.add(conflict);
                }
            }
        }
        checkpoints.forEach((checkpoint, states) ->
        {
            if (states.stream().filter(State::isHeld).count() != 1 ||
                states.stream().map(State::term).distinct().count() != 1)
            {
                violations.add("The candidates do not agree on one holder at checkpoint " + checkpoint + ": " + states);
            }
        });
        summary.put("role changes checked", changeCount);
        if (changeCount == 0 || checkpoints.isEmpty())
        {
            violations.add("No role change or no checkpoint was checked.");
        }
        return violations;
    }

    private static String conflict(final Tenure earlier, final Tenure next)
    {
        // After a pause, the only sample of a term can be recorded later than the first sample of the next term.
        final boolean isNextHeldLater = next.untilNs > earlier.fromNs;
        final boolean isEarlierHeldLater = earlier.untilNs > next.fromNs;
        if (isNextHeldLater && isEarlierHeldLater)
        {
            return "Two candidates hold the role at the same time: " + earlier + ", and " + next + ".";
        }
        final boolean isLowerTermHeldLater = next.term < earlier.term ? isNextHeldLater : isEarlierHeldLater;
        if (next.term == earlier.term || isLowerTermHeldLater)
        {
            return "The terms do not grow: " + earlier + " is followed by " + next + ".";
        }
        return "";
    }

    private boolean isSplit(final Tenure earlier, final Tenure next)
    {
        final boolean isNextSeparate = next.fromNs < majorityNs(next);
        final boolean isEarlierSeparate =
            earlier.fromNs < majorityNs(earlier) && next.fromNs - MERGE_NS < majorityNs(earlier);
        final boolean isEven = evenSplits.stream()
            .anyMatch(split -> split.startNs() <= next.fromNs && next.fromNs - MERGE_NS <= split.endNs());
        return isNextSeparate || isEarlierSeparate || isEven;
    }

    private long majorityNs(final Tenure tenure)
    {
        return majorityNs.getOrDefault(tenure.process, History.NEVER);
    }
}
