package io.hearsay.system.check;

import java.util.concurrent.TimeUnit;

/** The default timeouts in terms of which the guarantees are defined, and the tolerances of the checkers. */
final class Timeouts
{
    static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    // These values repeat the documented defaults on purpose, so that an accidental change of a default is detected.
    static final long PEER_NS = 5 * SECOND_NS;
    static final long DELIVERY_NS = 10 * SECOND_NS;
    static final long GAP_NS = 10 * SECOND_NS;
    static final long CLOSE_NS = 5 * SECOND_NS;
    static final long CONNECT_NS = 5 * SECOND_NS;
    static final long CLIENT_LIVENESS_NS = 10 * SECOND_NS;
    static final long MAX_BLOCK_NS = 10 * SECOND_NS;
    static final long RECEIPT_NS = 30 * SECOND_NS;
    static final long JOURNAL_SYNC_NS = SECOND_NS;
    static final long JOURNAL_RETRY_NS = SECOND_NS;
    /** The time for which a publisher retains its messages for a silent member. */
    static final long RETENTION_NS = SECOND_NS;
    /** The time for which a reader may hold others back without progress before it skips ahead with a gap. */
    static final long STALL_NS = 5 * SECOND_NS;
    /** The time for which a closing engine with a journal waits for a client that reads nothing. */
    static final long FINAL_STALL_NS = SECOND_NS / 2;

    /** The imprecision of a timer. */
    static final long TOLERANCE_NS = SECOND_NS / 2;
    /** The time by which a callback may lag behind its event, because different threads are involved. */
    static final long EVENT_DELAY_NS = 2 * SECOND_NS;

    private Timeouts()
    {
    }
}
