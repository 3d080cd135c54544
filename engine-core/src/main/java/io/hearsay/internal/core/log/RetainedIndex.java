package io.hearsay.internal.core.log;

import io.hearsay.internal.core.hash.SecretHash;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Finds the log record that contains a message, given the message's stream and sequence number.
 * <p>
 * The index consists of pages from a bounded pool. A page has one slot for each of 64 consecutive sequence numbers of
 * one stream. The page returns to the pool when all of its messages have left the log.
 * <p>
 * A record can contain many messages and so cover many slots of a page. Only the first of those slots stores the
 * record's offset, so indexing takes constant time per page. One bit mask marks the slots that store an offset. A
 * second bit mask marks the slots whose messages are in the log.
 */
public final class RetainedIndex
{
    /** Returned by lookups if the message is not in the log. */
    public static final int NOT_RETAINED = -1;

    /** The average message length in bytes at which the index and the log fill up together. */
    public static final int BYTES_PER_MESSAGE = 48;

    private static final int PAGE_SHIFT = 6;
    private static final int PAGE_SIZE = 1 << PAGE_SHIFT;
    private static final int PAGE_MASK = PAGE_SIZE - 1;
    private static final int PAGE_NUMBER_BITS = 44;

    /**
     * The threshold for preallocating the hash map of index pages. If the index can hold more pages than this, the map
     * is allocated at full size instead of growing on demand. Rehashing a large map would stall the agent thread.
     */
    private static final int MAX_GROWN_PAGES = 1_024;

    private final Long2ObjectHashMap<Page> pages;
    private Page free;
    private int freeCount;

    public RetainedIndex(final int pageCount)
    {
        final int capacity = pageCount > MAX_GROWN_PAGES ? (int)(pageCount / Hashing.DEFAULT_LOAD_FACTOR) + 1 : 0;
        pages = new Long2ObjectHashMap<>(capacity, Hashing.DEFAULT_LOAD_FACTOR);
        freeCount = pageCount;
    }

    /**
     * Returns the number of index pages for a log whose messages average 48 bytes. With shorter messages, the index
     * fills before the log does, and records are evicted earlier.
     */
    public static int pageCount(final long logLength, final long maxOrigins)
    {
        return (int)Math.min(
            1 << 21, logLength / (BYTES_PER_MESSAGE * PAGE_SIZE) + Math.min(2 * maxOrigins, logLength / 512) + 64);
    }

    /** Returns true if enough pages are free to index a batch with the given number of messages. */
    public boolean hasCapacity(final int count)
    {
        return freeCount >= (count >>> PAGE_SHIFT) + 2;
    }

    /** Indexes the record at a log offset. The caller must check {@link #hasCapacity} first. */
    public void put(final int originIndex, final long first, final int count, final int offset)
    {
        final long end = first + count;
        for (long sequence = first; sequence < end; sequence = (sequence | PAGE_MASK) + 1)
        {
            pageToFill(originIndex, sequence).put(sequence, endInPage(sequence, end), (offset >>> 3) + 1);
        }
    }

    /** Removes a range of messages from the index. */
    public void remove(final int originIndex, final long first, final int count)
    {
        final long end = first + count;
        for (long sequence = first; sequence < end; sequence = (sequence | PAGE_MASK) + 1)
        {
            final long key = key(originIndex, sequence);
            final Page page = pages.get(key);
            if (page != null)
            {
                page.remove(sequence, endInPage(sequence, end));
                if (page.starts == 0)
                {
                    pages.remove(key);
                    page.next = free;
                    free = page;
                    freeCount++;
                }
            }
        }
    }

    /** Returns the offset of the log record that contains a message, or {@link #NOT_RETAINED}. */
    public int get(final int originIndex, final long sequence)
    {
        final Page page = page(originIndex, sequence);
        return page == null || !page.isRetained(sequence) ? NOT_RETAINED : (page.slotOf(sequence) - 1) << 3;
    }

    /**
     * Returns the lowest sequence number in the given range whose message is in the log, or {@code to + 1} if there is
     * none. The cost is limited by the size of the index, however long the range is.
     */
    public long next(final int originIndex, final long from, final long to)
    {
        int lookups = pages.size();
        for (long sequence = from; sequence <= to; sequence = (sequence | PAGE_MASK) + 1)
        {
            // Java takes shift distances modulo 64, so this moves the sequence number's bit to bit 0.
            final long bits = retained(originIndex, sequence) >>> sequence;
            if (bits != 0)
            {
                return Math.min(sequence + Long.numberOfTrailingZeros(bits), to + 1);
            }
            if (lookups-- == 0)
            {
                return Math.min(searchPages(originIndex, sequence), to + 1);
            }
        }
        return to + 1;
    }

