package io.hearsay.internal.core.spi;

import org.agrona.DirectBuffer;

/**
 * Persistent storage for the checkpoints of a table replica. A checkpoint is a sequence of frames that the storage does
 * not interpret. It replaces the previous checkpoint only once it is complete. The journal supplies the writes that
 * follow its beginning.
 * <p>
 * Only the agent thread calls these methods. They do not block or allocate, except for {@link #restore}.
 */
public interface TableArchive
{
    /** The maximum length of a frame in bytes. */
    int MAX_FRAME_LENGTH = 96 * 1024;

    /** Passes the frames of the checkpoint, if an intact one exists, and then the later writes to a handler. */
    void restore(Handler handler);

    /**
     * Returns true if the journal needs a new checkpoint, to bound the time of a restart or to remove old segments.
     *
     * @param tableLength the approximate length of a checkpoint in bytes.
     */
    boolean isDue(long tableLength);

    /** Returns true until the latest checkpoint has been stored, or has failed. */
    boolean isWriting();

    /** Returns true if the latest checkpoint could not be stored. */
    boolean hasFailed();

    /** Begins a checkpoint at the current end of the journal. No checkpoint may be being written. */
    void begin();

    /** Returns true if at least half of the space for frames that are waiting to be written is free. */
    boolean isHalfEmpty();

    /** Appends a frame, and returns false if there is no space for it yet. */
    boolean append(byte type, DirectBuffer buffer, int offset, int length);

    /** Completes the checkpoint. */
    void commit();

    /** Receives the stored state. The buffers are valid only during a call. */
    interface Handler
    {
        void onFrame(byte type, DirectBuffer buffer, int offset, int length);

        /** Handles a batch of table writes that was journaled at a time in epoch milliseconds. */
        void onBatch(long timeMs, DirectBuffer buffer, int offset);
    }
}
