package io.hearsay;

import io.hearsay.internal.core.rings.DeliveryDescriptor;

/** Why messages will not come, as a {@link GapHandler} is told. */
public enum GapCause
{
    /** All nodes were asked in vain. */
    LOST(DeliveryDescriptor.GAP_CAUSE_LOST, "no node holds the messages"),

    /** Only for clients that want order. Others may get the messages. */
    ORDER(DeliveryDescriptor.GAP_CAUSE_ORDER, "the messages were skipped: the log was full of later ones"),

    /** The last sequence is the number of messages that are missing. Their origins are unknown: the origin is 0. */
    JOURNAL_FULL(DeliveryDescriptor.GAP_CAUSE_JOURNAL_FULL, "the journal lacks messages: the disk was full"),

    /** The origin is 0, and positions of the journal replace the sequences. */
    JOURNAL_REMOVED(DeliveryDescriptor.GAP_CAUSE_JOURNAL_REMOVED, "this part of the journal is no longer kept"),

    /** The origin is 0, and positions of the journal replace the sequences. */
    JOURNAL_CORRUPT(DeliveryDescriptor.GAP_CAUSE_JOURNAL_CORRUPT, "this part of the journal is corrupt"),

    /** Only for observers. The last sequence is the number of messages missed, from all origins: the origin is 0. */
    SLOW_CONSUMER(DeliveryDescriptor.GAP_CAUSE_SLOW_CONSUMER, "messages arrived faster than this observer read them"),

    /** The origin is the node that they were for, and the last sequence their number. */
    UNDELIVERABLE(DeliveryDescriptor.GAP_CAUSE_UNDELIVERABLE, "the node that the messages were for did not get them"),

    /**
     * This client dropped a fragmented message because of a memory limit, or because the fragments were inconsistent.
     * First and last are the sequences of parts that arrived.
     */
    INCOMPLETE(DeliveryDescriptor.GAP_CAUSE_INCOMPLETE, "parts of a long message did not arrive"),

    /** The client has reattached and may have missed messages from any origin. The origin and sequences are 0. */
    DISCONNECTED(-2, "the client was disconnected from the engine"),

    /** Only for {@link Hearsay}: one listener missed messages because it was blocked. */
    LISTENER_OVERFLOW(-3, "the backlog of a blocked listener was full"),

    /** The engine is of a later version. */
    UNKNOWN(-1, "the messages will not come, for a reason that this version does not know");

    private static final GapCause[] VALUES = values();

    private final int code;
    private final String explanation;

    GapCause(final int code, final String explanation)
    {
        this.code = code;
        this.explanation = explanation;
    }

    /** What happened, as a sentence for people. */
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
