package io.hearsay.internal.core.spi;

import org.agrona.DirectBuffer;

/**
 * Persistent storage that retains a node's messages for longer than the in-memory log does.
 * <p>
 * Only the agent thread calls these methods. They do not block or allocate, except for {@link #restore} and
 * {@link #restoreStarts}, which run at startup. Disk I/O happens in the background, and the agent thread polls for the
 * results.
 * <p>
 * A journal position is a byte offset, counted from the first byte ever written to the journal. Positions increase
 * monotonically, even across restarts.
 */
public interface MessageJournal
{
    /** The number of separate ranges of each stream that a journal must be able to restore exactly. */
    int MAX_RESTORED_RANGES = 1_024;

    /** Result of {@link #append}: nothing was written, because the disk is full or cannot keep up. */
    long FULL = -1;

    /**
     * Reports the sequence number ranges of all messages journaled before this node restarted, including messages that
     * have since been deleted. Called once, before any other method. Ranges are grouped by publisher, starting with the
     * least recently active publisher. Each publisher's ranges are ascending, and neither overlapping nor adjacent.
     */
    void restore(RangeHandler handler);

    /**
     * Reports the latest start position that {@link #appendStart} recorded for each publisher before this node
     * restarted, whether or not the journal has messages from that publisher. A publisher may be omitted once the
     * retention policy has removed some of its messages. Called once, after {@link #restore} and before any append.
     */
    default void restoreStarts(final StartHandler handler)
    {
    }

    /**
     * Returns an upper bound on the time at which a publisher's last message was appended before this node restarted,
     * in epoch milliseconds, or {@link Long#MAX_VALUE} if it is unknown. Called after {@link #restore} and before any
     * append.
     */
    default long restoreLastAppendMs(final long origin)
    {
        return Long.MAX_VALUE;
    }

    /**
     * Returns the end of the last final loss that {@link #appendLost} recorded for a publisher before this node
     * restarted, or 0. A loss that was appended before any message of the publisher is restored as its start position
     * instead. Called after {@link #restore} and before any append.
     */
    default long restoreLostUpTo(final long origin)
    {
        return 0;
    }

    /**
     * Records where this node starts a publisher's stream, so that a restarted node resumes there even if no message of
     * the stream was journaled. The latest call for a publisher wins. Must not be called after a message from that
     * publisher was appended.
     *
     * @param sequence the last sequence number that this node does not need, at least 1.
     * @param timeMs the current time in epoch milliseconds.
     * @return false if nothing was recorded, because the journal is currently full or has failed.
     */
    default boolean appendStart(final long origin, final long sequence, final long timeMs)
    {
        return true;
    }

    /**
     * Appends a {@linkplain io.hearsay.internal.core.wire.BatchFlyweight batch} and returns the position after it, or
     * {@link #FULL}.
     *
     * @param isLocal true if a client of this engine published the batch.
     * @param timeMs the current time in epoch milliseconds.
     */
    long append(DirectBuffer buffer, int offset, int length, boolean isLocal, long timeMs);

    /**
     * Appends a record stating that {@code count} messages were left out of the journal because it was full for too
     * long. Returns the journal position after the record, or {@link #FULL} if the record does not fit.
     */
    long appendGap(long count, long timeMs);

    /**
     * Records that this node has received a publisher's stream up to a sequence number, although some of the messages
     * were left out of the journal. After a restart, {@link #restore} reports all of them as received.
     *
     * @param sequence the last sequence number of the received prefix of the stream, at least 1.
     * @param timeMs the current time in epoch milliseconds.
     * @return false if nothing was recorded, because the journal is currently full or has failed.
     */
    boolean appendSkipped(long origin, long sequence, long timeMs);

    /**
     * Appends the notification that an inclusive range of a publisher's broadcasts was lost, for clients that read the
     * journal. Returns false if the journal is full or has failed.
     *
     * @param isFinal true if the receive window has moved past the range, so that the messages are never delivered.
     */
    boolean appendLost(long origin, long first, long last, boolean isFinal, long timeMs);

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
     * Starts an asynchronous read of one publisher's messages in an inclusive range of sequence numbers. {@link #poll}
     * delivers the requested messages that are still stored.
     * <p>
     * Reads complete in request order. The caller must therefore treat an unfinished read as failed if data for a later
     * read arrives. A read that times out has also failed.
     *
     * @param token the request ID, which must be higher than the IDs of all previous requests.
     * @return false if too many reads are pending, in which case the caller should retry later.
     */
    boolean requestRead(long token, long origin, long first, long last);

    /**
     * Passes up to {@code limit} results of asynchronous journal reads to the handler. Each result is either a batch of
     * messages or a notice that a read has finished. Returns the number of results passed.
     */
    int poll(ReadHandler handler, int limit);

    /**
     * Callback that receives, at startup, the sequence number ranges of the messages that were journaled before the
     * restart.
     */
    @FunctionalInterface
    interface RangeHandler
    {
        /**
         * Receives one inclusive range of sequence numbers. The messages in the range were written to the journal
         * before this node restarted.
         */
        void onRange(long origin, long first, long last);
    }

    /** Callback that receives, at startup, the start positions that were recorded before the restart. */
    @FunctionalInterface
    interface StartHandler
    {
        /** Receives the last sequence number of a publisher's stream that this node does not need. */
        void onStart(long origin, long sequence);
    }

    /** Receives the results of journal reads. */
    interface ReadHandler
    {
        /**
         * Handles a batch of messages that was read from the journal. The batch may include messages outside the
         * requested sequence number range. The buffer is only valid during the call.
         *
         * @return false to stop this {@link #poll} and receive the same batch again in the next poll.
         */
        boolean onBatch(long token, DirectBuffer buffer, int offset, int length);

        /**
         * Signals the end of a request to read the journal. No more message batches will be delivered for the request.
         */
        void onEnd(long token);
    }
}
