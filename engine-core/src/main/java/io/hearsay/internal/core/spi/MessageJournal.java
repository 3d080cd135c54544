package io.hearsay.internal.core.spi;

import org.agrona.DirectBuffer;

/**
 * Stores accepted messages for longer than the log. Only the agent's thread calls it. No call blocks, waits for a disk
 * or allocates, except {@link #restore}, which runs once, before the first duty cycle. Slow work is done elsewhere, and
 * later calls return its results.
 * <p>
 * Positions are bytes since the journal's first record ever; they only grow, across restarts as well.
 */
public interface MessageJournal
{
    /** Result of {@link #append}: nothing was written, because the disk is full or slower than the engine. */
    long FULL = -1;

    /**
     * Reports the messages accepted before this start, whether they are still stored or not. Called first, once. Ranges
     * come origin by origin, the one appended to longest ago first; ascending, disjoint, not adjacent.
     */
    void restore(RangeHandler handler);

    /**
     * Appends a run ({@link io.hearsay.internal.core.wire.BatchFlyweight}) and returns the position behind it, or
     * {@link #FULL}.
     *
     * @param isOwn  whether a client of this engine published it.
     * @param timeMs of the append, since the epoch.
     */
    long append(DirectBuffer buffer, int offset, int length, boolean isOwn, long timeMs);

    /**
     * Records that {@code count} accepted messages are missing here, because there was no room for too long. Returns
     * the position behind the record, or {@link #FULL}.
     */
    long appendGap(long count, long timeMs);

    /**
     * Whether this journal has failed: until the node restarts it appends nothing, answers nothing, and has nothing
     * stored that this node may send.
     */
    default boolean isFailed()
    {
        return false;
    }

    /** Position behind the last record; before the first append, the restored end. */
    long position();

    /**
     * Lowest sequence of an origin from which on everything appended or restored is still stored, or
     * {@link Long#MAX_VALUE} if nothing is. May rise from call to call.
     */
    long storedFrom(long origin);

    /**
     * Asks for stored messages, both ends inclusive. {@link #poll} delivers the answers in the order of the questions;
     * they lack messages removed meanwhile. The caller gives up an answer that never ends or is passed over.
     *
     * @param token identifies the answer; higher than all before.
     * @return false if too many questions are open: ask again later.
     */
    boolean ask(long token, long origin, long first, long last);

    /** Delivers up to {@code limit} runs and ends of answers. Returns their number. */
    int poll(ReadHandler handler, int limit);

    /** Receives restored ranges. */
    @FunctionalInterface
    interface RangeHandler
    {
        /** All of these sequences were accepted, both ends inclusive. */
        void onRange(long origin, long first, long last);
    }

    /** Receives answers. */
    interface ReadHandler
    {
        /**
         * A stored run, which may hold more than was asked for. The buffer is valid during the call.
         *
         * @return false to end this {@link #poll} and get the run again from the next one.
         */
        boolean onBatch(long token, DirectBuffer buffer, int offset, int length);

        /** The answer is complete. */
        void onEnd(long token);
    }
}
