package io.hearsay.internal.core.journal;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.env.WorkBudget;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.log.StallDetector;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.options.ProtocolParameters.ORIGIN_TOMBSTONES;

/**
 * Copies received and locally published messages from the in-memory log to the on-disk journal. The log retains each
 * message until it has been copied, so a slow journal can fill the log. If the log stays full for too long, messages
 * are skipped until the journal has capacity again. Skipped messages are counted in {@code journal-skipped} and
 * recorded in the journal as a gap.
 * <p>
 * Delivery does not wait for the journal. A message that was not written before a crash is fetched from peers again.
 */
public final class JournalCursor
{
    private final WorkBudget budget;
    private final CycleClock clock;
    private final Timer timer;
    private final MessageStore store;
    private final MessageLog log;
    private final MessageJournal journal;
    private final EngineCounters counters;
    private final LogCursor cursor = new LogCursor();
    private final StallDetector stall;
    private final SkippedStreams skippedStreams;
    private boolean isSuspended;
    private long skippedCount;

    /** The log positions that the journal has made durable, and that will be durable at a journal position. */
    private long durableLogPosition;
    private long syncingLogPosition;
    private long syncingPosition;

    public JournalCursor(final Env env, final MessageStore store)
    {
        budget = env.budget();
        clock = env.clock();
        timer = env.timer(TimerId.JOURNAL).handler(this::onCycle).poller(this::pollLog);
        this.store = store;
        this.log = store.log();
        this.journal = store.journal();
        counters = env.counters();
        stall = new StallDetector(log.capacity());
        skippedStreams = new SkippedStreams(journal, ORIGIN_TOMBSTONES);
        log.add(cursor, log.head());
        store.journaledPosition(this::pollDurable);
    }

    /** Returns the log position up to which the records have been journaled or skipped. */
    public long logPosition()
    {
        return cursor.position();
    }

    /** Returns true if messages have been skipped, and the journal has yet to record that. */
    public boolean isSkipping()
    {
        return isSuspended;
    }

    public long journalPosition()
    {
        return journal.position();
    }

    /** Returns true if no record is waiting for a journal that can take it. */
    public boolean isDrained()
    {
        return lag() == 0 || journal.isDiskUnavailable();
    }

    public int onCycle()
    {
        if (isSuspended && !resume())
        {
            return skip();
        }

        final int work = append();
        final boolean isBlocking = store.isBlockedBy(cursor);
        stall.onCycle(isBlocking, cursor.position(), lag() == 0, clock.nowNs());
        // Suspend journaling only if the log is still full because of messages that are waiting to be journaled. Check
        // this separately, because the stall detector can still report a stall after the journal has started to catch
        // up. If its disk is unavailable, the journal delays no publisher.
        final boolean isStalling = stall.isStalled() && isBlocking;
        if (isStalling || isBehindHungDisk())
        {
            isSuspended = true;
            return work + skip();
        }

        return work;
    }

    private boolean isBehindHungDisk()
    {
        return journal.isDiskUnavailable() && lag() > log.capacity() / 4;
    }

    private void pollLog()
    {
        if (lag() > 0 || isSkipping())
        {
            timer.retry();
        }
    }

    /** Only a pending receipt of a sole member polls. All records that arrive during a sync share the next sync. */
    private long pollDurable()
    {
        if (journal.durablePosition() >= syncingPosition)
        {
            durableLogPosition = syncingLogPosition;
            syncingLogPosition = cursor.position();
            syncingPosition = journal.position();
            journal.requestSync(syncingPosition);
        }
        return journal.durablePosition() >= syncingPosition ? syncingLogPosition : durableLogPosition;
    }

    /** Returns the number of log bytes that are waiting to be journaled. */
    public long lag()
    {
        return log.head() - cursor.position();
    }

    private int append()
    {
        final UnsafeBuffer logBuffer = log.buffer();
        int work = 0;
        while (budget.hasRemaining() && cursor.position() < log.head())
        {
            final int record = log.offset(cursor.position());
            if (needsAppend(logBuffer, record))
            {
                if (RecordDescriptor.is(logBuffer, record, RecordDescriptor.UNSIGNED))
                {
                    break;
                }
                if (!append(logBuffer, record))
                {
                    break;
                }
                work++;
            }
            else if (RecordDescriptor.isBroadcastLoss(logBuffer, record) && !appendLost(logBuffer, record))
            {
                break;
            }
            budget.spend(WorkBudget.RECORD);
            cursor.position(log.next(cursor.position()));
        }

        return work;
    }

