package io.hearsay.internal.journal;

/**
 * The reason why a reader skipped a range of journal positions.
 */
public enum SkipCause
{
    /**
     * The skipped journal positions have no readable segment. Either the retention policy removed the segment, or
     * recovery found an unreadable segment and resumed writing at a later position.
     */
    REMOVED,

    /** The skipped journal positions contain corrupt data instead of valid records. */
    CORRUPT
}
