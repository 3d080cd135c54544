package io.hearsay.internal.core.rings;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.function.IntPredicate;

import io.hearsay.internal.core.ids.SecretHash;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reassembles fragmented messages. Each fragment arrives once, in any order and interleaved with other messages.
 * <p>
 * Fragments are stored in fixed-size pages from a pool, and a complete message is copied to a reused output buffer. If
 * a new fragment exceeds its publisher's memory quota or the pool is exhausted, that publisher's oldest incomplete
 * message is dropped. Messages from other publishers are only dropped after being idle for {@link #IDLE_TIMEOUT_NS}.
 * Every dropped message is reported. Not thread-safe.
 */
public final class MessageAssembler
{
    /** Maximum memory for buffering fragments, in bytes. Less is used if the heap is small. */
    public static final int MAX_CAPACITY = 128 * 1024 * 1024;

    /**
     * The time without a new fragment after which a partially received message may be evicted to make space for other
     * publishers' messages. After this time, the missing fragments are unlikely to arrive, because the engine requests
     * them only until {@code gapTimeout} expires. The default {@code gapTimeout} is much shorter than this time.
     */
    static final long IDLE_TIMEOUT_NS = 60_000_000_000L;

    /**
     * The maximum number of partially received messages per publisher. The limit bounds the linear search that finds
     * the message to which a fragment belongs.
     */
    static final int MAX_MESSAGES_PER_ORIGIN = 1_024;

    /** The number of bytes needed to reassemble one message of the maximum length, including storage overhead. */
    private static final int MIN_QUOTA = FragmentFlyweight.MAX_MESSAGE_LENGTH / 16 * 17;
    private static final long SWEEP_INTERVAL_NS = 1_000_000_000L;

    private final int maxPages;
    private final int maxPagesPerOrigin;
    private final IntPredicate heapBudget;
    private final NanoClock clock;
    private final GapConsumer gaps;
    private final Long2ObjectHashMap<OriginUsage> usageByOrigin = new Long2ObjectHashMap<>();
    private final ArrayList<PartialMessage> open = new ArrayList<>();
    private final ArrayDeque<OriginUsage> freeUsages = new ArrayDeque<>(0);
    private final ArrayDeque<PartialMessage> freeMessages = new ArrayDeque<>(0);
    private final ArrayDeque<PartialMessage.Page> freePages = new ArrayDeque<>(0);
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private byte[] output = {};
    private BitSet covered;
    private int allocatedPages;
    private long sweptNs;
    private PartialMessage complete;

    /** Callback for messages that could not be reassembled. */
    @FunctionalInterface
    public interface GapConsumer
    {
        /**
         * Reports a message that could not be reassembled, because it exceeded a memory limit or its fragments were
         * inconsistent.
         *
         * @param first the sequence number of the first fragment.
         * @param last the highest sequence number among the received fragments.
         */
        void onIncomplete(long origin, long first, long last);
    }

    /**
     * Creates an assembler that buffers fragments in a pool of fixed-size pages, which are allocated on demand.
     *
     * @param capacity the pool capacity in bytes. One publisher may use half of the pool, or up to seven eighths if
     *     necessary to fit a message of the maximum length.
     * @param heapBudget returns true if the given number of bytes may be allocated on the heap.
     * @param clock the clock for timing out incomplete messages. It is read about once per filled page.
     */
    public MessageAssembler(
        final int capacity, final IntPredicate heapBudget, final NanoClock clock, final GapConsumer gaps)
    {
        maxPages = capacity / PartialMessage.PAGE_LENGTH;
        maxPagesPerOrigin = Math.max(capacity / 2, Math.min(MIN_QUOTA, capacity / 8 * 7)) / PartialMessage.PAGE_LENGTH;
        this.heapBudget = heapBudget;
        this.clock = clock;
        this.gaps = gaps;
    }

    /**
     * Adds a fragment and returns true if it completes a message. The message is then available from {@link #message()}
     * until the next call. After consuming the message, call {@link #release()}. To postpone the message instead, add
     * the same fragment again later.
     */
    public boolean add(
        final long origin, final long sequence, final DirectBuffer buffer, final int fragment, final int length)
    {
        if (length > BatchFlyweight.MAX_PAYLOAD_LENGTH ||
            !FragmentFlyweight.isValid(buffer, fragment, length, sequence))
        {
            return false;
        }

        // Copy the header fields and validate the copies below, because the writer can change shared memory at any
        // time.
        final int offset = FragmentFlyweight.offsetInMessage(buffer, fragment);
        final int messageLength = FragmentFlyweight.messageLength(buffer, fragment);
        final long first = sequence - FragmentFlyweight.distance(buffer, fragment);
        final int bytesLength = length - FragmentFlyweight.HEADER_LENGTH;
        final PartialMessage message = findOrOpen(origin, first, messageLength);
        if (message == null)
        {
            gaps.onIncomplete(origin, first, sequence);
            return false;
        }
        if (message.receivedLength > 0 && message.receivedLength == message.length)
        {
            return sequence == message.latestSequence && (message == complete || finish(message));
        }

        message.latestSequence = sequence;
        message.highestSequence = Math.max(message.highestSequence, sequence);
        if (!message.isDropped)
        {
            if (messageLength == message.length && FragmentFlyweight.isWithin(offset, bytesLength, messageLength) &&
                (message.hasSpace(bytesLength) || addPage(message)))
            {
                message.append(offset, buffer, fragment + FragmentFlyweight.HEADER_LENGTH, bytesLength);
            }
            else
            {
                releasePages(message);
                report(message);
            }
        }

        message.receivedLength += bytesLength;
        return message.receivedLength >= message.length && finish(message);
    }

    /**
     * Handles the engine's report that it will not deliver the journaled fragments of a message. The message is
     * dropped, and its remaining fragments are neither stored nor reported to the {@link GapConsumer}.
     *
     * @return true if the caller must report the message.
     */
    public boolean onInterrupted(final long origin, final long first)
    {
        final PartialMessage message = findOrOpen(origin, first, FragmentFlyweight.MAX_MESSAGE_LENGTH);
        if (message == null)
        {
            return true;
        }
        if (message.isDropped)
        {
            return false;
        }

        releasePages(message);
        message.isDropped = true;
        message.activeNs = clock.nanoTime();
        return true;
    }

    /** Returns the reassembled message. The capacity of the buffer equals the message length. */
    public UnsafeBuffer message()
    {
        return view;
    }

    /** Returns the length of the complete message. */
    public int length()
    {
        return complete.length;
    }

    /** Returns the sequence number of the reassembled message, which is the sequence number of its last fragment. */
    public long sequence()
    {
        return complete.highestSequence;
    }

    /** Releases the pooled memory of the message that was just reassembled. */
    public void release()
    {
        remove(complete);
    }

    /** Drops and reports all partially received messages. Call this method at the end of the input. */
    public void dropIncomplete()
    {
        while (!open.isEmpty())
        {
            evict(open.get(0));
        }
    }

    private boolean finish(final PartialMessage message)
    {
        complete = null;
        if (message.isDropped || !ensureOutput(message.length) || !message.copyTo(output, covered))
        {
            evict(message);
            return false;
        }

        view.wrap(output, 0, message.length);
        complete = message;
        return true;
    }

    private boolean ensureOutput(final int length)
    {
        final int capacity = BitUtil.findNextPositivePowerOfTwo(length);
        final int growth = capacity - output.length;
        if (growth > 0 && reserveOutput(growth + growth / Byte.SIZE))
        {
            covered = new BitSet(capacity);
            output = new byte[capacity];
        }

        return length <= output.length;
    }

    /**
     * Reserves heap memory for the buffer that holds a reassembled message. This buffer shares a heap budget with a
     * pool of pages that store fragments. If the budget is exhausted, this method frees unused pages. Without that
     * step, the pool could keep the whole budget, and the message could never be delivered.
     */
    private boolean reserveOutput(final int length)
    {
        if (heapBudget.test(length))
        {
            return true;
        }

        final int pageCount = length / PartialMessage.PAGE_LENGTH + 1;
        if (freePages.size() < pageCount)
        {
            return false;
        }
        for (int i = 0; i < pageCount; i++)
        {
            freePages.pop();
        }
        allocatedPages -= pageCount;
        return true;
    }

    /** Finds or creates the reassembly state of a message. Returns null if too many messages are incomplete. */
    private PartialMessage findOrOpen(final long origin, final long first, final int length)
    {
        final OriginUsage usage = usage(origin);
        PartialMessage oldest = null;
        int count = 0;
        for (PartialMessage message = usage == null ? null : usage.newest; message != null; message = message.older)
        {
            if (message.firstSequence == first)
            {
                return message;
            }
            oldest = message;
            count++;
        }

        if (count >= Math.min(MAX_MESSAGES_PER_ORIGIN, maxPagesPerOrigin))
        {
            evict(oldest);
        }
        else if (open.size() >= maxPages)
        {
            evictIdle(clock.nanoTime());
        }

        return open.size() < maxPages ? open(origin, first, length) : null;
    }

    private PartialMessage open(final long origin, final long first, final int length)
    {
        OriginUsage usage = usage(origin);
        if (usage == null)
        {
            usage = freeUsages.isEmpty() ? new OriginUsage() : freeUsages.pop();
            usageByOrigin.put(SecretHash.mix(origin), usage);
        }

        final PartialMessage message = freeMessages.isEmpty() ? new PartialMessage() : freeMessages.pop();
        message.origin = origin;
        message.firstSequence = first;
        message.highestSequence = first;
        message.length = length;
        message.receivedLength = 0;
        message.isDropped = false;
        message.index = open.size();
        message.older = usage.newest;
        usage.newest = message;
        open.add(message);
        return message;
    }

    private boolean addPage(final PartialMessage message)
    {
        final OriginUsage usage = usage(message.origin);
        message.activeNs = clock.nanoTime();
        while (usage.pageCount >= maxPagesPerOrigin || !ensureFreePage(message.activeNs))
        {
            PartialMessage oldest = null;
            for (PartialMessage other = usage.newest; other != null; other = other.older)
            {
                oldest = other == message || other.isDropped ? oldest : other;
            }
            if (oldest == null)
            {
                return false;
            }
            releasePages(oldest);
            report(oldest);
        }

        message.addPage(freePages.pop());
        usage.pageCount++;
        return true;
    }

    private boolean ensureFreePage(final long nowNs)
    {
        if (freePages.isEmpty())
        {
            if (allocatedPages < maxPages && heapBudget.test(PartialMessage.PAGE_LENGTH))
            {
                freePages.push(new PartialMessage.Page());
                allocatedPages++;
            }
            else
            {
                evictIdle(nowNs);
            }
        }

        return !freePages.isEmpty();
    }

    private void evictIdle(final long nowNs)
    {
        if (Math.abs(nowNs - sweptNs) < SWEEP_INTERVAL_NS)
        {
            return;
        }

        for (int i = open.size() - 1; i >= 0; i--)
        {
            if (nowNs - open.get(i).activeNs >= IDLE_TIMEOUT_NS)
            {
                evict(open.get(i));
            }
        }
        sweptNs = nowNs;
    }

    private void evict(final PartialMessage message)
    {
        remove(message);
        report(message);
    }

    /**
     * Reports a dropped message to the {@link GapConsumer}, unless that message has already been reported. The consumer
     * can throw, so finish updating the assembler's state before calling this method.
     */
    private void report(final PartialMessage message)
    {
        if (!message.isDropped)
        {
            message.isDropped = true;
            gaps.onIncomplete(message.origin, message.firstSequence, message.highestSequence);
        }
    }

    private void releasePages(final PartialMessage message)
    {
        final OriginUsage usage = usage(message.origin);
        for (PartialMessage.Page page = message.pollPage(); page != null; page = message.pollPage())
        {
            freePages.push(page);
            usage.pageCount--;
        }
        complete = message == complete ? null : complete;
    }

    private void remove(final PartialMessage message)
    {
        releasePages(message);
        final OriginUsage usage = usage(message.origin);
        usage.unlink(message);
        if (usage.newest == null)
        {
            freeUsages.push(usageByOrigin.remove(SecretHash.mix(message.origin)));
        }

        final PartialMessage last = open.remove(open.size() - 1);
        if (last != message)
        {
            last.index = message.index;
            open.set(last.index, last);
        }
        freeMessages.push(message);
    }

    private OriginUsage usage(final long origin)
    {
        return usageByOrigin.get(SecretHash.mix(origin));
    }

    /**
     * The fragmented messages from one publisher that are still being reassembled, and the number of buffer pages that
     * they occupy.
     */
    private static final class OriginUsage
    {
        private PartialMessage newest;
        private int pageCount;

        private void unlink(final PartialMessage message)
        {
            if (newest == message)
            {
                newest = message.older;
                return;
            }

            PartialMessage newer = newest;
            while (newer.older != message)
            {
                newer = newer.older;
            }
            newer.older = message.older;
        }
    }
}
