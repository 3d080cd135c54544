package io.hearsay.internal.journal;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;

/**
 * Finds the fragmented messages of a validated batch. A message is identified by the sequence number of its first
 * fragment, which may be in an earlier batch.
 */
final class BatchFragments
{
    private BatchFragments()
    {
    }

    /** Returns the message of the batch's first fragment, or 0 if the batch has no fragments. */
    static long firstMessage(final DirectBuffer buffer, final int batch)
    {
        return find(buffer, batch, true);
    }

    /** Returns the message of the batch's last fragment, or 0 if the batch has no fragments. */
    static long lastMessage(final DirectBuffer buffer, final int batch)
    {
        return find(buffer, batch, false);
    }

    private static long find(final DirectBuffer buffer, final int batch, final boolean isFirst)
    {
        final int count = BatchFlyweight.count(buffer, batch);
        long message = 0;
        int entry = batch + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count && !(isFirst && message > 0); i++)
        {
            if (BatchFlyweight.isFragment(buffer, entry))
            {
                message = BatchFlyweight.firstSequence(buffer, batch) + i -
                    FragmentFlyweight.distance(buffer, entry + BatchFlyweight.ENTRY_HEADER_LENGTH);
            }
            entry = BatchFlyweight.skipEntries(buffer, entry, 1);
        }
        return message;
    }
}
