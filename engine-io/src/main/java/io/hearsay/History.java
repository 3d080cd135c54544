package io.hearsay;

import java.io.IOException;

import io.hearsay.internal.journal.JournalReader;

/**
 * Selects the earlier messages that a newly attached client receives before live messages. Instances are immutable.
 *
 * @see ClientContext#history
 */
public final class History
{
    private static final History IN_MEMORY = new History(null);

    /** The starting point in the journal, or null for in-memory history. */
    private final Start start;

    private interface Start
    {
        void seek(JournalReader reader) throws IOException;
    }

    private History(final Start start)
    {
        this.start = start;
    }

    /**
     * Selects the messages that the engine still retains in memory.
     *
     * @return the history selection.
     */
    public static History inMemory()
    {
        return IN_MEMORY;
    }

    /**
     * Selects all messages in the engine's journal.
     *
     * @return the history selection.
     */
    public static History inJournal()
    {
        return new History(reader -> reader.seekToBeginning());
    }

    /**
     * Selects the messages in the engine's journal, starting at a position. Messages that have already been deleted are
     * reported as a gap. Connecting fails if the position is beyond the end of the journal.
     *
     * @param position a position from {@link GossipClient#replayedPosition()} or <code>hearsay journal list</code>.
     * @return the history selection.
     * @throws IllegalArgumentException if the position is negative.
     */
    public static History inJournalFrom(final long position)
    {
        if (position < 0)
        {
            throw new IllegalArgumentException("The journal position must not be negative: " + position + ".");
        }

        return new History(reader -> reader.seekWithin(position));
    }

    /**
     * Selects the messages in the engine's journal, starting with the first message accepted at or after a given time.
     *
     * @param timeMs the time in milliseconds since the epoch.
     * @return the history selection.
     */
    public static History inJournalSince(final long timeMs)
    {
        return new History(reader -> reader.seekToTime(timeMs));
    }

    boolean isInJournal()
    {
        return start != null;
    }

    void seek(final JournalReader reader) throws IOException
    {
        start.seek(reader);
    }
}
