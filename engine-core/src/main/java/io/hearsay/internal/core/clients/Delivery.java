package io.hearsay.internal.core.clients;

import java.util.ArrayDeque;

import io.hearsay.internal.core.clients.BroadcastFilter.Verdict;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.WorkBudget;
import io.hearsay.internal.core.journal.JournalCursor;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.membership.MemberChange;
import io.hearsay.internal.core.membership.MemberSource;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.SelectionDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Copies the log to one client's delivery ring. The log has the messages, gaps and membership events in the order in
 * which the client must see them, so a cursor suffices. A snapshot of the member list precedes the first record.
 */
final class Delivery
{
    /** The result of {@link #onCycle} if it wrote nothing because the ring is full. */
    static final int BACK_PRESSURED = -1;

    private final WorkBudget budget;
    private final MessageLog log;
    private final UnsafeBuffer buffer;
    private final DeliveryRing ring;
    private final MemberSource members;
    private final TopicFilter topics;

    /** Is null unless the client can change its selection. */
    private final BroadcastFilter filter;

    /** Is null unless the client tracks the journal. */
    private final JournalMarks marks;
    private final long clientId;
    private final boolean deliversLocal;
    private final LogCursor cursor;
    private final MissedMessages missed;
    private final DeliveryLatency latency;
    private final long attachedAt;
    private final long start;
    private final ArrayDeque<MemberChange> snapshot = new ArrayDeque<>(0);

    /** The log position of the latest snapshot, which replaces the membership events before it. */
    private long snapshotPosition;
    private boolean needsSnapshot = true;

    /** The number of entries of the batch at the cursor that have been delivered or filtered out. */
    private int passedCount;
    private int deliveredCount;
    /** Is true if the client reads the broadcasts from the journal, or if the engine is closing. */
    private boolean omitsBroadcasts;
    /** The position in the ring after the last point-to-point message. */
    private long pointToPointEnd;

    Delivery(
        final Env env,
        final MessageLog log,
        final ClientPort port,
        final DeliveryRing ring,
        final MemberSource members,
        final TopicFilter topics,
        final JournalCursor journal)
    {
        budget = env.budget();
        this.log = log;
        this.ring = ring;
        this.members = members;
        this.topics = topics;
        buffer = log.buffer();
        filter = port.selection() == null ? null : new BroadcastFilter(port.selection(), buffer);
        marks = journal != null && port.tracksJournal() ?
            new JournalMarks(env.clock(), journal, ring, this::selectionVersion) : null;
        clientId = port.id();
        deliversLocal = port.deliversLocal();
        omitsBroadcasts = port.replays();
        attachedAt = log.head();
        start = port.fromRetained() && !omitsBroadcasts ? log.tail() : attachedAt;
        missed = new MissedMessages(env.counters(), ring);
        latency = new DeliveryLatency(env, log);
        cursor = new LogCursor(this::onUnreadEvicted);
        cursor.preventsEviction(!port.skipsWhenSlow());
        log.add(cursor, start);
        writeSnapshot(); // The client's first poll returns the members.
    }

    /** Returns the cursor that marks the oldest log record that this client still needs. */
    LogCursor cursor()
    {
        return cursor;
    }

    /** Returns true if the delivery has nothing to do until records are appended to the log. */
    boolean isIdle()
    {
        return cursor.position() == log.head() && missed.isReported() && !needsSnapshot && snapshot.isEmpty();
    }

    /** Stops delivering broadcasts, and stops holding up the log. */
    void omitBroadcasts()
    {
        omitsBroadcasts = true;
        if (passedCount <= 0 || !isBatchForClient(log.offset(cursor.position())))
        {
            passedCount = 0;
        }
        cursor.preventsEviction(false);
    }

    /** Returns true if the client has yet to read a point-to-point message. */
    boolean hasUnreadPointToPoint()
    {
        return cursor.position() < log.pointToPointEnd() || ring.position() - ring.used() < pointToPointEnd;
    }