    private long searchPages(final int originIndex, final long after)
    {
        long lowest = Long.MAX_VALUE;
        for (final Page page : pages.values())
        {
            if (page.originIndex == originIndex && page.firstSequence > after && page.retained != 0)
            {
                lowest = Math.min(lowest, page.firstSequence + Long.numberOfTrailingZeros(page.retained));
            }
        }
        return lowest;
    }

    /** Returns the lowest sequence number at or after {@code from} whose message is not in the log. */
    public long nextAbsent(final int originIndex, final long from)
    {
        long sequence = from;
        long absent = ~retained(originIndex, sequence) >>> sequence;
        while (absent == 0)
        {
            sequence = (sequence | PAGE_MASK) + 1;
            absent = ~retained(originIndex, sequence);
        }
        return sequence + Long.numberOfTrailingZeros(absent);
    }

    int pagesInUse()
    {
        return pages.size();
    }

    private Page pageToFill(final int originIndex, final long sequence)
    {
        final long key = key(originIndex, sequence);
        Page page = pages.get(key);
        if (page == null)
        {
            page = free == null ? new Page() : free;
            free = page.next;
            freeCount--;
            page.originIndex = originIndex;
            page.firstSequence = sequence & ~PAGE_MASK;
            pages.put(key, page);
        }

        return page;
    }

    private Page page(final int originIndex, final long sequence)
    {
        return pages.get(key(originIndex, sequence));
    }

    /**
     * Returns a bit mask for the aligned block of 64 sequence numbers that contains {@code sequence}. A bit is set if
     * the corresponding message is in the log.
     */
    private long retained(final int originIndex, final long sequence)
    {
        final Page page = page(originIndex, sequence);
        return page == null ? 0 : page.retained;
    }

    private static long endInPage(final long sequence, final long end)
    {
        return Math.min(end, (sequence | PAGE_MASK) + 1);
    }

    private static long key(final int originIndex, final long sequence)
    {
        // The lookup key of an index page uses only the low 44 bits of the page number. This cannot cause a collision.
        // Two pages of one stream would have to be at least 2^50 sequence numbers apart to share a key, but a
        // receive window spans fewer than 2^41 sequence numbers.
        return SecretHash.mix(
            (long)originIndex << PAGE_NUMBER_BITS | sequence >>> PAGE_SHIFT & (1L << PAGE_NUMBER_BITS) - 1);
    }

    /**
     * Maps 64 consecutive sequence numbers to log offsets, with one array slot per number. A record's offset is stored
     * as <code>offset / 8 + 1</code> in the slot of its first sequence number.
     * <p>
     * The bit masks have one bit per sequence number. {@code 1L << sequence} selects that bit, because Java takes shift
     * distances modulo 64.
     */
    private static final class Page
    {
        private final int[] slots = new int[PAGE_SIZE];
        private long retained;
        private long starts;
        private int originIndex;
        private long firstSequence;
        private Page next;

        void put(final long first, final long end, final int slot)
        {
            final long range = range(first, end);
            startAt(end);
            retained |= range;
            starts = starts & ~range | 1L << first;
            slots[(int)first & PAGE_MASK] = slot;
        }

        void remove(final long first, final long end)
        {
            final long range = range(first, end);
            startAt(end);
            retained &= ~range;
            starts &= ~range;
        }

        boolean isRetained(final long sequence)
        {
            return (retained >>> sequence & 1) != 0;
        }

        /**
         * Returns the encoded log offset of the record that contains the given sequence number. The sequence number
         * must be present in this index page.
         */
        int slotOf(final long sequence)
        {
            final int leading = Long.numberOfLeadingZeros(starts << ~sequence);
            return slots[(int)sequence - leading & PAGE_MASK];
        }

        /**
         * Stores a message's log offset in the message's own index slot. Normally, all messages of a log record are
         * found through the slot of the record's first message. After this call, the given message and the later
         * messages of its record can be found even if that first slot is cleared.
         */
        private void startAt(final long sequence)
        {
            final boolean isOtherPage = (sequence & PAGE_MASK) == 0;
            if (!isOtherPage && ((retained & ~starts) >>> sequence & 1) != 0)
            {
                slots[(int)sequence & PAGE_MASK] = slotOf(sequence);
                starts |= 1L << sequence;
            }
        }

        private static long range(final long first, final long end)
        {
            return -1L << first & -1L >>> -end;
        }
    }
}
