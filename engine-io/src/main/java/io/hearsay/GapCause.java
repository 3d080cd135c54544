package io.hearsay;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GapHandler;

/**
 * The reason why messages could not be delivered. Some causes change the meaning of the arguments of
 * {@link GapHandler#onGap}, as described for each constant.
 */
public enum GapCause
{
    /**
     * Indicates that no peer could supply the messages. If only a node other than the publisher has advertised them,
     * the engine does not skip them, and still delivers them if they arrive later.
     */
    LOST("no peer could supply the messages"),

    /**
     * The gap cause for messages that are missing from the journal because the disk was full. In
     * {@link GapHandler#onGap}, <code>nodeId</code> is 0 and <code>last</code> is the number of missing messages.
     */
    JOURNAL_FULL("messages were not journaled because the disk was full"),

    /**
     * The gap cause for messages that were deleted from the journal before the client read them. In
     * {@link GapHandler#onGap}, <code>nodeId</code> is 0, and <code>first</code> and <code>last</code> are journal
     * positions instead of sequence numbers.
     */
    JOURNAL_REMOVED("this part of the journal has been deleted"),

    /**
     * Indicates that messages could not be replayed because part of the journal is corrupt. In
     * {@link GapHandler#onGap}, <code>nodeId</code> is 0, and <code>first</code> and <code>last</code> are the journal
     * positions of the corrupt part instead of sequence numbers.
     */
    JOURNAL_CORRUPT("this part of the journal is corrupt"),

    /**
     * Gap cause: an {@linkplain ClientContext#observer observer} client missed messages because it polled too slowly.
     * For this cause, {@link GapHandler#onGap} receives 0 as <code>nodeId</code> and the total number of missed
     * messages as <code>last</code>.
     */
    SLOW_CONSUMER("messages arrived faster than this observer read them"),

    /**
     * The cause reported when a destination node did not acknowledge point-to-point messages that this client sent. For
     * this cause, two parameters of {@link GapHandler#onGap} have special meanings: <code>nodeId</code> is the ID of
     * the destination node, and <code>last</code> is the number of unacknowledged messages.
     */
    UNDELIVERABLE("the destination node did not acknowledge the messages"),

    /**
     * Gap cause: this client could not reassemble a fragmented message, because it reached a memory limit, the
     * fragments were inconsistent, or the journal no longer had those from before a restart. The {@link GapHandler}
     * receives sequence numbers of the message.
     */
    INCOMPLETE("a fragmented message could not be reassembled"),

    /**
     * The gap cause that is reported after the client has reattached to an engine. While disconnected, the client may
     * have missed messages from any publisher. The <code>nodeId</code>, <code>first</code> and <code>last</code>
     * arguments of {@link GapHandler#onGap} are all 0.
     */
    DISCONNECTED("the client was disconnected from the engine"),

    /**
     * Gap cause: a {@link Hearsay} listener missed messages because its queue filled up while the listener was blocked.
     */
    LISTENER_OVERFLOW("the backlog of a blocked listener was full"),

    /**
     * The fallback value for a cause of message loss that this client does not recognize, because the engine is a newer
     * version.
     */
    UNKNOWN("the messages were lost for a reason that this version does not recognize");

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
