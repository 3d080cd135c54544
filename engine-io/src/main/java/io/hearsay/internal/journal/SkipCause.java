package io.hearsay.internal.journal;

/**
 * The reason why a reader skipped a range of journal positions.
 */
public enum SkipCause
{
    /** The retention policy removed the range, or recovery skipped it after finding an unreadable segment. */
    REMOVED,

    /** The range does not contain a valid record. */
    CORRUPT
}
