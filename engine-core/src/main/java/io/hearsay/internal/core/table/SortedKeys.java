package io.hearsay.internal.core.table;

import java.util.ArrayList;
import java.util.Arrays;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import static io.hearsay.internal.core.table.TableReader.NO_DEADLINE;

/**
 * The keys of one table that have a value, in the order of the strings that they encode. A key has a deadline, and can
 * have an attachment, which every change of the key clears. Not thread-safe.
 * <p>
 * The keys are packed into pages, like the leaves of a B+ tree, so a key needs little more memory than its bytes, and
 * only a page that grows or splits allocates.
 */
@NullMarked
public final class SortedKeys
{
    private static final int PAGE_CAPACITY = 64;

    /** The heap usage of a page in bytes, without its keys and deadlines. It includes the attachments' references. */
    private static final int PAGE_OVERHEAD = 128 + PAGE_CAPACITY * (Character.BYTES + Integer.BYTES);

    /** There is always a page, and only a sole page can be empty. */
    private final ArrayList<Page> pages = new ArrayList<>();
    private int size;
    private long heapLength;

    /** No key expires before this time. */
    private long earliestUs = NO_DEADLINE;

    /** Receives the keys of a range. */
    public interface Visitor
    {
        /** Handles a key, whose bytes are valid only during the call, and returns its next attachment. */
        @Nullable Object onKey(byte[] bytes, int offset, int length, @Nullable Object attachment);
    }

    private static final class Page
    {
        /** Key <code>i</code> starts at <code>starts[i]</code>, and ends where the next one starts. */
        private final char[] starts = new char[PAGE_CAPACITY + 1];
        private final @Nullable Object[] attachments = new Object[PAGE_CAPACITY];
        private byte[] bytes = new byte[0];

        /** Is null until a key has a deadline. */
        private long @Nullable [] deadlinesUs;
        private long earliestUs = NO_DEADLINE;
        private int count;

        /** Only keeps the compiler from removing the loads of a prefetch. */
        private boolean prefetchResult;

        /** Returns the index of a key, or <code>-(insertion point) - 1</code>. */
        int indexOf(final byte[] key, final int offset, final int length)
        {
            int low = 0;
            int high = count - 1;
            while (low <= high)
            {
                final int middle = low + high >>> 1;
                final int order = compareAt(middle, key, offset, length);
                if (order == 0)
                {
                    return middle;
                }
                if (order < 0)
                {
                    low = middle + 1;
                }
                else
                {
                    high = middle - 1;
                }
            }
            return -low - 1;
        }

        int compareAt(final int index, final byte[] key, final int offset, final int length)
        {
            final int start = starts[index];
            final int ownLength = starts[index + 1] - start;
            final int at = Arrays.mismatch(bytes, start, start + ownLength, key, offset, offset + length);
            if (at < 0 || at == ownLength || at == length)
            {
                return ownLength - length;
            }
            return rank(bytes[start + at]) - rank(key[offset + at]);
        }

        boolean startsWith(final int index, final WatchedKey prefix)
        {
            final int start = starts[index];
            final int length = prefix.length();
            return starts[index + 1] - start >= length &&
                Arrays.equals(bytes, start, start + length, prefix.bytes(), prefix.offset(), prefix.offset() + length);
        }

        /** Touches the attachments in a short loop, in which the processor overlaps their cache misses. */
        void prefetchAttachments(final int first)
        {
            boolean result = false;
            for (int i = first; i < count; i++)
            {
                result |= attachments[i] instanceof Page;
            }
            prefetchResult = result;
        }

        void insert(final int index, final byte[] key, final int offset, final int length)
        {
            final int end = starts[count] + length;
            if (end > bytes.length)
            {
                bytes = Arrays.copyOf(bytes, end + end / 4);
            }
            shift(index, 1, length);
            System.arraycopy(key, offset, bytes, starts[index], length);
        }

        void remove(final int index)
        {
            shift(index + 1, -1, starts[index] - starts[index + 1]);
            attachments[count] = null;
        }

        /** Moves the keys from an index on by one place and by a number of bytes. */
        private void shift(final int from, final int places, final int length)
        {
            System.arraycopy(bytes, starts[from], bytes, starts[from] + length, starts[count] - starts[from]);
            System.arraycopy(starts, from, starts, from + places, count + 1 - from);
            System.arraycopy(attachments, from, attachments, from + places, count - from);
            if (deadlinesUs != null)
            {
                System.arraycopy(deadlinesUs, from, deadlinesUs, from + places, count - from);
            }
            count += places;
            for (int i = from + places; i <= count; i++)
            {
                starts[i] = (char)(starts[i] + length);
            }
        }

        /** Moves the upper half of a full page to a new page. */
        Page split()
        {
            final int half = PAGE_CAPACITY / 2;
            final Page upper = new Page();
            upper.bytes = Arrays.copyOfRange(bytes, starts[half], starts[count]);
            upper.count = half;
            for (int i = 0; i < half; i++)
            {
                upper.starts[i + 1] = (char)(starts[half + i + 1] - starts[half]);
                upper.attachments[i] = attachments[half + i];
                upper.deadlineUs(i, deadlineUs(half + i));
                attachments[half + i] = null;
            }
            bytes = Arrays.copyOf(bytes, starts[half]);
            count = half;
            return upper;
        }

        long deadlineUs(final int index)
        {
            return deadlinesUs == null ? NO_DEADLINE : deadlinesUs[index];
        }

        void deadlineUs(final int index, final long deadlineUs)
        {
            if (deadlinesUs == null && deadlineUs != NO_DEADLINE)
            {
                deadlinesUs = new long[PAGE_CAPACITY];
                Arrays.fill(deadlinesUs, NO_DEADLINE);
            }
            if (deadlinesUs != null)
            {
                deadlinesUs[index] = deadlineUs;
                earliestUs = Math.min(earliestUs, deadlineUs);
            }
        }

