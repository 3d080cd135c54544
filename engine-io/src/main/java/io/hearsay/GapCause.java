package io.hearsay;

import io.hearsay.internal.core.rings.DeliveryDescriptor;

/**
 * The reason why messages could not be delivered. Some causes change the meaning of the arguments of
 * {@link GapHandler#onGap}, as described for each constant.
 */
public enum GapCause
{
    /** The engine requested the missing messages, but no peer could supply them. */
    LOST(DeliveryDescriptor.GAP_CAUSE_LOST, "no peer could supply the messages"),

    /**
     * A client that requires in-order delivery was waiting for missing messages, and later messages filled the engine's
     * in-memory log. The missing messages were skipped so that delivery could continue. Unordered clients may still
     * receive them.
     */
    ORDER(DeliveryDescriptor.GAP_CAUSE_ORDER, "the messages were skipped because later messages filled the log"),

    /**
     * Messages were not journaled because the disk was full. In {@link GapHandler#onGap}, <code>origin</code> is 0 and
     * <code>last</code> is the number of missing messages.
     */
    JOURNAL_FULL(DeliveryDescriptor.GAP_CAUSE_JOURNAL_FULL, "messages were not journaled because the disk was full"),

    /**
     * The requested range has been deleted from the journal. The gap handler receives 0 as the origin, and journal
     * positions instead of sequence numbers.
     */
    JOURNAL_REMOVED(DeliveryDescriptor.GAP_CAUSE_JOURNAL_REMOVED, "this part of the journal has been deleted"),

    /**
     * The requested range of the journal is corrupt. The gap handler receives 0 as the origin, and journal positions
     * instead of sequence numbers.
     */
    JOURNAL_CORRUPT(DeliveryDescriptor.GAP_CAUSE_JOURNAL_CORRUPT, "this part of the journal is corrupt"),

    /**
     * An {@linkplain ClientContext#observer observer} client missed messages because it polled too slowly. In
     * {@link GapHandler#onGap}, <code>origin</code> is 0 and <code>last</code> is the total number of missed messages.
     */
    SLOW_CONSUMER(DeliveryDescriptor.GAP_CAUSE_SLOW_CONSUMER, "messages arrived faster than this observer read them"),

    /**
     * Point-to-point messages from this client were not acknowledged. In {@link GapHandler#onGap}, <code>origin</code>
     * is the ID of the destination node and <code>last</code> is the number of messages.
     */
    UNDELIVERABLE(DeliveryDescriptor.GAP_CAUSE_UNDELIVERABLE, "the destination node did not acknowledge the messages"),

    /**
     * This client dropped a fragmented message because of a memory limit or inconsistent fragments. The gap handler
     * receives the sequence range of the fragments that arrived.
     */
    INCOMPLETE(DeliveryDescriptor.GAP_CAUSE_INCOMPLETE, "a fragmented message could not be reassembled"),

    /**
     * The client has reattached and may have missed messages from any publisher. In {@link GapHandler#onGap},
     * <code>origin</code>, <code>first</code> and <code>last</code> are 0.
     */
    DISCONNECTED(-2, "the client was disconnected from the engine"),

    /** A {@link Hearsay} listener missed messages because it was blocked and its backlog was full. */
    LISTENER_OVERFLOW(-3, "the backlog of a blocked listener was full"),

    /** A newer engine reported a cause that this client version does not recognize. */
    UNKNOWN(-1, "the messages were lost for a reason that this version does not recognize");

    private static final GapCause[] VALUES = values();

    private final int code;
    private final String explanation;

    GapCause(final int code, final String explanation)
    {
        this.code = code;
        this.explanation = explanation;
    }

    /**
     * Describes why the messages were not delivered.
     *
     * @return a lowercase clause for use in a log or error message. The wording may change between releases.
     */
    public String explanation()
    {
        return explanation;
    }

    static GapCause of(final int code)
    {
        for (final GapCause cause : VALUES)
        {
            if (cause.code == code)
            {
                return cause;
            }
        }

        return UNKNOWN;
    }
}
