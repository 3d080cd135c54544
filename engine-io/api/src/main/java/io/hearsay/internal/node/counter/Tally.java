package io.hearsay.internal.node.counter;

import java.math.BigInteger;
import java.util.concurrent.atomic.AtomicLong;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The total of one key in one window, which saturates at the limits of a long. Any thread may add to it, but only the
 * {@link Ledger} calls the setters.
 */
@NullMarked
final class Tally
{
    private final AtomicLong ownShare = new AtomicLong();
    private volatile long otherShares;
    /** The exact sum of the other shares while it exceeds a long, so that it is right again once they shrink. */
    private @Nullable BigInteger excessiveShares;
    private volatile @Nullable Page page;

    /** Adds to this process's share, and returns the new total. */
    long add(final long delta)
    {
        return saturatedSum(ownShare.accumulateAndGet(delta, Tally::saturatedSum), otherShares);
    }

    long total()
    {
        return saturatedSum(ownShare.get(), otherShares);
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

    void onOtherShareChanged(final long previous, final long current)
    {
        if (previous == current)
        {
            return;
        }

        final BigInteger before = excessiveShares == null ? BigInteger.valueOf(otherShares) : excessiveShares;
        final BigInteger sum = before.subtract(BigInteger.valueOf(previous)).add(BigInteger.valueOf(current));
        if (sum.bitLength() < Long.SIZE)
        {
            excessiveShares = null;
            otherShares = sum.longValue();
        }
        else
        {
            excessiveShares = sum;
            otherShares = sum.signum() < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
    }

    private static long saturatedSum(final long first, final long second)
    {
        final long sum = first + second;
        final boolean hasOverflowed = ((first ^ sum) & (second ^ sum)) < 0;
        if (hasOverflowed)
        {
            return first < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
        return sum;
    }
}
