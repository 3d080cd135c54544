package io.hearsay.internal.core.clients;

import java.util.function.LongSupplier;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.journal.JournalCursor;
import io.hearsay.internal.core.rings.DeliveryDescriptor;

/**
 * Writes journal positions into one client's delivery ring. The broadcasts before such a <em>mark</em> are those that
 * the journal has before that position. Marks pause while the journal is behind the client.
 * <p>
 * A change of the client's selection causes a mark at once. Up to that mark, a new subscription must read the journal.
 */
final class JournalMarks
{
    private static final long INTERVAL_NS = 100 * CycleClock.MS_NS;
    private static final long NONE = -1;

    private final CycleClock clock;
    private final JournalCursor journal;
    private final DeliveryRing ring;
    private final LongSupplier selectionVersion;

    /** The log position at which the next mark belongs, or {@link #NONE}. */
    private long logPosition = NONE;
    private long journalPosition;
    private long writtenPosition = NONE;
    private long writtenVersion;
    private long dueNs;

    JournalMarks(
        final CycleClock clock,
        final JournalCursor journal,
        final DeliveryRing ring,
        final LongSupplier selectionVersion)
    {
        this.clock = clock;
        this.journal = journal;
        this.ring = ring;
        this.selectionVersion = selectionVersion;
    }

    /** Writes the mark that belongs before a log position, if any. Returns false if the ring is full. */
    boolean write(final long position)
    {
        if (logPosition < position && clock.nowNs() >= dueNs())
        {
            logPosition = journal.logPosition();
            journalPosition = journal.journalPosition();
        }
        if (logPosition != position)
        {
            return true;
        }

        final int at = ring.tryClaim(DeliveryDescriptor.MARK_TYPE_ID, DeliveryDescriptor.MARK_LENGTH);
        if (at == DeliveryRing.FULL)
        {
            return false;
        }
        writtenVersion = selectionVersion.getAsLong();
        ring.buffer().putLong(at, journalPosition);
        ring.buffer().putLong(at + DeliveryDescriptor.MARK_VERSION_OFFSET, writtenVersion);
        ring.commit();
        writtenPosition = journalPosition;
        logPosition = NONE;
        dueNs = clock.nowNs() + INTERVAL_NS;
        return true;
    }

    /** Returns the time at which a client that has received everything is due a mark. */
    long deadlineNs()
    {
        return journal.lag() == 0 ? dueNs() : CycleClock.NEVER;
    }

    private long dueNs()
    {
        // A mark after unrecorded skipped messages would remove a subscription's record of processing them.
        if (journal.isSkipping())
        {
            return CycleClock.NEVER;
        }
        if (selectionVersion.getAsLong() != writtenVersion)
        {
            return clock.nowNs();
        }
        return journal.journalPosition() == writtenPosition ? CycleClock.NEVER : dueNs;
    }
}