    /** Unregisters the cursor, so that the log no longer retains records for this client. */
    void close()
    {
        log.remove(cursor);
    }

    /** Returns the time at which an idle delivery has something to write. */
    long deadlineNs()
    {
        return marks == null ? CycleClock.NEVER : marks.deadlineNs();
    }

    /** Copies records to the ring within the budget. Returns the number of messages, or {@link #BACK_PRESSURED}. */
    int onCycle()
    {
        if (!missed.report() || !writeSnapshot())
        {
            return BACK_PRESSURED;
        }

        deliveredCount = 0;
        while (budget.hasRemaining() && writeMark() && cursor.position() < log.head())
        {
            if (!write(log.offset(cursor.position())))
            {
                return deliveredCount == 0 && ring.isBlocked() ? BACK_PRESSURED : deliveredCount;
            }
            budget.spend(WorkBudget.RECORD);
            cursor.position(log.next(cursor.position()));
        }
        return deliveredCount;
    }

    /** A mark cannot be placed inside a batch. */
    private boolean writeMark()
    {
        return marks == null || passedCount > 0 || marks.write(cursor.position());
    }

    private boolean writeSnapshot()
    {
        if (needsSnapshot && snapshot.isEmpty())
        {
            snapshot.addAll(members.snapshot());
            snapshotPosition = log.head();
            needsSnapshot = false;
        }
        while (!snapshot.isEmpty() && ring.writeMember(snapshot.peek()))
        {
            snapshot.remove();
        }
        return snapshot.isEmpty() && !needsSnapshot;
    }

    /** Returns true if the cursor may pass a record. */
    private boolean write(final int record)
    {
        return switch (RecordDescriptor.kind(buffer, record))
        {
            case RecordDescriptor.BATCH -> !isBatchForClient(record) || writeBatch(record);
            case RecordDescriptor.GAP -> !isGapForClient(record) || ring.writeGap(buffer, record);
            case RecordDescriptor.MEMBER -> !isEventForClient(record) || writeEvent(record);
            default -> true;
        };
    }

    /** A client that follows the journal reads all broadcasts and their gaps there. */
    private boolean isBatchForClient(final int record)
    {
        final int batch = record + RecordDescriptor.BODY_OFFSET;
        final boolean isLocal = RecordDescriptor.is(buffer, record, RecordDescriptor.LOCAL);
        final boolean isAddressed = BatchFlyweight.isPointToPoint(buffer, batch) ? !isLocal :
            !omitsBroadcasts && (deliversLocal || !RecordDescriptor.isPublishedBy(buffer, record, clientId));
        return isAddressed && RecordDescriptor.isReleasedBatch(buffer, record) &&
            !BatchFlyweight.isInternalTopic(BatchFlyweight.topic(buffer, batch));
    }

    private boolean isGapForClient(final int record)
    {
        final boolean isBroadcast = RecordDescriptor.isBroadcastLoss(buffer, record) ||
            RecordDescriptor.gapCause(buffer, record) == DeliveryDescriptor.GAP_CAUSE_INCOMPLETE;
        return !(omitsBroadcasts && isBroadcast) && (RecordDescriptor.isReport(buffer, record) ?
            RecordDescriptor.isReportFor(buffer, record, clientId) :
            !RecordDescriptor.isDuplicate(buffer, record, start));
    }

    private boolean isEventForClient(final int record)
    {
        return log.position(record) >= snapshotPosition &&
            !RecordDescriptor.isDuplicate(buffer, record, snapshotPosition);
    }

