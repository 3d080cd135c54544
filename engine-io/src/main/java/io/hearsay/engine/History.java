package io.hearsay.engine;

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

    /**
     * The function that moves a journal reader to the first message to replay. Null if messages are replayed from
     * memory instead of the journal.
     */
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
     * Selects the past messages that the engine still has in memory, for delivery to a newly attached client.
     *
     * @return a value to pass to {@link ClientContext#history}.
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
     * Returns a history option that makes a client replay the engine's journal from the given position. Messages that
     * have already been deleted from the journal are reported to the client as a gap. The client fails to connect if
     * the position is beyond the end of the journal.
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

        return new History(reader -> reader.seekWithin(position));
    }

    /**
     * Selects the messages to replay from the engine's journal, starting with the first message that the engine
     * accepted at or after the given time.
     *
     * @param timeMs the time in milliseconds since the epoch.
     * @return the selection of messages to replay.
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
