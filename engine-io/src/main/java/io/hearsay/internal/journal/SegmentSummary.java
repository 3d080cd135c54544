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
        /** The segment is full, or was abandoned because of corruption. */
        COMPLETE,

        /** The segment is preallocated, is being written, or was being written when the engine stopped. */
        OPEN,

        /** The segment header is invalid. */
        UNREADABLE
    }
}
