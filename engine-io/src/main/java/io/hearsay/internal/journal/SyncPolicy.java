package io.hearsay.internal.journal;

/**
 * Determines when appended messages are synced to disk. Appends never wait for a sync. Unsynced messages survive a
 * process crash, but can be lost in a power failure or kernel crash.
 */
public enum SyncPolicy
{
    /** Never syncs explicitly, and relies on the operating system's writeback. */
    NONE,

    /** Syncs the journal to disk at a fixed interval. */
    INTERVAL,

    /** Syncs continuously: the next sync starts as soon as the previous sync has completed and there is new data. */
    EACH_BATCH
}
