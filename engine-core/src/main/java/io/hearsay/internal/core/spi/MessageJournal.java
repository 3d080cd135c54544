package io.hearsay.internal.core.spi;

import org.agrona.DirectBuffer;

/**
 * Persistent storage that retains accepted messages for longer than the in-memory log. Only the agent thread calls
 * these methods. They do not block or allocate, except for {@link #restore}, which runs before the first duty cycle.
 * Disk I/O happens in the background, and its results are polled.
 * <p>
 * A position is a byte count since the journal was created. Positions increase monotonically, even across restarts.
 */
public interface MessageJournal
{
    /** Result of {@link #append}: nothing was written, because the disk is full or cannot keep up. */
    long FULL = -1;

    /**
     * Reports the sequence ranges that were accepted before the restart, including messages that have since been
     * deleted. Called once, before any other method. Ranges are grouped by origin, starting with the least recently
     * active origin. Within an origin they are ascending, and neither overlapping nor adjacent.
     */
    void restore(RangeHandler handler);

    /**
     * Appends a {@linkplain io.hearsay.internal.core.wire.BatchFlyweight batch} and returns the position after it, or
     * {@link #FULL}.
     *
     * @param isLocal true if a client of this engine published the batch.
     * @param timeMs the current time in epoch milliseconds.
     */
    long append(DirectBuffer buffer, int offset, int length, boolean isLocal, long timeMs);

    /**
     * Records that {@code count} accepted messages were skipped because the journal was full for too long. Returns the
     * position after the record, or {@link #FULL}.
     */
    long appendGap(long count, long timeMs);

    /**
     * Returns true if the journal has failed. A failed journal neither stores nor serves messages until the node
     * restarts.
     */
    default boolean isFailed()
    {
        return false;
    }

    /** Returns the position after the last appended or restored record. */
    long position();

    /**
     * Returns the lowest sequence from which all journaled messages of an origin are still stored, or
     * {@link Long#MAX_VALUE} if none are stored. The value increases as old messages are deleted.
     */
    long storedFrom(long origin);

    /**
     * Requests an asynchronous read of an inclusive sequence range. {@link #poll} returns results in request order and
     * omits messages that have been deleted. The caller must abandon a read that times out or is overtaken by a later
     * read.
     *
     * @param token the request ID, which must be higher than all previous tokens.
     * @return false if too many reads are pending, in which case the caller should retry later.
     */
    boolean requestRead(long token, long origin, long first, long last);

    /** Passes up to {@code limit} batches and read completions to the handler, and returns their number. */
    int poll(ReadHandler handler, int limit);

    /** Receives the sequence ranges that are restored from the journal at startup. */
    @FunctionalInterface
    interface RangeHandler
    {
        /** Reports an inclusive range of sequences that were accepted before the restart. */
        void onRange(long origin, long first, long last);
    }

    /** Receives the results of journal reads. */
    interface ReadHandler
    {
        /**
         * Handles a stored batch, which may extend beyond the requested range. The buffer is only valid during the
         * call.
         *
         * @return false to stop this {@link #poll} and receive the same batch again in the next poll.
         */
        boolean onBatch(long token, DirectBuffer buffer, int offset, int length);

        /** Signals that all batches of a read request have been delivered. */
        void onEnd(long token);
    }
}
