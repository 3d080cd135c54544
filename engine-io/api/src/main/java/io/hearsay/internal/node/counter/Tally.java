package io.hearsay.internal.node.counter;

import java.util.concurrent.atomic.AtomicLong;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The total of one key in one window. Any thread may add to it, but only the {@link Ledger} calls the setters. */
@NullMarked
final class Tally
{
    private final AtomicLong ownShare = new AtomicLong();
    private volatile long otherShares;
    private volatile @Nullable Page page;

    /** Adds to this process's share, and returns the new total. */
    long add(final long delta)
    {
        return ownShare.addAndGet(delta) + otherShares;
    }

    long total()
    {
        return ownShare.get() + otherShares;
    }

    long ownShare()
    {
        return ownShare.get();
    }

    /** Returns the page that carries this process's share, or null if only other processes have counted the key. */
    @Nullable Page page()
    {
        return page;
    }

    void page(final Page value)
    {
        page = value;
    }

    void onOtherShareChanged(final long delta)
    {
        otherShares += delta;
    }
}
