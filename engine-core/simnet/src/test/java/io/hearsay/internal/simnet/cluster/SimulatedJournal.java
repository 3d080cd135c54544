package io.hearsay.internal.simnet.cluster;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.spi.MessageJournal.RangeHandler;
import io.hearsay.internal.core.spi.MessageJournal.ReadHandler;
import io.hearsay.internal.core.spi.MessageJournal.StartHandler;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An in-memory journal that survives crashes and restarts of its node. Tests can simulate a full or failed journal,
 * slow reads, a limit on pending reads, and the removal of old records.
 */
public final class SimulatedJournal implements MessageJournal
{
    private final LongSupplier clock;
    private final List<Entry> entries = new ArrayList<>();
    private final Long2ObjectHashMap<SequenceSet> accepted = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<Stored> storedByOrigin = new Long2ObjectHashMap<>();
    private final ArrayDeque<ReadRequest> pendingReads = new ArrayDeque<>();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final List<Long> gaps = new ArrayList<>();
    private final Map<Long, Long> starts = new LinkedHashMap<>();
    private final Map<Long, Long> skipped = new LinkedHashMap<>();
    private final Map<Long, Long> lostUpTo = new LinkedHashMap<>();
    private long maxLength = Long.MAX_VALUE;
    private long readDelayNs;
    private int maxPendingReads = 16;
    private boolean isFull;
    private boolean isFailed;
    private int firstStored;
    private long storedLength;
    private long position;
    private long storedCount;
    private long appendedCount;
    private long tableCount;

    private record Entry(long origin, long first, long last, boolean isLocal, byte[] batch)
    {
    }

    /** The stored sequence range of one origin, which starts after the highest evicted sequence. */
    private static final class Stored
    {
        private long from = 1;
        private long highest;
    }

    private static final class ReadRequest
    {
        private long token;
        private long origin;
        private long first;
        private long last;
        private long dueNs;
        private int next;
    }

    SimulatedJournal(final LongSupplier clock)
    {
        this.clock = clock;
    }

    /** Sets whether the journal is full and rejects all appends. */
    public void full(final boolean isExhausted)
    {
        isFull = isExhausted;
    }

    /** Makes the journal reject all appends and reads until its node restarts. */
    public void fail()
    {
        isFailed = true;
    }

    /** Sets the delay in nanoseconds between a read request and its first result. */
    public void readDelay(final long ns)
    {
        readDelayNs = ns;
    }

    /** Sets the maximum number of pending read requests. */
    public void maxPendingReads(final int count)
    {
        maxPendingReads = count;
    }

    /** Discards all pending read requests without completing them. Returns true if any request was pending. */
    public boolean dropPendingReads()
    {
        final boolean wasPending = !pendingReads.isEmpty();
        pendingReads.clear();
        return wasPending;
    }

    /** Limits the stored data to {@code length} bytes by evicting the oldest records, now and after each append. */
    public void retain(final long length)
    {
        maxLength = length;
        evict();
    }

    /** Returns the number of appended application messages, including evicted messages. */
    public long appendedCount()
    {
        return appendedCount;
    }

    /** Returns the number of appended table and member entries, which {@link #appendedCount()} excludes. */
    public long tableCount()
    {
        return tableCount;
    }

    /** Returns true if a message was appended, even if it has since been evicted. */
    public boolean wasAppended(final long origin, final long sequence)
    {
        final SequenceSet known = accepted.get(origin);
        return known != null && known.contains(sequence);
    }

    /** Returns the number of messages that are currently stored. */
    public long storedCount()
    {
        return storedCount;
    }

    /** Returns the number of stored messages that any incarnation of this journal's node published. */
    public long localCount()
    {
        return entries.subList(firstStored, entries.size()).stream()
            .filter(Entry::isLocal).mapToLong((entry) -> entry.last - entry.first + 1).sum();
    }

    /** Returns the number of missing messages for each recorded gap. */
    public List<Long> gaps()
    {
        return gaps;
    }

    /**
     * Reopens the journal when its node starts. Returns the origin, first sequence and last sequence of each appended
     * range.
     */
    List<long[]> open()
    {
        pendingReads.clear();
        isFailed = false;
        skipped.forEach(this::restoreSkipped);
        final List<long[]> ranges = new ArrayList<>();
        restore((origin, first, last) -> ranges.add(new long[]{origin, first, last}));
        return ranges;
    }

    @Override
    public void restore(final RangeHandler handler)
    {
        accepted.forEach((origin, known) -> known.forEach((first, last) -> handler.onRange(origin, first, last)));
    }

    @Override
    public void restoreStarts(final StartHandler handler)
    {
        starts.forEach(handler::onStart);
    }

    @Override
    public boolean appendStart(final long origin, final long sequence, final long timeMs)
    {
        if (sequence < 1 || accepted.containsKey(origin))
        {
            throw new AssertionError(
                "A start position must be positive and precede the origin's messages: " + Long.toHexString(origin) +
                "/" + sequence);
        }
        if (isFull || isFailed)
        {
            return false;
        }

        starts.put(origin, sequence);
        return true;
    }