        /** Counts the expired keys, and makes {@link #earliestUs} exact. */
        int expiredCount(final long nowUs)
        {
            int expiredCount = 0;
            earliestUs = NO_DEADLINE;
            for (int i = 0; i < count; i++)
            {
                earliestUs = Math.min(earliestUs, deadlineUs(i));
                expiredCount += deadlineUs(i) <= nowUs ? 1 : 0;
            }
            return expiredCount;
        }

        int heapLength()
        {
            return PAGE_OVERHEAD + bytes.length + (deadlinesUs == null ? 0 : PAGE_CAPACITY * Long.BYTES);
        }
    }

    SortedKeys()
    {
        pages.add(new Page());
        heapLength = PAGE_OVERHEAD;
    }

    /** Strings are ordered by UTF-16, in which the supplementary characters precede U+E000 to U+FFFF. */
    private static int rank(final byte utf8)
    {
        final int value = Byte.toUnsignedInt(utf8);
        return value == 0xEE || value == 0xEF ? value + 0x100 : value;
    }

    /** Returns the number of keys, including the expired ones. */
    int size()
    {
        return size;
    }

    /** Returns the number of keys that have not expired at a table time. */
    public int size(final long nowUs)
    {
        int count = size;
        if (earliestUs <= nowUs)
        {
            earliestUs = NO_DEADLINE;
            for (int i = 0; i < pages.size(); i++)
            {
                final Page page = pages.get(i);
                count -= page.earliestUs <= nowUs ? page.expiredCount(nowUs) : 0;
                earliestUs = Math.min(earliestUs, page.earliestUs);
            }
        }
        return count;
    }

    /** Returns true if a key is present, and has not expired at a table time. */
    public boolean contains(final byte[] key, final int offset, final int length, final long nowUs)
    {
        final Page page = pages.get(pageOf(key, offset, length));
        final int index = page.indexOf(key, offset, length);
        return index >= 0 && page.deadlineUs(index) > nowUs;
    }

    /** Estimates the heap usage in bytes, without the attached objects. */
    long heapLength()
    {
        return heapLength;
    }

    /** Adds a key or replaces its deadline, and clears its attachment. */
    void put(final byte[] key, final int offset, final int length, final long deadlineUs)
    {
        final int pageIndex = pageOf(key, offset, length);
        Page page = pages.get(pageIndex);
        int index = page.indexOf(key, offset, length);
        if (index < 0 && page.count == PAGE_CAPACITY)
        {
            heapLength -= page.heapLength();
            final Page upper = page.split();
            pages.add(pageIndex + 1, upper);
            heapLength += page.heapLength() + upper.heapLength();
            if (-index - 1 > page.count)
            {
                index += page.count;
                page = upper;
            }
        }

        heapLength -= page.heapLength();
        if (index < 0)
        {
            index = -index - 1;
            page.insert(index, key, offset, length);
            size++;
        }
        page.attachments[index] = null;
        page.deadlineUs(index, deadlineUs);
        earliestUs = Math.min(earliestUs, deadlineUs);
        heapLength += page.heapLength();
    }

    void remove(final byte[] key, final int offset, final int length)
    {
        final int pageIndex = pageOf(key, offset, length);
        final Page page = pages.get(pageIndex);
        final int index = page.indexOf(key, offset, length);
        if (index >= 0)
        {
            page.remove(index);
            size--;
            if (page.count == 0 && pages.size() > 1)
            {
                pages.remove(pageIndex);
                heapLength -= page.heapLength();
            }
        }
    }

    /**
     * Visits up to <code>limit</code> keys with a prefix in ascending order, and skips those that have expired.
     *
     * @param from the lowest key to visit, which must own its bytes. It receives the key with which to continue.
     * @return true if the range has no further keys.
     */
    boolean visit(
        final WatchedKey prefix, final WatchedKey from, final long nowUs, final int limit, final Visitor visitor)
    {
        int pageIndex = pageOf(from.bytes(), from.offset(), from.length());
        final int found = pages.get(pageIndex).indexOf(from.bytes(), from.offset(), from.length());
        int remaining = limit;
        for (int first = found < 0 ? -found - 1 : found; pageIndex < pages.size(); pageIndex++, first = 0)
        {
            final Page page = pages.get(pageIndex);
            final boolean endsInRange = page.count > 0 && page.startsWith(page.count - 1, prefix);
            if (endsInRange)
            {
                page.prefetchAttachments(first);
            }
            for (int i = first; i < page.count; i++)
            {
                final int start = page.starts[i];
                final int length = page.starts[i + 1] - start;
                if (!endsInRange && !page.startsWith(i, prefix))
                {
                    return true;
                }
                if (remaining-- == 0)
                {
                    from.copy(page.bytes, start, length);
                    return false;
                }
                if (page.deadlineUs(i) > nowUs)
                {
                    final Object attachment = page.attachments[i];
                    final Object next = visitor.onKey(page.bytes, start, length, attachment);
                    if (next != attachment)
                    {
                        page.attachments[i] = next;
                    }
                }
            }
        }
        return true;
    }

    /** Returns the index of the last page whose first key is not above a key, or else of the first page. */
    private int pageOf(final byte[] key, final int offset, final int length)
    {
        int low = 0;
        int high = pages.size() - 1;
        while (low < high)
        {
            final int middle = low + high + 1 >>> 1;
            if (pages.get(middle).compareAt(0, key, offset, length) <= 0)
            {
                low = middle;
            }
            else
            {
                high = middle - 1;
            }
        }
        return low;
    }
}
