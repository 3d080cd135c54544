package io.hearsay.internal.core.table;

import java.util.Arrays;
import java.util.function.LongPredicate;

import org.agrona.DirectBuffer;

/**
 * Decides which entries are visible, and tracks when {@link TableMaintenance} must next review each segment. One time
 * per segment needs no memory per entry, and a segment takes only microseconds to review.
 */
final class EntryLifetimes
{
    private final DirectBuffer memory;
    private final TableLayout layout;
    private final TableClock clock;
    private final VersionVector vector;
    private final long[] dueUs;
    private LongPredicate isAlive = id -> false;
    private LongPredicate mayBeRunning = id -> false;
    private long earliestDueUs = Long.MAX_VALUE;
    private boolean hasEphemeralValues;

    EntryLifetimes(
        final DirectBuffer memory, final TableLayout layout, final TableClock clock, final VersionVector vector)
    {
        this.memory = memory;
        this.layout = layout;
        this.clock = clock;
        this.vector = vector;
        dueUs = new long[layout.maxSegments];
        Arrays.fill(dueUs, Long.MAX_VALUE);
    }

    /** Sets the functions that recognize the IDs of this node and of its live peers, whose entries are visible. */
    void owners(final LongPredicate isLocalId, final LongPredicate isLivePeer, final LongPredicate mayBeRunning)
    {
        isAlive = isLocalId.or(isLivePeer);
        this.mayBeRunning = mayBeRunning;
    }

    boolean isAlive(final long nodeId)
    {
        return isAlive.test(nodeId);
    }

    /** Returns true for an ephemeral value whose owner is absent here, but may be live for the other members. */
    boolean isPartitioned(final DirectBuffer buffer, final int entry)
    {
        final long writer = EntryFlyweight.writer(buffer, entry);
        return EntryFlyweight.isEphemeral(buffer, entry) && !EntryFlyweight.isStandIn(buffer, entry) &&
            !isPresent(writer) && mayBeRunning.test(writer);
    }

    boolean isHidden(final DirectBuffer buffer, final int entry)
    {
        return isExpired(buffer, entry) ||
            EntryFlyweight.isEphemeral(buffer, entry) && !isPresent(EntryFlyweight.writer(buffer, entry));
    }

    boolean isExpired(final DirectBuffer buffer, final int entry)
    {
        return EntryFlyweight.hasExpiry(buffer, entry) && EntryFlyweight.expiry(buffer, entry) <= clock.nowUs();
    }

    /** All entries of one owner follow the same verdict, which changes only in {@link #updatePresence}. */
    private boolean isPresent(final long id)
    {
        final WriterState writer = vector.find(id);
        return writer != null && writer.hasEphemeralValues() ? writer.isPresent() : isAlive.test(id);
    }

    /** Registers a value before it is counted for its writer. */
    void onStored(final int record, final WriterState writer)
    {
        final int entry = TableRecord.entry(record);
        if (EntryFlyweight.hasExpiry(memory, entry))
        {
            schedule(record, EntryFlyweight.expiry(memory, entry));
        }
        if (EntryFlyweight.isEphemeral(memory, entry))
        {
            if (!writer.hasEphemeralValues())
            {
                // The value of an absent writer is visible while its key waits for a remaining owner.
                final boolean isPresent = !TableRecord.isHidden(memory, record) && isAlive(writer.id());
                if (isPresent != writer.isPresent() || writer.absentSinceUs() == 0)
                {
                    writer.presence(isPresent, clock.nowUs());
                }
            }
            hasEphemeralValues = true;
            // The record may be a relocated copy of one that was awaiting review.
            schedule(record, clock.nowUs());
        }
    }

    /** Schedules a review of the segment that contains a record. */
    void schedule(final int record, final long timeUs)
    {
        final int segment = layout.segmentIndexAt(record);
        dueUs[segment] = Math.min(dueUs[segment], timeUs);
        earliestDueUs = Math.min(earliestDueUs, timeUs);
    }

    void reviewAll()
    {
        Arrays.fill(dueUs, Long.MIN_VALUE);
        earliestDueUs = Long.MIN_VALUE;
    }

    /** Returns the earliest time at which a segment is due. */
    long earliestDueUs()
    {
        return earliestDueUs;
    }

    boolean hasEphemeralValues()
    {
        return hasEphemeralValues;
    }

    /** Returns true if any segment is due. The caller must then call {@link #takeIfDue} for every segment in use. */
    boolean beginReview()
    {
        final boolean isDue = earliestDueUs <= clock.nowUs();
        if (isDue)
        {
            earliestDueUs = Long.MAX_VALUE;
        }
        return isDue;
    }

    /** Returns true if a segment is due. The caller must then schedule its remaining entries again. */
    boolean takeIfDue(final int segment)
    {
        final boolean isDue = dueUs[segment] <= clock.nowUs();
        if (isDue)
        {
            dueUs[segment] = Long.MAX_VALUE;
        }
        earliestDueUs = Math.min(earliestDueUs, dueUs[segment]);
        return isDue;
    }

    /**
     * Applies the failure detector's verdicts, and marks the entries of owners that have been absent too long as
     * evicted. Returns true if it has marked any.
     */
    boolean updatePresence(final long maxAbsenceUs)
    {
        final int count = hasEphemeralValues ? vector.writerCount() : 0;
        boolean isChanged = false;
        boolean hasEvicted = false;
        hasEphemeralValues = false;
        for (int i = 0; i < count; i++)
        {
            final WriterState writer = vector.writerAt(i);
            if (writer.hasEphemeralValues())
            {
                hasEphemeralValues = true;
                if (isAlive.test(writer.id()) != writer.isPresent())
                {
                    writer.presence(!writer.isPresent(), clock.nowUs());
                    isChanged = true;
                }
                hasEvicted |= !writer.isPresent() && !clock.isProvisional() &&
                    clock.nowUs() - writer.absentSinceUs() >= maxAbsenceUs && !mayBeRunning.test(writer.id()) &&
                    writer.evictAll();
            }
        }
        if (isChanged || hasEvicted)
        {
            reviewAll();
        }
        return hasEvicted;
    }
}
