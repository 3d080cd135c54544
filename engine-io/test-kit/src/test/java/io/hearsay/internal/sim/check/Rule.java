package io.hearsay.internal.sim.check;

/** The ways in which a guarantee can be broken, grouped by guarantee. */
public enum Rule
{
    // Delivery
    DUPLICATE_MESSAGE,
    CORRUPT_MESSAGE,
    REORDERED_MESSAGE,
    SILENT_LOSS,
    NEEDLESS_GAP,

    // Start position
    STARTED_TOO_EARLY,
    STARTED_TOO_LATE,
    JOURNAL_REDELIVERY,

    // Receipt
    FALSE_RECEIPT,

    // Completion
    LATE_COMPLETION,
    NEEDLESS_FAILURE,
    WRONG_RESPONSE,
    REPEATED_REQUEST,
    LEAKED_THREAD,

    // Table
    REPLICAS_DIVERGED,
    WRITE_LOST,
    KEY_RESURRECTED,
    STALE_OWN_READ,
    WATCHER_DIVERGED,

    // Membership
    VIEW_DIVERGED,
    MESSAGE_BEFORE_JOIN,
    INCONSISTENT_MEMBER_EVENT,

    // Recovery
    THROUGHPUT_NOT_RECOVERED,
    SLOW_RAMP_UP,
    IDLE_TRAFFIC_NOT_RECOVERED,

    // Health
    FAILURE_NOT_REPORTED,
    HEALTH_NOT_RECOVERED,
    INTERNAL_ERROR
}
