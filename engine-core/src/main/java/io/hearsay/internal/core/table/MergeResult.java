package io.hearsay.internal.core.table;

/** The result of merging an entry into a table. */
enum MergeResult
{
    STORED,

    /**
     * The entry was ignored, because the table has the same or a newer version or the entry is an expired tombstone.
     */
    SUPERSEDED,

    /** The entry is malformed or does not fit into the table. */
    REJECTED
}
