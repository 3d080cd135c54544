package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Selects consecutive messages from a batch and copies them as a new batch, for example to fit a packet or a ring
 * record. A signature covers the whole batch, so it is only copied if all messages are selected. Reusable
 * and not thread-safe.
 */
public final class BatchSlice
{
    private DirectBuffer buffer;
    private int batch;
    private int skipped;
    private int entries;
    private int entriesLength;
    private int count;
    private boolean hasAuthenticator;

    /** Makes this slice cover all messages of the given batch except the first {@code skippedCount} messages. */
    public void selectRest(final DirectBuffer source, final int batchOffset, final int batchEnd, final int skippedCount)
    {
        wrap(source, batchOffset, skippedCount, entryOf(source, batchOffset, skippedCount));
        count = BatchFlyweight.count(source, batchOffset) - skippedCount;
        hasAuthenticator = skippedCount == 0 && BatchFlyweight.hasAuthenticator(source, batchOffset);
        entriesLength = hasAuthenticator || !BatchFlyweight.hasAuthenticator(source, batchOffset) ?
            batchEnd - entries : BatchFlyweight.skipEntries(source, entries, count) - entries;
    }

    /**
     * Selects consecutive messages from a batch, starting after the first {@code skippedCount} messages. The selection
     * is limited to {@code maxCount} messages and to {@code maxLength} bytes, including the batch header. At least one
     * message is selected, even if it exceeds the byte limit.
     */
    public void select(
        final DirectBuffer source,
        final int batchOffset,
        final int skippedCount,
        final int maxCount,
        final int maxLength)
    {
        selectAt(
            source, batchOffset, skippedCount, entryOf(source, batchOffset, skippedCount), maxCount, maxLength);
    }

    /** Selects messages like {@link #select}, if the offset of the first selected entry is already known. */
    public void selectAt(
        final DirectBuffer source,
        final int batchOffset,
        final int skippedCount,
        final int entry,
        final int maxCount,
        final int maxLength)
    {
        wrap(source, batchOffset, skippedCount, entry);
        int end = BatchFlyweight.skipEntries(source, entries, 1);
        hasAuthenticator = false;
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

    /** Writes the messages of this slice to the target buffer as a new batch with the given hop count. */
    public void copyTo(final MutableDirectBuffer target, final int offset, final int hops)
    {
        BatchFlyweight.copyHeader(
            target, offset, buffer, batch, BatchFlyweight.origin(buffer, batch), firstSequence(), count);
        BatchFlyweight.hops(target, offset, hops);
        BatchFlyweight.hasAuthenticator(target, offset, hasAuthenticator);
        target.putBytes(offset + BatchFlyweight.HEADER_LENGTH, buffer, entries, entriesLength);
    }

    public int count()
    {
        return count;
    }

    public long firstSequence()
    {
        return BatchFlyweight.firstSequence(buffer, batch) + skipped;
    }

    /** Returns the length of the batch that {@link #copyTo} writes. */
    public int length()
    {
        return BatchFlyweight.HEADER_LENGTH + entriesLength;
    }

    private void wrap(final DirectBuffer source, final int batchOffset, final int skippedCount, final int entry)
    {
        buffer = source;
        batch = batchOffset;
        skipped = skippedCount;
        entries = entry;
    }

    private static int entryOf(final DirectBuffer source, final int batchOffset, final int index)
    {
        return BatchFlyweight.skipEntries(source, batchOffset + BatchFlyweight.HEADER_LENGTH, index);
    }
}
