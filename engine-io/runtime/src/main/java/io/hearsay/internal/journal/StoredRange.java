package io.hearsay.internal.journal;

/** The lowest and the highest sequence number of one stream in one segment. Not thread-safe. */
final class StoredRange
{
    final long origin;
    private long first = Long.MAX_VALUE;
    private long last;

    StoredRange(final long origin)
    {
        this.origin = origin;
    }

    long first()
    {
        return first;
    }

    long last()
    {
        return last;
    }

    StoredRange include(final long from, final long to)
    {
        first = Math.min(first, from);
        last = Math.max(last, to);
        return this;
    }
}
