package io.hearsay.internal.core.table;

import org.jspecify.annotations.NullMarked;

/** Visits the keys with a prefix in ascending order, including every key that exists during the whole query. */
@NullMarked
public final class PrefixQuery extends KeyQuery
{
    private final WatchedKey prefix = new WatchedKey();
    private final WatchedKey from = new WatchedKey();
    private final SortedKeys.Visitor visitor;

    /** @param visitor runs while the feed is in use, so it must neither block nor run application code. */
    public PrefixQuery(final byte[] name, final SortedKeys.Visitor visitor)
    {
        super(name);
        this.visitor = visitor;
    }

    /** Starts again with a copy of a prefix. */
    public PrefixQuery begin(final byte[] bytes, final int offset, final int length)
    {
        reset();
        prefix.copy(bytes, offset, length);
        from.copy(bytes, offset, length);
        return this;
    }

    @Override
    protected boolean read(final SortedKeys sorted, final long nowUs, final int limit)
    {
        return sorted.visit(prefix, from, nowUs, limit, visitor);
    }
}
