package io.hearsay.internal.core.spi;

import java.util.List;

import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * The engine's interface to one client. It exposes the client's options and the ring buffers that carry messages to
 * and from the client. Only the engine's agent thread calls these methods. The engine reads the options once, when the
 * client attaches.
 */
public interface ClientPort
{
    /** The reason code for a client that was closed because one of its ring buffers is corrupt. */
    int CLOSED_CORRUPT = 2;

    /** Close reason: the engine is shutting down. */
    int CLOSED_BY_ENGINE = 3;

    /** Close reason: the client detached, and all messages that it offered have been published. */
    int CLOSED_BY_CLIENT = 4;

    /**
     * Close reason: the client's heartbeat timed out. The engine has published all messages that the client had
     * finished writing.
     */
    int CLOSED_TIMED_OUT = 5;

    /**
     * Close reason: the engine shut down before the client had read its backlog.
     */
    int CLOSED_WITH_BACKLOG = 6;

    /** Returns the client ID, which is unique for the lifetime of the engine. */
    long id();

    /** Returns a human-readable ASCII name for the client, such as its process ID. */
    default String label()
    {
        return "";
    }

    /** Returns the client's publication rings. The engine reads each in order, and serves them round-robin. */
    List<PublicationPort> publications();

    /**
     * Returns the ring to which the engine writes messages for the client. See
     * {@link io.hearsay.internal.core.rings.DeliveryDescriptor}.
     */
    RingBuffer delivery();

    /** Returns true if the client also receives the broadcasts that it has published itself. */
    default boolean deliversLocal()
    {
        return false;
    }

    /**
     * Returns true if the client first receives the older messages that are still in the log, or false if it receives
     * only new messages.
     */
    default boolean fromRetained()
    {
        return false;
    }

    /** Returns true if the client restores its ephemeral entries through the next engine when this one has stopped. */
    default boolean outlivesEngine()
    {
        return false;
    }

    /** Returns true if the client never causes back pressure, and skips messages with a gap instead. */
    default boolean skipsWhenSlow()
    {
        return false;
    }

    /**
     * Returns true if the client reads all broadcasts from the journal's files, which requires a journal. The engine
     * then delivers only the records that are not journaled, such as membership events and point-to-point messages.
     */
    default boolean replays()
    {
        return false;
    }

    /** Returns true if the client wants to know where the journal has the messages that it receives. */
    default boolean tracksJournal()
    {
        return false;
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
     * Returns the memory in which the client restricts its broadcasts further while it runs, or null if it has none.
     * See {@link io.hearsay.internal.core.rings.SelectionDescriptor}. The contents are not trusted.
     */
    default UnsafeBuffer selection()
    {
        return null;
    }

    /**
     * Notifies the client that it must stop publishing, because its session is about to close.
     * <p>
     * The notification must be visible to the client before this method returns. Afterwards, the engine counts the
     * client's queued messages as dropped and calls {@link #onClosed}. A message written after that count would be lost
     * without being counted.
     */
    default void onClosing(final int reason)
    {
    }

    /** Signals that the engine will no longer access the client's rings, so their memory can be released. */
    void onClosed(int reason);

    /** Called in every duty cycle after the client's rings and receipts have been updated, to wake the client. */
    default void flush()
    {
    }

    /**
     * Returns the number of bytes that the client has read ahead of its application. They reduce the receive window as
     * if they were still in the log, but local publishers can use their space. The value is not trusted.
     */
    default int readAheadLength()
    {
        return 0;
    }

    /**
     * Returns the number of broadcasts that the client has accepted, but has not written to a ring yet. A closing
     * engine waits for them. The value is not trusted.
     */
    default int queuedCount()
    {
        return 0;
    }

    /** Returns how many one-way messages wait for their listeners. The value is not trusted. */
    default int undeliveredCount()
    {
        return 0;
    }

    /** Returns the member whose listener has been slowing one of the client's topics down for seconds, or 0. */
    default long pacingMemberId()
    {
        return 0;
    }

    /** Returns the number of the topic to which {@link #pacingMemberId()} refers. */
    default int pacedTopic()
    {
        return 0;
    }
}
