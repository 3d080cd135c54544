package io.hearsay.internal.journal;

import org.agrona.DirectBuffer;

/**
 * Receives journal records from a {@link JournalReader} in the order in which they were appended.
 */
public interface JournalHandler
{
    /**
     * Called with a validated message batch, encoded as in {@link io.hearsay.internal.core.wire.BatchFlyweight}. The
     * buffer is valid only during the call.
     *
     * @param position the position of the first entry. {@link JournalReader#position()} returns the end of the record.
     * @param isLocal true if the messages were published on the node that wrote the journal.
     * @param timeMs the time of the append, in milliseconds since the epoch.
     */
    void onBatch(long position, boolean isLocal, long timeMs, DirectBuffer buffer, int offset, int length);

    /**
     * Called when the reader reaches a point at which {@code count} messages are missing from the journal. These
     * messages were never written, because the journal stayed full for too long.
     */
    void onGap(long position, long count, long timeMs);

    /** Called for an inclusive range of a publisher's messages that the node could not obtain from any peer. */
    default void onLost(final long position, final long origin, final long first, final long last, final long timeMs)
    {
    }

    /** Called when the reader skips a range of positions whose records were removed or are corrupt. */
    void onSkip(long position, long nextPosition, SkipCause cause);
}
