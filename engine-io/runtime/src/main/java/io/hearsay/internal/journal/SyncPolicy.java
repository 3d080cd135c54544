package io.hearsay.internal.journal;

/**
 * Determines when appended messages are synced to disk. Appends never wait for a sync. Unsynced messages survive a
 * process crash, but can be lost in a power failure or kernel crash.
 */
public enum SyncPolicy
{
    /**
     * The policy under which the journal never forces data to disk. The operating system decides when to write the
     * data.
     */
    NONE,

    /** Syncs the journal to disk at a fixed interval, and whenever the receipt of a sole member is waiting. */
    INTERVAL,

    /**
     * The policy that syncs the journal to disk continuously. Each sync starts as soon as the previous sync has
     * completed and there is new data.
     */
    EACH_BATCH
}
