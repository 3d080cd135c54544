package io.hearsay.internal.journal;

import java.nio.file.Path;

/**
 * Summarizes a segment for the journal inspection commands.
 *
 * @param length the file length in bytes.
 */
public record SegmentSummary(
    Path path, long firstPosition, long endPosition, long length, Contents contents, State state, long damageCount)
{
    /**
     * Summarizes the valid records of a segment.
     *
     * @param originCount the number of origins, which is capped at 65,536.
     * @param firstMs the time of the first record in milliseconds since the epoch, or 0 if the segment is empty.
     */
    public record Contents(long recordCount, long originCount, long firstMs, long lastMs)
    {
        static final Contents EMPTY = new Contents(0, 0, 0, 0);
    }

    /** Indicates whether a segment is readable and whether it can still receive records. */
    public enum State
    {
        /**
         * Segment state: no more records will be appended, because the segment is full or was abandoned after
         * corruption.
         */
        COMPLETE,

        /**
         * The state of an unfinished journal segment. The segment is still unused, is being written, or was being
         * written when the engine stopped.
         */
        OPEN,

        /** The state of a segment that cannot be read because its header is invalid. */
        UNREADABLE
    }
}
