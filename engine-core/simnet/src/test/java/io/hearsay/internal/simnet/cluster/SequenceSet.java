package io.hearsay.internal.simnet.cluster;

import java.util.Arrays;

import org.agrona.collections.LongLongConsumer;

/**
 * A set of sequences, stored as sorted ranges because received sequences are almost always contiguous.
 */
final class SequenceSet
{
    private long[] firsts = new long[2];
    private long[] lasts = new long[2];
    private int count;
    private long total;

    /** Returns the number of sequences in the set. */
    long total()
    {
        return total;
    }

    /** Returns the lowest sequence, or the default value if the set is empty. */
    long lowest(final long defaultValue)
    {
        return count == 0 ? defaultValue : firsts[0];
    }

    /** Adds an inclusive range. Returns false and leaves the set unchanged if the range overlaps the set. */
    boolean add(final long first, final long last)
    {
        final int at = firstEndingFrom(first);
        if (at < count && firsts[at] <= last)
        {
            return false;
        }

        total += last - first + 1;
        final boolean joinsBefore = at > 0 && lasts[at - 1] == first - 1;
        final boolean joinsAfter = at < count && firsts[at] == last + 1;
        if (joinsBefore && joinsAfter)
        {
            lasts[at - 1] = lasts[at];
            count--;
            System.arraycopy(firsts, at + 1, firsts, at, count - at);
            System.arraycopy(lasts, at + 1, lasts, at, count - at);
        }
        else if (joinsBefore)
        {
            lasts[at - 1] = last;
        }
        else if (joinsAfter)
        {
            firsts[at] = first;
        }
        else
        {
            insert(at, first, last);
        }

        return true;
    }

    boolean contains(final long sequence)
    {
        final int at = firstEndingFrom(sequence);
        return at < count && firsts[at] <= sequence;
    }

    /** Returns true if the set contains any sequence of an inclusive range. */
    boolean overlaps(final long first, final long last)
    {
        final int at = firstEndingFrom(first);
        return at < count && firsts[at] <= last;
    }

    /** Returns the lowest sequence, starting at <code>from</code>, that is not in this set. */
    long nextMissing(final long from)
    {
        final int at = firstEndingFrom(from);
        return at < count && firsts[at] <= from ? lasts[at] + 1 : from;
    }

    /** Returns the lowest sequence, starting at <code>from</code>, that is in neither set. */
    long nextMissing(final long from, final SequenceSet other)
    {
        long next = nextMissing(from);
        while (other.contains(next))
        {
            next = nextMissing(other.nextMissing(next));
        }
        return next;
    }

    /** Passes each range to the consumer in ascending order. */
    void forEach(final LongLongConsumer consumer)
    {
        for (int i = 0; i < count; i++)
        {
            consumer.accept(firsts[i], lasts[i]);
        }
    }

    private void insert(final int at, final long first, final long last)
    {
        if (count == firsts.length)
        {
            firsts = Arrays.copyOf(firsts, 2 * count);
            lasts = Arrays.copyOf(lasts, 2 * count);
        }
        System.arraycopy(firsts, at, firsts, at + 1, count - at);
        System.arraycopy(lasts, at, lasts, at + 1, count - at);
        firsts[at] = first;
        lasts[at] = last;
        count++;
    }

    /** Returns the index of the first range that ends at or after a sequence. */
    private int firstEndingFrom(final long sequence)
    {
        if (count == 0 || lasts[count - 1] < sequence)
        {
            return count;
        }

        final int at = Arrays.binarySearch(lasts, 0, count, sequence);
        return at < 0 ? -1 - at : at;
    }
}
