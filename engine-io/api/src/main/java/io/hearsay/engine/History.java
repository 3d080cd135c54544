package io.hearsay.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Selects the earlier messages that a newly attached client receives before live messages. Instances are immutable.
 *
 * @see ClientContext#history
 */
public final class History
{
    /** The source of the messages. */
    public enum Kind
    {
        /** The messages that the engine still has in memory. */
        IN_MEMORY,

        /** All messages in the journal. */
        IN_JOURNAL,

        /** The messages in the journal from a position. */
        FROM_POSITION,

        /** The messages in the journal since a time. */
        SINCE_TIME
    }

    private final Kind kind;
    private final long start;

    private History(final Kind kind, final long start)
    {
        this.kind = kind;
        this.start = start;
    }

    /**
     * Selects the past messages that the engine still has in memory, for delivery to a newly attached client.
     *
     * @return a value to pass to {@link ClientContext#history}.
     */
    public static History inMemory()
    {
        return new History(Kind.IN_MEMORY, 0);
    }

    /**
     * Selects all messages in the engine's journal.
     *
     * @return the history selection.
     */
    public static History inJournal()
    {
        return new History(Kind.IN_JOURNAL, 0);
    }

    /**
     * Returns a history option that makes a client replay the engine's journal from the given position. Messages that
     * have already been deleted from the journal are reported to the client as a gap. The client fails to connect if
     * the position is beyond the end of the journal. It also fails if the position is from a client that had read other
     * records, because the journal has since been replaced or has lost its end. {@link #inJournalSince} still works.
     *
     * @param position a position from {@link GossipClient#replayedPosition()} or <code>hearsay journal list</code>.
     * @return the history option.
     * @throws IllegalArgumentException if the position is negative.
     */
    public static History inJournalFrom(final long position)
    {
        if (position < 0)
        {
            throw new IllegalArgumentException("The journal position must not be negative: " + position + ".");
        }

        return new History(Kind.FROM_POSITION, position);
    }

    /**
     * Selects the messages to replay from the engine's journal, starting with the first message that the engine
     * accepted at or after the given time.
     *
     * @param time the time, accurate to a millisecond.
     * @return the selection of messages to replay.
     */
    public static History inJournalSince(final Instant time)
    {
        Objects.requireNonNull(time, "time");
        // The conversion saturates, so that Instant.MIN and Instant.MAX work.
        return new History(Kind.SINCE_TIME, TimeUnit.MILLISECONDS.convert(Duration.between(Instant.EPOCH, time)));
    }

    /**
     * Returns the kind of this selection.
     *
     * @return the kind.
     */
    public Kind kind()
    {
        return kind;
    }

    /**
     * Returns the journal position at which the selection starts.
     *
     * @return the position, or 0 unless the kind is {@link Kind#FROM_POSITION}.
     */
    public long position()
    {
        return kind == Kind.FROM_POSITION ? start : 0;
    }

    /**
     * Returns the time at which the selection starts.
     *
     * @return the time in milliseconds since the epoch, or 0 unless the kind is {@link Kind#SINCE_TIME}.
     */
    public long sinceMs()
    {
        return kind == Kind.SINCE_TIME ? start : 0;
    }
}
