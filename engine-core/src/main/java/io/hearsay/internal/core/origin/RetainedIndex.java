package io.hearsay.internal.core.origin;

import io.hearsay.internal.core.ids.SecretHash;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Maps an origin and a sequence to the log record that contains the message. The index consists of pages from a bounded
 * pool, each covering 64 consecutive sequences of one origin. A page returns to the pool when none of its messages is
 * in the log, so unused sequence ranges take no memory.
 * <p>
 * A log record can contain many messages. A page stores the record's offset only once, at the first of the record's
 * sequences that the page covers. One bit mask marks the sequences that are in the log, and another marks the sequences
 * that have a stored offset. Indexing a record therefore takes constant time per page, regardless of the number of
 * messages.
 */
public final class RetainedIndex
{
    /** Returned by lookups if the message is not in the log. */
    public static final int NOT_RETAINED = -1;

    private static final int PAGE_SHIFT = 6;
    private static final int PAGE_SIZE = 1 << PAGE_SHIFT;
    private static final int PAGE_MASK = PAGE_SIZE - 1;
    private static final int PAGE_NUMBER_BITS = 44;
    private static final int MAX_SCANNED_PAGES = 128;

    /**
     * If the index can have more pages than this, its hash map is allocated at full size. Rehashing such a large map
     * later would stall the agent thread.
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
        return (int)Math.min(1 << 21, logLength / (48 * PAGE_SIZE) + Math.min(2 * maxOrigins, logLength / 512) + 64);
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

    /**
     * Indexes a gap record (a log record that reports lost messages) under the first lost sequence. The caller must
     * check {@link #hasCapacity} first.
     */
    public void putGap(final int originIndex, final long first, final int offset)
    {
        pageToFill(originIndex, first).putGap(first, -((offset >>> 3) + 1));
    }

    /**
     * Removes a range of messages from the index. A gap record, which reports lost messages, is indexed only under its
     * first sequence and is removed with a count of 1.
     */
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

    /** Returns the offset of the gap record that starts at a sequence, or {@link #NOT_RETAINED}. */
    public int getGap(final int originIndex, final long first)
    {
        final Page page = page(originIndex, first);
        return page == null || !page.isGap(first) ? NOT_RETAINED : (-page.slotOf(first) - 1) << 3;
    }

    /**
     * Returns the lowest sequence in the given range whose message is in the log, or <code>to + 1</code> if there is
     * none.
     */
    public long next(final int originIndex, final long from, final long to)
    {
        for (long sequence = from; sequence <= to; sequence = (sequence | PAGE_MASK) + 1)
        {
            // Java takes the shift distance modulo 64, which yields the sequence's position in its 64-entry page.
            final long bits = retained(originIndex, sequence) >>> sequence;
            if (bits != 0)
            {
                return Math.min(sequence + Long.numberOfTrailingZeros(bits), to + 1);
            }
        }

        return to + 1;
    }

    /**
     * Scans backward from <code>from</code> to <code>downTo</code> and returns the highest sequence whose message is in
     * the log. Returns <code>downTo - 1</code> if no message is found within {@link #MAX_SCANNED_PAGES} index pages.
     */
    public long previous(final int originIndex, final long from, final long downTo)
    {
        long sequence = from;
        for (int i = 0; i < MAX_SCANNED_PAGES && sequence >= downTo; i++)
        {
            final long bits = retained(originIndex, sequence) << ~sequence;
            if (bits != 0)
            {
                return Math.max(sequence - Long.numberOfLeadingZeros(bits), downTo - 1);
            }
            sequence = (sequence & ~(long)PAGE_MASK) - 1;
        }

        return downTo - 1;
    }

    /**
     * Returns the last sequence of the consecutive messages in the log that start at <code>from</code>. The scan stops
     * at <code>to</code> or after {@link #MAX_SCANNED_PAGES} index pages, even if more messages follow.
     */
    public long endOfRange(final int originIndex, final long from, final long to)
    {
        long sequence = from + 1;
        for (int i = 0; i < MAX_SCANNED_PAGES && sequence <= to; i++)
        {
            final long absent = ~retained(originIndex, sequence) >>> sequence;
            if (absent != 0)
            {
                return Math.min(sequence + Long.numberOfTrailingZeros(absent) - 1, to);
            }
            sequence = (sequence | PAGE_MASK) + 1;
        }

        return Math.min(sequence - 1, to);
    }

    /**
     * Returns the first sequence of the consecutive messages in the log that end at <code>from</code>. The backward
     * scan stops at <code>downTo</code> or after {@link #MAX_SCANNED_PAGES} index pages, even if there are earlier
     * messages.
     */
    public long startOfRange(final int originIndex, final long from, final long downTo)
    {
        long sequence = from - 1;
        for (int i = 0; i < MAX_SCANNED_PAGES && sequence >= downTo; i++)
        {
            final long absent = ~retained(originIndex, sequence) << ~sequence;
            if (absent != 0)
            {
                return Math.max(sequence - Long.numberOfLeadingZeros(absent) + 1, downTo);
            }
            sequence = (sequence & ~(long)PAGE_MASK) - 1;
        }

        return Math.max(sequence + 1, downTo);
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
            pages.put(key, page);
        }

        return page;
    }

    private Page page(final int originIndex, final long sequence)
    {
        return pages.get(key(originIndex, sequence));
    }

    /** Returns the bit mask of retained messages for the index page that covers a sequence. */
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
        // The key contains only the low 44 bits of the page number. Two pages of one origin could collide only if they
        // were 2^50 sequences apart, and a receive window spans fewer than 2^30 sequences.
        return SecretHash.mix(
            (long)originIndex << PAGE_NUMBER_BITS | sequence >>> PAGE_SHIFT & (1L << PAGE_NUMBER_BITS) - 1);
    }

    /**
     * Maps 64 consecutive sequences to log offsets, with one array element per sequence. The element for a record's
     * first sequence contains <code>offset / 8 + 1</code>. The value is negated if the record reports lost messages.
     * <p>
     * Java takes shift distances modulo 64, so shifting by a sequence selects that sequence's bit in a 64-bit mask.
     */
    private static final class Page
    {
        private final int[] slots = new int[PAGE_SIZE];
        private long retained;
        private long starts;
        private Page next;

        void put(final long first, final long end, final int slot)
        {
            final long range = range(first, end);
            startAt(end);
            retained |= range;
            starts = starts & ~range | 1L << first;
            slots[(int)first & PAGE_MASK] = slot;
        }

        void putGap(final long first, final int slot)
        {
            startAt(first + 1);
            retained &= ~(1L << first);
            starts |= 1L << first;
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

        boolean isGap(final long first)
        {
            return ((starts & ~retained) >>> first & 1) != 0;
        }

        /**
         * Returns the encoded log offset of the record that contains a sequence. The sequence must be present in this
         * index page.
         */
        int slotOf(final long sequence)
        {
            final int leading = Long.numberOfLeadingZeros(starts << ~sequence);
            return slots[(int)sequence - leading & PAGE_MASK];
        }

        /**
         * Stores a record's log offset again under a sequence in the middle of the record. Normally the offset is
         * stored only under the record's first sequence. The copy lets lookups find the later messages after that first
         * index entry is removed or overwritten.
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
