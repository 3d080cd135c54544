package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.node.Shortage;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Appends accepted and own messages to the journal in the order of the log: a cursor, so the log keeps them until the
 * journal has room. If the log refuses messages because of that for too long, the journal is cut off like a slow
 * client, and holds nothing up until it has room again. The messages passed meanwhile are counted
 * ({@code journal-skipped}), and a gap is appended before the next one. Nothing waits for a failed journal.
 */
public final class JournalCursor
{
    private static final int RECORDS_PER_CYCLE = 256;
    private static final int SKIPPED_PER_CYCLE = 4_096;

    private final NodeState node;
    private final MessageJournal journal;
    private final LogCursor cursor = new LogCursor();
    private final Stall stall;
    private boolean isCutOff;
    private long skippedCount;

    public JournalCursor(final NodeState node)
    {
        this.node = node;
        journal = node.journal;
        stall = new Stall(node.settings.get(EngineOption.CLIENT_LIVENESS_TIMEOUT), node.log.capacity());
        node.log.add(cursor, node.log.head());
    }

    public int onCycle()
    {
        if (journal.isFailed() || isCutOff && !resume())
        {
            return skip();
        }

        final int work = append();
        final boolean isBlocking = node.shortage != Shortage.NONE && node.log.isBlockedBy(cursor);
        // once cut off, it counts as stalled until it has passed a quarter of the log, but passes only what it must
        if (stall.onCycle(isBlocking, cursor.position(), node.nowNs) && isBlocking)
        {
            isCutOff = true;
            node.counters.increment(CounterDescriptor.JOURNAL_TIMEOUTS);
            return work + skip();
        }

        return work;
    }

    /** Position of the first record that is neither in the journal nor passed over. */
    long position()
    {
        return cursor.position();
    }

    /** Number of bytes in the log that are not in the journal yet. */
    public long lag()
    {
        return node.log.head() - cursor.position();
    }

    private int append()
    {
        final UnsafeBuffer log = node.log.buffer();
        int work = 0;
        for (int i = 0; i < RECORDS_PER_CYCLE && cursor.position() < node.log.head(); i++)
        {
            final int record = node.log.offset(cursor.position());
            if (isToAppend(log, record))
            {
                if (!append(log, record))
                {
                    node.counters.increment(CounterDescriptor.JOURNAL_BACK_PRESSURED);
                    break;
                }
                work++;
            }
            cursor.position(node.log.next(cursor.position()));
        }

        return work;
    }

    private boolean append(final UnsafeBuffer log, final int record)
    {
        final int run = record + RecordDescriptor.BODY_OFFSET;
        final int length = RecordDescriptor.length(log, record) - RecordDescriptor.BODY_OFFSET;
        final int flags = RecordDescriptor.flags(log, record);
        final long position = journal.append(log, run, length, (flags & RecordDescriptor.LOCAL) != 0, node.nowMs);
        if (position < 0)
        {
            return false;
        }

        RecordDescriptor.flags(log, record, flags | RecordDescriptor.JOURNALED);
        node.counters.add(CounterDescriptor.JOURNAL_APPENDED, BatchFlyweight.count(log, run));
        return true;
    }

    /**
     * A record that was moved to the head is in the journal already, unless it was passed over. Messages to one node
     * are not journaled: the next life of this node has another id, and must not give them to anybody.
     */
    private static boolean isToAppend(final UnsafeBuffer log, final int record)
    {
        return RecordDescriptor.kind(log, record) == RecordDescriptor.BATCH &&
            !RecordDescriptor.is(log, record, RecordDescriptor.JOURNALED) &&
            !BatchFlyweight.isPointToPoint(log, record + RecordDescriptor.BODY_OFFSET);
    }

    /** Appends a gap for the messages passed over. Returns false if there is no room for that. */
    private boolean resume()
    {
        if (skippedCount > 0 && journal.appendGap(skippedCount, node.nowMs) < 0)
        {
            return false;
        }

        skippedCount = 0;
        isCutOff = false;
        return true;
    }

    private int skip()
    {
        final UnsafeBuffer log = node.log.buffer();
        long count = 0;
        int work = 0;
        while (work < SKIPPED_PER_CYCLE && cursor.position() < node.log.head())
        {
            final int record = node.log.offset(cursor.position());
            if (isToAppend(log, record))
            {
                count += BatchFlyweight.count(log, record + RecordDescriptor.BODY_OFFSET);
            }
            cursor.position(node.log.next(cursor.position()));
            work++;
        }

        skippedCount += count;
        node.counters.add(CounterDescriptor.JOURNAL_SKIPPED, count);
        return work;
    }
}
