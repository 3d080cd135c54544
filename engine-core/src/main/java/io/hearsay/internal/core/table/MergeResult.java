package io.hearsay.internal.core.table;

/** The result of merging an entry into a table. */
enum MergeResult
{
    STORED,

    /** The table has the same or a newer entry, or the entry is an expired tombstone. */
    SUPERSEDED,

    /** The entry is malformed or does not fit. */
    REJECTED
}