    private boolean append(final UnsafeBuffer logBuffer, final int record)
    {
        final int batch = record + RecordDescriptor.BODY_OFFSET;
        final int length = RecordDescriptor.length(logBuffer, record) - RecordDescriptor.BODY_OFFSET;
        final int flags = RecordDescriptor.flags(logBuffer, record);
        final long position =
            journal.append(logBuffer, batch, length, (flags & RecordDescriptor.LOCAL) != 0, clock.nowMs());
        if (position < 0)
        {
            return false;
        }

        budget.spend(WorkBudget.copyCost(length));
        RecordDescriptor.flags(logBuffer, record, flags | RecordDescriptor.JOURNALED);
        counters.add(CounterDescriptor.JOURNAL_APPENDED, BatchFlyweight.count(logBuffer, batch));
        return true;
    }

    private boolean appendLost(final UnsafeBuffer logBuffer, final int record)
    {
        return journal.appendLost(
            gapOrigin(logBuffer, record),
            RecordDescriptor.first(logBuffer, record),
            RecordDescriptor.last(logBuffer, record),
            !RecordDescriptor.isReport(logBuffer, record),
            clock.nowMs());
    }

    private static long gapOrigin(final UnsafeBuffer logBuffer, final int record)
    {
        return logBuffer.getLong(record + RecordDescriptor.BODY_OFFSET + DeliveryDescriptor.GAP_ORIGIN_OFFSET);
    }

    /**
     * Returns true if a log record still has to be written to the journal. Point-to-point messages are never journaled:
     * they are tied to this node's current ID, and the ID changes on restart.
     */
    private static boolean needsAppend(final UnsafeBuffer logBuffer, final int record)
    {
        return RecordDescriptor.isReleasedBatch(logBuffer, record) &&
            !RecordDescriptor.is(logBuffer, record, RecordDescriptor.JOURNALED) &&
            !BatchFlyweight.isPointToPoint(logBuffer, record + RecordDescriptor.BODY_OFFSET);
    }

    /**
     * Resumes writing to the journal after a suspension. First appends the number of messages that were skipped, and
     * the positions of their streams. Returns false if the journal has no space for those records.
     */
    private boolean resume()
    {
        if (skippedCount > 0 && journal.appendGap(skippedCount, clock.nowMs()) < 0)
        {
            return false;
        }

        skippedCount = 0;
        isSuspended = !skippedStreams.record(clock.nowMs());
        return !isSuspended;
    }

    private int skip()
    {
        final UnsafeBuffer logBuffer = log.buffer();
        long count = 0;
        int work = 0;
        while (budget.hasRemaining() && cursor.position() < log.head())
        {
            final int record = log.offset(cursor.position());
            if (needsAppend(logBuffer, record))
            {
                final int batch = record + RecordDescriptor.BODY_OFFSET;
                count += BatchFlyweight.count(logBuffer, batch);
                skippedStreams.add(BatchFlyweight.origin(logBuffer, batch), RecordDescriptor.last(logBuffer, record));
            }
            else if (RecordDescriptor.isBroadcastLoss(logBuffer, record))
            {
                // A peer can advertise any range, so the length is capped to keep the sum from overflowing.
                skippedCount += 1 + Math.min(Integer.MAX_VALUE,
                    RecordDescriptor.last(logBuffer, record) - RecordDescriptor.first(logBuffer, record));
                if (!RecordDescriptor.isReport(logBuffer, record))
                {
                    skippedStreams.add(gapOrigin(logBuffer, record), RecordDescriptor.last(logBuffer, record));
                }
            }
            budget.spend(WorkBudget.RECORD);
            cursor.position(log.next(cursor.position()));
            work++;
        }

        skippedCount += count;
        counters.add(CounterDescriptor.JOURNAL_SKIPPED, count);
        return work;
    }
}
