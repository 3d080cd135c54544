package io.hearsay.internal.journal;

/**
 * The reason why a reader skipped a range of journal positions.
 */
public enum SkipCause
{
    /**
     * Indicates that a reader skipped part of the journal because no readable segment file covers that part. The file
     * was either removed by the retention policy or found to be unreadable at startup.
     */
    REMOVED,

    /** Indicates that the reader skipped a part of the journal because that part is corrupt. */
    CORRUPT
}
