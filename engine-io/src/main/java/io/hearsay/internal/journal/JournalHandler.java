package io.hearsay.internal.journal;

import org.agrona.DirectBuffer;

/** Receives the contents of a journal from a {@link JournalReader}, in order. */
public interface JournalHandler
{
    /**
     * Accepted messages, as a valid {@link io.hearsay.internal.core.wire.BatchFlyweight} with its entries, during the
     * call.
     *
     * @param position of the record; {@link JournalReader#position()} is behind it.
     * @param isOwn whether a client of the journal's engine published them.
     * @param timeMs when they were appended, in milliseconds since the epoch.
     */
    void onRun(long position, boolean isOwn, long timeMs, DirectBuffer buffer, int offset, int length);

    /** Messages are missing here, because there was no room for too long. */
    void onGap(long position, long count, long timeMs);

    /** The reader skipped everything from one position to another. */
    void onSkip(long position, long nextPosition, SkipCause cause);
}
