package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Part of a run: as many of its messages as fit into a packet or a ring's record, copied as a run of its own. Only with
 * all of them it keeps its proof. Reusable; one thread.
 */
public final class BatchSlice
{
    private DirectBuffer buffer;
    private int run;
    private int skipped;
    private int entries;
    private int entriesLength;
    private int count;
    private boolean isProven;

    /** Selects all messages but the first {@code skippedCount}. */
    public void selectRest(final DirectBuffer source, final int runOffset, final int runEnd, final int skippedCount)
    {
        wrap(source, runOffset, skippedCount);
        count = BatchFlyweight.count(source, runOffset) - skippedCount;
        isProven = skippedCount == 0 && BatchFlyweight.hasAuthenticator(source, runOffset);
        entriesLength = isProven || !BatchFlyweight.hasAuthenticator(source, runOffset) ?
            runEnd - entries : BatchFlyweight.skipEntries(source, entries, count) - entries;
    }

    /**
     * Selects the messages behind the first {@code skippedCount} that fit into {@code maxLength}, header included: at
     * least one, even if it is longer, and at most {@code maxCount}.
     */
    public void select(
        final DirectBuffer source,
        final int runOffset,
        final int skippedCount,
        final int maxCount,
        final int maxLength)
    {
        wrap(source, runOffset, skippedCount);
        int end = BatchFlyweight.skipEntries(source, entries, 1);
        isProven = false;
        count = 1;
        while (count < maxCount)
        {
            final int next = BatchFlyweight.skipEntries(source, end, 1);
            if (BatchFlyweight.HEADER_LENGTH + next - entries > maxLength)
            {
                break;
            }
            end = next;
            count++;
        }
        entriesLength = end - entries;
    }

    /** Copies the selected messages as a run. */
    public void copyTo(final MutableDirectBuffer target, final int offset, final int hops)
    {
        BatchFlyweight.copyHeader(
            target, offset, buffer, run, BatchFlyweight.origin(buffer, run), firstSequence(), count);
        BatchFlyweight.hops(target, offset, hops);
        BatchFlyweight.hasAuthenticator(target, offset, isProven);
        target.putBytes(offset + BatchFlyweight.HEADER_LENGTH, buffer, entries, entriesLength);
    }

    public int count()
    {
        return count;
    }

    public long firstSequence()
    {
        return BatchFlyweight.firstSequence(buffer, run) + skipped;
    }

    /** Length of the run that {@link #copyTo} writes. */
    public int length()
    {
        return BatchFlyweight.HEADER_LENGTH + entriesLength;
    }

    private void wrap(final DirectBuffer source, final int runOffset, final int skippedCount)
    {
        buffer = source;
        run = runOffset;
        skipped = skippedCount;
        entries = BatchFlyweight.skipEntries(source, runOffset + BatchFlyweight.HEADER_LENGTH, skippedCount);
    }
}
