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
     * Reports the sequence number ranges of all messages journaled before this node restarted, including messages that
     * have since been deleted. Called once, before any other method. Ranges are grouped by publisher, starting with the
     * least recently active publisher. Each publisher's ranges are ascending, and neither overlapping nor adjacent.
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
     * Returns the sequence number from which the journal still has every message that it recorded for a publisher.
     * Earlier messages may have been deleted. Returns {@link Long#MAX_VALUE} if the journal has no messages from that
     * publisher.
     */
    long storedFrom(long origin);

    /**
     * Starts an asynchronous read of one publisher's messages in an inclusive sequence number range. {@link #poll}
     * returns the messages that are still stored, and completes reads in request order. The caller must treat a read as
     * failed if it times out or if data for a later read arrives first.
     *
     * @param token the request ID, which must be higher than all previous tokens.
     * @return false if too many reads are pending, in which case the caller should retry later.
     */
    boolean requestRead(long token, long origin, long first, long last);

    /**
     * Passes up to {@code limit} read events (a message batch or the end of a read) to the handler. Returns the count.
     */
    int poll(ReadHandler handler, int limit);

    /** Receives the sequence ranges that are restored from the journal at startup. */
    @FunctionalInterface
    interface RangeHandler
    {
        /** Reports an inclusive sequence number range of messages that were journaled before this node restarted. */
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