    /** Writes each run of subscribed entries as a batch, or as several batches if it exceeds a ring record. */
    private boolean writeBatch(final int record)
    {
        final int batch = record + RecordDescriptor.BODY_OFFSET;
        final int count = BatchFlyweight.count(buffer, batch);
        final boolean isHistory = cursor.position() < attachedAt;
        int entry = BatchFlyweight.skipEntries(buffer, batch + BatchFlyweight.HEADER_LENGTH, passedCount);
        final long ringPosition = ring.position();
        final Verdict verdict = isFiltered(batch) ? filter.verdict(batch) : Verdict.ALL;
        final boolean isFiltered = verdict == Verdict.PER_ENTRY;
        while (passedCount < count && verdict != Verdict.NONE)
        {
            final int run =
                topics.isAll() && !isFiltered ? count - passedCount : countRun(batch, entry, count, isFiltered);
            final int written = run == 0 ? 0 : ring.writeEntries(buffer, record, passedCount, entry, run, isHistory);
            if (run > 0 && written == 0)
            {
                return false;
            }
            final int passed = Math.max(1, written);
            passedCount += passed;
            deliveredCount += written;
            if (passedCount < count)
            {
                entry = BatchFlyweight.skipEntries(buffer, entry, passed);
            }
        }
        passedCount = 0;
        budget.spend(WorkBudget.copyCost(RecordDescriptor.length(buffer, record)));
        if (BatchFlyweight.isPointToPoint(buffer, batch) && ring.position() != ringPosition)
        {
            pointToPointEnd = ring.position();
        }
        latency.onDelivered(record, attachedAt);
        return true;
    }

    /** Returns the number of consecutive entries that the client wants, from the first that has not been passed. */
    private int countRun(final int batch, final int first, final int count, final boolean isFiltered)
    {
        int index = passedCount;
        for (int entry = first; index < count && isWanted(batch, index, entry, isFiltered); index++)
        {
            entry = BatchFlyweight.skipEntries(buffer, entry, 1);
        }

        return index - passedCount;
    }

    private int countUndelivered(final int batch)
    {
        final boolean isFiltered = isFiltered(batch);
        int count = 0;
        int entry = batch + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < BatchFlyweight.count(buffer, batch); i++)
        {
            count += i >= passedCount && isWanted(batch, i, entry, isFiltered) ? 1 : 0;
            entry = BatchFlyweight.skipEntries(buffer, entry, 1);
        }

        return count;
    }

    /** The client gets every point-to-point message, because it reports those that have no subscriber. */
    private boolean isFiltered(final int batch)
    {
        return selectionVersion() != SelectionDescriptor.ALL_TOPICS && !BatchFlyweight.isPointToPoint(buffer, batch);
    }

    private long selectionVersion()
    {
        return filter == null ? SelectionDescriptor.ALL_TOPICS : filter.version();
    }

    private boolean isWanted(final int batch, final int index, final int entry, final boolean isFiltered)
    {
        return (topics.isAll() || topics.isSubscribed(BatchFlyweight.entryTopic(buffer, batch, entry))) &&
            (!isFiltered || filter.accepts(batch, index, entry));
    }

    private boolean writeEvent(final int record)
    {
        final int body = record + RecordDescriptor.BODY_OFFSET;
        if (!RecordDescriptor.is(buffer, record, RecordDescriptor.PROVISIONAL))
        {
            return ring.writeMember(buffer, body, record + RecordDescriptor.length(buffer, record) - body);
        }

        final MemberChange join = members.completeJoin(buffer.getLong(body + DeliveryDescriptor.MEMBER_ID_OFFSET));
        return join != null && ring.writeMember(join);
    }

    private void onUnreadEvicted(final int record)
    {
        final byte kind = RecordDescriptor.kind(buffer, record);
        if (kind == RecordDescriptor.MEMBER)
        {
            needsSnapshot |= log.position(record) >= snapshotPosition;
        }
        else if (kind == RecordDescriptor.GAP && isGapForClient(record))
        {
            missed.add(RecordDescriptor.last(buffer, record) - RecordDescriptor.first(buffer, record) + 1);
        }
        else if (kind == RecordDescriptor.BATCH && isBatchForClient(record))
        {
            missed.add(countUndelivered(record + RecordDescriptor.BODY_OFFSET));
        }
        passedCount = 0;
    }
}
