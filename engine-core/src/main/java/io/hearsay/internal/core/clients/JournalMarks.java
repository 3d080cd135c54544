package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.journal.JournalCursor;
import io.hearsay.internal.core.rings.DeliveryDescriptor;

/**
 * Writes journal positions into one client's delivery ring. The broadcasts before such a <em>mark</em> are those that
 * the journal has before that position. Marks pause while the journal is behind the client.
 */
final class JournalMarks
{
    private static final long INTERVAL_NS = 100 * CycleClock.MS_NS;
    private static final long NONE = -1;

    private final CycleClock clock;
    private final JournalCursor journal;
    private final DeliveryRing ring;

    /** The log position at which the next mark belongs, or {@link #NONE}. */
    private long logPosition = NONE;
    private long journalPosition;
    private long writtenPosition = NONE;
    private long dueNs;

    JournalMarks(final CycleClock clock, final JournalCursor journal, final DeliveryRing ring)
    {
        this.clock = clock;
        this.journal = journal;
        this.ring = ring;
    }

    /** Writes the mark that belongs before a log position, if any. Returns false if the ring is full. */
    boolean write(final long position)
    {
        if (logPosition < position && clock.nowNs() >= dueNs && hasNewPosition())
        {
            logPosition = journal.logPosition();
            journalPosition = journal.journalPosition();
        }
        if (logPosition != position)
        {
            return true;
        }

        final int at = ring.tryClaim(DeliveryDescriptor.MARK_TYPE_ID, Long.BYTES);
        if (at == DeliveryRing.FULL)
        {
            return false;
        }
        ring.buffer().putLong(at, journalPosition);
        ring.commit();
        writtenPosition = journalPosition;
        logPosition = NONE;
        dueNs = clock.nowNs() + INTERVAL_NS;
        return true;
    }

    /** Returns the time at which a client that has received everything is due a mark. */
    long deadlineNs()
    {
        return hasNewPosition() && journal.lag() == 0 ? dueNs : CycleClock.NEVER;
    }

    /** A mark after unrecorded skipped messages would remove a subscription's record of processing them. */
    private boolean hasNewPosition()
    {
        return journal.journalPosition() != writtenPosition && !journal.isSkipping();
    }
}
