package io.hearsay.internal.core.spi;

import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * The engine's side of one client: its two rings and its options. Called by the agent's thread only. All but
 * {@link #asksForLive()} is read once, when the client attaches.
 */
public interface ClientPort
{
    /** Reason: the client was so slow that the log refused messages. */
    int CLOSED_TOO_SLOW = 1;

    /** Reason: the client's rings are corrupt. */
    int CLOSED_CORRUPT = 2;

    /** Reason: the engine itself closes. */
    int CLOSED_BY_ENGINE = 3;

    /** Reason: the client detached, and everything that it had offered is published. */
    int CLOSED_BY_CLIENT = 4;

    /** Reason: the client fell silent. What it had offered is published, except for open claims. */
    int CLOSED_SILENT = 5;

    /** Number of the client, unique in the life of the engine. */
    long id();

    /** Name of the client for people, for example its process id. ASCII. */
    default String label()
    {
        return "";
    }

    /**
     * Ring of the client's offers ({@link io.hearsay.internal.core.rings.PublicationDescriptor}), read by the engine.
     */
    RingBuffer publication();

    /** Ring of deliveries ({@link io.hearsay.internal.core.rings.DeliveryDescriptor}), written by the engine only. */
    RingBuffer delivery();

    /** Whether to deliver in the order of each origin's sequences instead of the order of arrival. */
    default boolean isOrdered()
    {
        return false;
    }

    /** Whether to deliver messages of clients of the same engine. */
    default boolean deliversOwn()
    {
        return false;
    }

    /** Whether to deliver everything that the log retains first, instead of new messages only. */
    default boolean fromRetained()
    {
        return false;
    }

    /** Whether the log never waits for the client, which then gets one gap for the messages that it missed. */
    default boolean isObserver()
    {
        return false;
    }

    /**
     * Whether the client reads the engine's journal first. Nothing is delivered until it {@link #asksForLive()}, then
     * everything behind the position of {@link #onLive}. Requires a journal and the order of arrival.
     */
    default boolean replays()
    {
        return false;
    }

    /** Returns true if the client replaces an earlier connection, and must reconcile its members. */
    default boolean isReattaching()
    {
        return false;
    }

    /** Whether a client that {@link #replays()} keeps reading the journal, so that only gaps are delivered. */
    default boolean follows()
    {
        return false;
    }

    /** Whether a client that {@link #replays()} has reached the end of the journal and waits for deliveries. */
    default boolean asksForLive()
    {
        return false;
    }

    /**
     * Deliveries start behind this position of the journal. Called once, before the first delivery to a client that
     * {@link #replays()}.
     */
    default void onLive(final long journalPosition)
    {
    }

    /**
     * Topics to deliver, null for all. Gaps are delivered for all topics, since those of lost messages are unknown. A
     * client without topics only publishes and gets neither.
     */
    default int[] topics()
    {
        return null;
    }

    /**
     * Messages of this client were settled. Positions are those of its publication ring.
     *
     * @param confirmed end of the last messages that every live node has, and with them everything offered before,
     *                  except for what was given up.
     * @param givenUp   end of the last messages that a live node may lack.
     */
    default void onSettled(final long confirmed, final long givenUp)
    {
    }

    /**
     * The engine is about to close this client and to count its unread offers. The client must see this before, or its
     * offers in between would be lost without being counted. {@link #onClosed} follows.
     */
    default void onClosing(final int reason)
    {
    }

    /**
     * The engine has closed this client, or released it after it detached, and will not access its rings again, so
     * their memory may be released.
     */
    void onClosed(int reason);
}
