package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Selects consecutive messages from a batch and copies them as a new batch, for example to fit a packet or a ring
 * record. The origin authenticator is only preserved if the whole batch is selected. Reusable and not thread-safe.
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

    /** Selects all messages except the first {@code skippedCount}. */
    public void selectRest(final DirectBuffer source, final int runOffset, final int runEnd, final int skippedCount)
    {
        wrap(source, runOffset, skippedCount);
        count = BatchFlyweight.count(source, runOffset) - skippedCount;
        isProven = skippedCount == 0 && BatchFlyweight.hasAuthenticator(source, runOffset);
        entriesLength = isProven || !BatchFlyweight.hasAuthenticator(source, runOffset) ?
            runEnd - entries : BatchFlyweight.skipEntries(source, entries, count) - entries;
    }

    /**
     * Skips {@code skippedCount} messages and selects up to {@code maxCount} messages that fit into {@code maxLength}
     * bytes, including the batch header. Always selects at least one message, even if it does not fit.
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

    /** Writes the selected messages as a new batch with the given hop count. */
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

    /** Returns the length of the batch that {@link #copyTo} writes. */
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
