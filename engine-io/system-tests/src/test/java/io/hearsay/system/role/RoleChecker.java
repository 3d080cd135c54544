package io.hearsay.system.role;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

import io.hearsay.Role;

/**
 * Verifies that at most one candidate holds a role, that each holder has a higher term than its predecessor, and that
 * listeners see the end of each term. It queries all candidates whenever one of them is notified of a new term, and
 * whenever {@link #check()} is called. A paused candidate is queried too, because its threads can resume in any order.
 */
final class RoleChecker
{
    private final LongSupplier clockMs;
    private final Map<String, Role> candidates = new LinkedHashMap<>();
    private final List<String> history = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private String latestHolder = "";
    private long latestTerm;
    private int termCount;
    private boolean hasMajority = true;

    RoleChecker(final LongSupplier clockMs)
    {
        this.clockMs = clockMs;
    }

    void add(final String name, final Role role)
    {
        candidates.put(name, role);
        final long[] heldTerm = {0};
        role.onChange(state ->
        {
            if (state.isHeld() && heldTerm[0] != 0)
            {
                violate(name + " was not notified of the end of its term " + heldTerm[0]);
            }
            heldTerm[0] = state.isHeld() ? state.term() : 0;
            check();
        });
    }

    /** Stops querying a candidate whose process has ended. */
    void remove(final String name)
    {
        candidates.remove(name);
    }

    /** Suspends the checks while the cluster is split into equal halves. */
    void hasMajority(final boolean value)
    {
        hasMajority = value;
    }

    void note(final String event)
    {
        history.add(clockMs.getAsLong() + " ms: " + event);
    }

    List<String> holders()
    {
        return candidates.keySet().stream().filter(name -> candidates.get(name).isHeld()).toList();
    }

    int termCount()
    {
        return termCount;
    }

    void check()
    {
        final List<String> holders = holders();
        if (!hasMajority || holders.isEmpty())
        {
            return;
        }
        if (holders.size() > 1)
        {
            violate(holders + " hold the role at the same time");
            return;
        }

        final String holder = holders.getFirst();
        final long term = candidates.get(holder).term();
        if (term != latestTerm || !holder.equals(latestHolder))
        {
            note(holder + " holds term " + term);
            if (term <= latestTerm)
            {
                violate("the term " + term + " of " + holder + " does not exceed " + latestTerm);
            }
            latestHolder = holder;
            latestTerm = term;
            termCount++;
        }
    }

    /** Verifies that there is a holder, and that all candidates name its term. */
    void checkAgreement()
    {
        check();
        if (holders().isEmpty() || candidates.values().stream().anyMatch(role -> role.state().term() != latestTerm))
        {
            violate("the candidates do not agree on a holder: " + candidates.entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue().state()).toList());
        }
    }

    private void violate(final String description)
    {
        note("VIOLATION: " + description);
        violations.add(description);
    }

    /** Throws an error with the history if there has been a violation. */
    void verify()
    {
        if (!violations.isEmpty())
        {
            throw new AssertionError(violations.getFirst() + "\n" + String.join("\n", history));
        }
    }
}
