package io.hearsay.internal.core.table;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A query of one table's {@link SortedKeys}, which {@link ChangeFeed#advance} runs in bounded steps. It sees every
 * change that preceded its first step. An instance can be reused. Not thread-safe.
 */
@NullMarked
public abstract class KeyQuery
{
    final byte[] name;

    /** The keys that the query is reading, or null before its first step. */
    @Nullable SortedKeys keys;

    /** The head of the log at the first step. */
    long head;

    /** The result of a step. */
    public enum Status
    {
        RUNNING, FINISHED,

        /** The keys do not fit into the budget, or have been discarded. The caller must scan the table instead. */
        UNAVAILABLE
    }

    /** @param name the name of the table in UTF-8. */
    protected KeyQuery(final byte[] name)
    {
        this.name = name;
    }

    /** Makes the next step the first. */
    public final void reset()
    {
        keys = null;
    }

    /** Reads up to <code>limit</code> keys at a table time, and returns true if the query has finished. */
    protected abstract boolean read(SortedKeys sorted, long nowUs, int limit);
}
