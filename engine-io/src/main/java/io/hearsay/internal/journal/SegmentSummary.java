package io.hearsay.internal.journal;

import java.nio.file.Path;

/**
 * Summarizes a segment for the journal inspection commands. Only valid records are counted, and the origin count is
 * capped at 65,536.
 *
 * @param length the file length in bytes.
 * @param firstMs the time of the first record in milliseconds since the epoch, or 0 if the segment is empty.
 */
public record SegmentSummary(
    Path path,
    long firstPosition,
    long endPosition,
    long length,
    long recordCount,
    long originCount,
    long firstMs,
    long lastMs,
    State state,
    long damageCount)
{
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