    @Override
    public long append(
        final DirectBuffer buffer, final int offset, final int length, final boolean isLocal, final long timeMs)
    {
        if (isFull || isFailed)
        {
            return FULL;
        }

        final byte[] batch = new byte[length];
        buffer.getBytes(offset, batch);
        final long origin = BatchFlyweight.origin(buffer, offset);
        final long first = BatchFlyweight.firstSequence(buffer, offset);
        final long last = first + BatchFlyweight.count(buffer, offset) - 1;
        if (!accepted.computeIfAbsent(origin, (key) -> new SequenceSet()).add(first, last))
        {
            throw new AssertionError("A message was journaled twice: " + Long.toHexString(origin) + "/" + first);
        }

        final Entry entry = new Entry(origin, first, last, isLocal, batch);
        final Stored stored = storedByOrigin.computeIfAbsent(origin, (key) -> new Stored());
        stored.highest = Math.max(stored.highest, last);
        entries.add(entry);
        final boolean isTable = BatchFlyweight.isInternalTopic(BatchFlyweight.topic(buffer, offset));
        appendedCount += isTable ? 0 : last - first + 1;
        tableCount += isTable ? last - first + 1 : 0;
        storedCount += last - first + 1;
        storedLength += length;
        position += length;
        evict();
        return position;
    }

    @Override
    public long appendGap(final long count, final long timeMs)
    {
        if (isFull || isFailed)
        {
            return FULL;
        }

        gaps.add(count);
        return position;
    }

    @Override
    public boolean appendLost(
        final long origin, final long first, final long last, final boolean isFinal, final long timeMs)
    {
        if (isFull || isFailed)
        {
            return false;
        }
        if (isFinal)
        {
            (accepted.containsKey(origin) ? lostUpTo : starts).put(origin, last);
        }
        return true;
    }

    @Override
    public long restoreLostUpTo(final long origin)
    {
        return lostUpTo.getOrDefault(origin, 0L);
    }

    @Override
    public boolean appendSkipped(final long origin, final long sequence, final long timeMs)
    {
        if (isFull || isFailed)
        {
            return false;
        }

        skipped.merge(origin, sequence, Math::max);
        return true;
    }

    /** Like the real journal, serves only the messages that follow the skipped ones after a restart. */
    private void restoreSkipped(final long origin, final long last)
    {
        final SequenceSet known = accepted.computeIfAbsent(origin, (key) -> new SequenceSet());
        final Stored stored = storedByOrigin.computeIfAbsent(origin, (key) -> new Stored());
        for (long sequence = 1; sequence <= last; sequence++)
        {
            if (!known.contains(sequence))
            {
                known.add(sequence, sequence);
                stored.from = Math.max(stored.from, sequence + 1);
            }
        }
    }

    @Override
    public boolean isFailed()
    {
        return isFailed;
    }

    @Override
    public long position()
    {
        return position;
    }

    @Override
    public long storedFrom(final long origin)
    {
        final Stored stored = storedByOrigin.get(origin);
        return isFailed || stored == null || stored.highest < stored.from ? Long.MAX_VALUE : stored.from;
    }

    @Override
    public boolean requestRead(final long token, final long origin, final long first, final long last)
    {
        if (isFailed || pendingReads.size() >= maxPendingReads)
        {
            return false;
        }

        final ReadRequest request = new ReadRequest();
        request.token = token;
        request.origin = origin;
        request.first = first;
        request.last = last;
        request.dueNs = clock.getAsLong() + readDelayNs;
        request.next = firstStored;
        pendingReads.add(request);
        return true;
    }

    @Override
    public int poll(final ReadHandler handler, final int limit)
    {
        int taken = 0;
        while (!isFailed && taken < limit && !pendingReads.isEmpty() && pendingReads.peek().dueNs <= clock.getAsLong())
        {
            final ReadRequest request = pendingReads.peek();
            final Entry entry = nextOf(request);
            if (entry == null)
            {
                pendingReads.poll();
                handler.onEnd(request.token);
            }
            else
            {
                view.wrap(entry.batch);
                if (!handler.onBatch(request.token, view, 0, entry.batch.length))
                {
                    return taken;
                }
                request.next++;
            }
            taken++;
        }

        return taken;
    }

    private Entry nextOf(final ReadRequest request)
    {
        request.next = Math.max(request.next, firstStored);
        for (; request.next < entries.size(); request.next++)
        {
            final Entry entry = entries.get(request.next);
            if (entry.origin == request.origin && entry.first <= request.last && entry.last >= request.first)
            {
                return entry;
            }
        }

        return null;
    }

    private void evict()
    {
        while (storedLength > maxLength)
        {
            final Entry entry = entries.get(firstStored);
            final Stored stored = storedByOrigin.get(entry.origin);
            stored.from = Math.max(stored.from, entry.last + 1);
            storedLength -= entry.batch.length;
            storedCount -= entry.last - entry.first + 1;
            entries.set(firstStored++, null);
        }
    }
}
