package io.hearsay.internal.core.table;

/** The result of merging an entry into a table. */
enum MergeResult
{
    STORED,

    /**
     * The merge ignored the incoming entry as outdated. Either the table already has the same or a newer version, or
     * the entry is an expired tombstone (deletion marker).
     */
    SUPERSEDED,

    /** The result of a merge that was rejected because the entry is malformed or does not fit into the table. */
    REJECTED
}
