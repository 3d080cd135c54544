package io.hearsay.internal.core.log;

import org.agrona.collections.Hashing;
import org.jspecify.annotations.NullMarked;

/**
 * A bounded, uniform sample of the records that were appended to a log, by adaptive sampling (Flajolet, 1990). A record
 * is selected if the low bits of the hash of its position are zero. Whenever the sample is full, one more bit must be
 * zero, which removes about half of the records. The selection does not depend on the order of the records, so a
 * publisher that sends its topics in a fixed sequence does not bias the sample.
 */
@NullMarked
public final class RecordSample
{
    public static final int CAPACITY = 128;

    private final long[] positions = new long[CAPACITY];
    private int count;
    private int mask;

    void onAppend(final long position)
    {
        if (isSelected(position))
        {
            add(position);
        }
    }

    public int count()
    {
        return count;
    }

    /** Returns the position of a record, which may have been evicted. The positions ascend. */
    public long position(final int index)
    {
        return positions[index];
    }

    /** Returns the number of appended records that each record of the sample represents. */
    public long weight()
    {
        return Integer.toUnsignedLong(mask) + 1;
    }

    public void clear()
    {
        count = 0;
        mask = 0;
    }

    private void add(final long position)
    {
        if (count == CAPACITY)
        {
            thin();
        }
        if (count < CAPACITY && isSelected(position))
        {
            positions[count++] = position;
        }
    }

    private void thin()
    {
        mask = mask << 1 | 1;
        count = 0;
        for (final long position : positions)
        {
            if (isSelected(position))
            {
                positions[count++] = position;
            }
        }
    }

    private boolean isSelected(final long position)
    {
        return (Hashing.hash(position) & mask) == 0;
    }
}
