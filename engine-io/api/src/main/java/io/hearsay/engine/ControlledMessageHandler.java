package io.hearsay.engine;

import org.agrona.DirectBuffer;

/**
 * Receives messages on the thread that calls {@link GossipClient#controlledPoll}. The handler can leave a message
 * unconsumed, for example when a downstream queue is full.
 */
@FunctionalInterface
public interface ControlledMessageHandler
{
    /**
     * The handler's decision on whether to consume the current message and whether to continue the poll. There is no
     * equivalent of Aeron's COMMIT action, because every consumed message is committed automatically.
     */
    enum Action
    {
        /** The action that marks the current message as consumed and lets the poll continue with the next message. */
        CONTINUE,
        /** The action that consumes the current message and then ends the poll. */
        BREAK,
        /**
         * The handler result that stops the poll without consuming the current message. The next poll delivers the
         * message again.
         */
        ABORT
    }

    /**
     * Handles a message. The buffer and the header are valid only during this call.
     *
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes, which may be 0.
     * @param header the message's metadata, such as its publisher and topic.
     * @return whether to consume the message and whether to continue the poll.
     */
    Action onMessage(DirectBuffer buffer, int offset, int length, MessageHeader header);
}
