package io.hearsay;

import io.hearsay.engine.GapHandler;

/** The reason why messages could not be delivered. */
public enum GapCause
{
    /**
     * No peer could supply the messages. If only a node other than the publisher has advertised them, the engine does
     * not skip them, and still delivers them if they arrive later.
     */
    LOST("no peer could supply the messages"),

    /** A replay has reached messages that the journal had to skip, has deleted, or cannot read. */
    NOT_IN_JOURNAL("the journal has skipped or deleted the messages, or cannot read them"),

    /** The listener or client has stalled, or has chosen to skip messages when it is slow. */
    SLOW_CONSUMER("the reader was too slow, and skipped the messages"),

    /** The destination did not acknowledge this client's point-to-point messages, or had no subscriber for them. */
    MEMBER_UNREACHABLE("the destination node did not acknowledge the messages, or had no subscriber"),

    /**
     * This client could not reassemble a fragmented message, because it reached a memory limit, the fragments were
     * inconsistent, or the journal no longer had those from before a restart. The {@link GapHandler} receives
     * sequence numbers of the message.
     */
    INCOMPLETE("a fragmented message could not be reassembled"),

    /** The client has reattached to an engine, and may have missed messages from any publisher in the meantime. */
    DISCONNECTED("the client was disconnected from the engine"),

    /** A durable subscription has skipped a message after {@link SubscriptionOptions#maxAttempts(int)} calls. */
    LISTENER_FAILED("the listener failed in all its attempts"),

    /** A subscription has skipped a message that it cannot decode. The error handler receives the reason. */
    UNDECODABLE("the subscription could not decode the message");

    private final String explanation;

    GapCause(final String explanation)
    {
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
}
