package io.hearsay.internal.core.spi;

import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * The engine's view of one client: its publication ring, its delivery ring and its options. Only the agent thread calls
 * these methods. The options are read once when the client attaches, whereas {@link #isLiveRequested()} is polled.
 */
public interface ClientPort
{
    /** Close reason: the client consumed so slowly that the log filled up and rejected messages. */
    int CLOSED_TOO_SLOW = 1;

    /** Close reason: one of the client's rings is corrupt. */
    int CLOSED_CORRUPT = 2;

    /** Close reason: the engine is shutting down. */
    int CLOSED_BY_ENGINE = 3;

    /** Close reason: the client detached, and all messages that it offered have been published. */
    int CLOSED_BY_CLIENT = 4;

    /** Close reason: the client's heartbeat timed out. Its committed messages have been published. */
    int CLOSED_TIMED_OUT = 5;

    /** Returns the client ID, which is unique for the lifetime of the engine. */
    long id();

    /** Returns a human-readable ASCII name for the client, such as its process ID. */
    default String label()
    {
        return "";
    }

    /**
     * Returns the ring from which the engine reads the client's messages. See
     * {@link io.hearsay.internal.core.rings.PublicationDescriptor}.
     */
    RingBuffer publication();

    /**
     * Returns the ring to which the engine writes messages for the client. See
     * {@link io.hearsay.internal.core.rings.DeliveryDescriptor}.
     */
    RingBuffer delivery();

    /**
     * Returns true if the client requires each publisher's messages in sequence number order instead of arrival order.
     */
    default boolean isOrdered()
    {
        return false;
    }

    /** Returns true to also deliver messages that were published through this engine. */
    default boolean deliversLocal()
    {
        return false;
    }

    /** Returns true to start with the messages retained in the log, or false to deliver only new messages. */
    default boolean fromRetained()
    {
        return false;
    }

    /**
     * Returns true if the client is an observer, which never causes back pressure. A slow observer misses messages
     * instead, and is notified of the loss.
     */
    default boolean isObserver()
    {
        return false;
    }

    /**
     * Returns true if the client reads past messages from the journal before it receives live messages. The engine
     * starts live delivery once {@link #isLiveRequested()} returns true, and passes the starting position to
     * {@link #onLive}. Journaling must be enabled, and the client must receive messages in arrival order.
     */
    default boolean replays()
    {
        return false;
    }

    /** Returns true if the client is reconnecting, and must bring its existing cluster member list up to date. */
    default boolean isReattaching()
    {
        return false;
    }

    /**
     * Returns true if the client keeps reading messages from the journal instead of switching to live delivery. The
     * engine then sends it no messages, but still reports message loss.
     */
    default boolean follows()
    {
        return false;
    }

    /** Returns true once a replaying client has reached the end of the journal and requests live delivery. */
    default boolean isLiveRequested()
    {
        return false;
    }

    /**
     * Notifies a replaying client of the journal position at which live delivery starts. Called once, before the first
     * live message.
     */
    default void onLive(final long journalPosition)
    {
    }

    /**
     * Returns the topics to deliver, or null for all topics. Message loss is reported regardless of topic, because the
     * topic of a lost message is unknown. An empty array denotes a publish-only client, which receives neither messages
     * nor loss reports.
     */
    default int[] topics()
    {
        return null;
    }

    /**
     * Reports the delivery outcome of the client's messages as positions in its publication ring.
     *
     * @param confirmed the position up to which every live node has received the messages, except for messages reported
     *     as unconfirmed.
     * @param unconfirmed the end position of the latest message that a live node may not have received.
     */
    default void onSettled(final long confirmed, final long unconfirmed)
    {
    }

    /**
     * Notifies the client that it must stop publishing, because its session is about to close. The engine next counts
     * the unpublished messages as dropped, and then calls {@link #onClosed}. The notification must be visible to the
     * client before this method returns. Otherwise the client could write more messages, whose loss would not be
     * counted.
     */
    default void onClosing(final int reason)
    {
    }

    /** Signals that the engine will no longer access the client's rings, so their memory can be released. */
    void onClosed(int reason);
}
