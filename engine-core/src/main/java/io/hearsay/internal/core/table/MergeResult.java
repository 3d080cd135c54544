package io.hearsay.internal.core.table;

/** The result of merging an entry into a replica. */
public enum MergeResult
{
    STORED,

    /** The replica already has the entry, has a newer one for the key, or has seen the entry's removal. */
    SUPERSEDED,

    /** The replica has no space for the entry. */
    FULL,

    /** The entry is malformed. */
    INVALID;

    /** Returns true if the replica does not reflect the write. */
    public boolean isRejected()
    {
        return this == FULL || this == INVALID;
    }
}
