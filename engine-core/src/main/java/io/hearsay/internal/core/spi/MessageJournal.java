package io.hearsay.internal.core.spi;

import java.util.List;
import java.util.Map;

import org.agrona.DirectBuffer;

/**
 * Persistent storage that retains a node's messages for longer than the in-memory log does.
 * <p>
 * Only the agent thread calls these methods. They do not block or allocate, except for {@link #restore}, which runs at
 * startup. Disk I/O happens in the background, and the agent thread polls for the results.
 * <p>
 * The batches and final losses of each stream are appended in sequence order, including across restarts.
 * <p>
 * A journal position is a byte offset, counted from the first byte ever written to the journal. Positions increase
 * monotonically, even across restarts.
 */
public interface MessageJournal
{
    /** Result of {@link #append}: nothing was written, because the disk is unavailable or cannot keep up. */
    long FULL = -1;

    /**
     * Returns the position of each stream at the end of the journal, even if its messages have since been removed. The
     * least recently active stream comes first. Called once, before any other method.
     */
    List<StreamPosition> restore();

    /**
     * Records where this node starts a publisher's stream, so that a restarted node resumes there even if no message of
     * the stream was journaled. The latest call for a publisher wins. Must not be called after a message from that
     * publisher was appended.
     *
     * @param sequence the last sequence number that this node does not need, at least 1.
     * @param timeMs the current time in epoch milliseconds.
     * @return false if nothing was recorded, because the journal is currently full.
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
     * were left out of the journal. After a restart, they count as delivered.
     *
     * @param sequence the last sequence number of the received prefix of the stream, at least 1.
     * @param timeMs the current time in epoch milliseconds.
     * @return false if nothing was recorded, because the journal is currently full.
     */
    boolean appendSkipped(long origin, long sequence, long timeMs);

    /**
     * Appends the notification that an inclusive range of a publisher's broadcasts was lost, for clients that read the
     * journal. Returns false if the journal is full.
     *
     * @param isFinal true if the receive window has moved past the range, so that the messages are never delivered.
     */
    boolean appendLost(long origin, long first, long last, boolean isFinal, long timeMs);

    /** Returns true while the disk rejects writes or does not respond, so that waiting for the journal is futile. */
    default boolean isDiskUnavailable()
    {
        return false;
    }

    /** Returns the position up to which the records can be read from the journal's files. */
    default long writtenPosition()
    {
        return position();
    }

    /** Returns the position up to which the records are synced, or written if this journal never syncs. */
    default long durablePosition()
    {
        return writtenPosition();
    }

    /** Returns false if this journal leaves it to the operating system when to write to the disk. */
    default boolean isSyncing()
    {
        return false;
    }

    /** Makes the {@link #durablePosition()} reach a position without waiting for the next write or sync. */
    default void requestSync(final long position)
    {
    }

    /** Returns the storage for the checkpoints of the tables, or null if this journal stores only messages. */
    default TableArchive tables()
    {
        return null;
    }

    /** Stores encoded member entries by node ID, so that the node knows them after a restart. Allocates. */
    default void rememberMembers(final Map<Long, byte[]> descriptions)
    {
    }

    /** Returns the encoded entry that a member had when this node or a predecessor last knew it, or null. */
    default byte[] rememberedMember(final long nodeId)
    {
        return null;
    }

    /** Returns the addresses of the members that the node knew most recently before its restart. */
    default List<String> rememberedAddresses()
    {
        return List.of();
    }

    /** Stores an offer in place of any earlier one for its stream. Allocates. */
    default void storeOffer(final StoredOffer offer)
    {
    }

    /** Removes the offer for a stream. Allocates. */
    default void removeOffer(final long origin)
    {
    }

    /** Returns the stored offers, including those of earlier processes. Their values are not trusted. */
    default List<StoredOffer> storedOffers()
    {
        return List.of();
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
     * delivers the requested messages that are still stored, in sequence order.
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
     * The position at which a restarted node resumes a stream.
     *
     * @param delivered the sequence number up to which the node needs no message from its peers. It is the end of the
     *     last batch, final loss or skipped range, or else the latest {@linkplain #appendStart start position}.
     * @param incompleteFrom the sequence number of the first fragment of a message whose last fragment has not been
     *     appended, or 0. A stream has at most one such message, because the next first fragment abandons it.
     * @param skipped the highest sequence number that preceded the start position or was finally lost, or 0.
     * @param beganMs the time in epoch milliseconds before which the stream had no message for applications, or
     *     {@link Long#MAX_VALUE} if the journal did not get the beginning of the stream.
     * @param lastAppendMs an upper bound on the time of the last batch in epoch milliseconds, or
     *     {@link Long#MAX_VALUE} if the stream has had no batch.
     * @param reported the end of the losses that were reported after the last batch but are not final, or 0.
     */
    record StreamPosition(
        long origin, long delivered, long incompleteFrom, long skipped, long beganMs, long lastAppendMs, long reported)
    {
    }

    /** A peer's offer of the messages that this node is missing from a stream, up to an inclusive sequence number. */
    record StoredOffer(long origin, long upTo, long peerId, String address)
    {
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

        /** Signals that damage to the journal has destroyed an inclusive range of the requested messages. */
        default void onLost(final long origin, final long first, final long last)
        {
        }

        /**
         * Signals the end of a request to read the journal. No more message batches will be delivered for the request.
         */
        void onEnd(long token);
    }
}
