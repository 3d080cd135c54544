package io.hearsay.internal.core.rings;

import java.util.BitSet;

import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The received fragments of one message. Each fragment is appended to a list of fixed-size pages as <code>offset (4),
 * length (4), bytes</code>. Memory is only allocated for bytes that arrive, so a sender cannot exhaust it by declaring
 * a large message length.
 */
final class PartialMessage
{
    private static final int RECORD_HEADER_LENGTH = 2 * Integer.BYTES;
    private static final int FRAGMENTS_PER_PAGE = 6;

    static final int PAGE_LENGTH = FRAGMENTS_PER_PAGE * (RECORD_HEADER_LENGTH + FragmentFlyweight.BYTES_LENGTH);

    long origin;
    long firstSequence;
    long highestSequence;
    long latestSequence;
    long activeNs;
    int length;
    int receivedLength;

    /**
     * True if reassembly of this message was abandoned. The message's state is kept so that its remaining fragments can
     * be recognized and silently discarded.
     */
    boolean isDropped;

    /** The index of this message in the {@link MessageAssembler}'s list of partially received messages. */
    int index;

    /** The next older message in the list of one publisher's partially reassembled messages. */
    PartialMessage older;

    private Page firstPage;
    private Page lastPage;

    boolean hasSpace(final int fragmentLength)
    {
        return lastPage != null && lastPage.limit + RECORD_HEADER_LENGTH + fragmentLength <= PAGE_LENGTH;
    }

    void addPage(final Page page)
    {
        page.next = null;
        page.limit = 0;
        if (lastPage == null)
        {
            firstPage = page;
        }
        else
        {
            lastPage.next = page;
        }
        lastPage = page;
    }

    /** Removes and returns one of this message's buffer pages, or returns null if none is left. */
    Page pollPage()
    {
        final Page page = firstPage;
        firstPage = page == null ? null : page.next;
        lastPage = firstPage == null ? null : lastPage;
        return page;
    }

    void append(final int offsetInMessage, final DirectBuffer source, final int offset, final int fragmentLength)
    {
        final Page page = lastPage;
        page.buffer.putInt(page.limit, offsetInMessage);
        page.buffer.putInt(page.limit + Integer.BYTES, fragmentLength);
        page.buffer.putBytes(page.limit + RECORD_HEADER_LENGTH, source, offset, fragmentLength);
        page.limit += RECORD_HEADER_LENGTH + fragmentLength;
    }

    /**
     * Reassembles the message in the target array. Returns true if the fragments cover every byte exactly once.
     *
     * @param covered scratch space that tracks the bytes that arrived out of order.
     */
    boolean copyTo(final byte[] target, final BitSet covered)
    {
        covered.clear();
        int prefixLength = 0;
        for (Page page = firstPage; page != null; page = page.next)
        {
            int record = 0;
            while (record < page.limit)
            {
                final int offset = page.buffer.getInt(record);
                final int fragmentLength = page.buffer.getInt(record + Integer.BYTES);
                page.buffer.getBytes(record + RECORD_HEADER_LENGTH, target, offset, fragmentLength);
                if (offset == prefixLength)
                {
                    prefixLength += fragmentLength;
                }
                else
                {
                    covered.set(offset, offset + fragmentLength);
                }
                record += RECORD_HEADER_LENGTH + fragmentLength;
            }
        }

        // Check that the fragments cover every byte and that their lengths sum to the message length. Together, these
        // checks rule out overlapping fragments.
        return receivedLength == length && covered.nextClearBit(prefixLength) == length;
    }

    static final class Page
    {
        private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[PAGE_LENGTH]);
        private Page next;
        private int limit;
    }
}
