package io.hearsay.internal.core.counters;

import java.util.function.ToLongFunction;

import org.jspecify.annotations.NullMarked;

/**
 * Interprets the engine fields that show whether a node is in a <em>minority</em>: it reaches fewer than half of the
 * members, or fewer than an explicit <code>minMembers</code>.
 */
@NullMarked
public final class Minority
{
    private Minority()
    {
    }

    public static boolean isIn(final EngineCounters counters)
    {
        return isIn(counters.get(EngineField.MEMBERS), counters.get(EngineField.REQUIRED_MEMBERS));
    }

    /** Applies the rule to {@link EngineField#MEMBERS}, which is 0 at first, and its required value. */
    public static boolean isIn(final long memberCount, final long requiredCount)
    {
        return Math.max(1, memberCount) < requiredCount;
    }

    /** Returns a clause with the number of missing members, followed by the remedy in parentheses. */
    public static String explain(final ToLongFunction<EngineField> fields)
    {
        final long liveCount = Math.max(1, fields.applyAsLong(EngineField.MEMBERS));
        final long missingCount = fields.applyAsLong(EngineField.MISSING_MEMBERS);
        final long requiredCount = fields.applyAsLong(EngineField.REQUIRED_MEMBERS);
        if (missingCount == 0 && liveCount < requiredCount)
        {
            return "the node is in a minority: " + (requiredCount - liveCount) + " of the " + requiredCount +
                " members that hearsay.minMembers requires " + (requiredCount - liveCount == 1 ? "is" : "are") +
                " missing (restore the network, or start more members)";
        }
        if (fields.applyAsLong(EngineField.MEMBERS) == 0)
        {
            return "the node was in a minority when its engine closed (repeat the operation on a node that reaches " +
                "the other members)";
        }
        if (missingCount <= liveCount)
        {
            return "the node was in a minority a moment ago (try again)";
        }
        return "the node is in a minority: " + missingCount + " of " + (liveCount + missingCount) + " members are " +
            "missing (restore the network or start replacements; if those members are permanently gone, run " +
            "'hearsay members forget')";
    }

    /** Returns a clause for a positive {@link EngineField#AWAITED_SEEDS}, followed by the remedy in parentheses. */
    public static String explainWait(final long awaitedCount)
    {
        return "it may be partitioned from its cluster, and starts a new one only when " + awaitedCount +
            " more of the addresses that discovery lists " + (awaitedCount == 1 ? "responds" : "respond") +
            " (restore the network, start those nodes or remove retired addresses; if no cluster is running, start " +
            "one node with hearsay.minMembers=1)";
    }
}
