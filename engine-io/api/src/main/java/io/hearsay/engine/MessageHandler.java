package io.hearsay.engine;

import org.agrona.DirectBuffer;

/**
 * Receives messages or requests on the thread that calls {@link GossipClient#poll}.
 */
@FunctionalInterface
public interface MessageHandler
{
    /**
     * Handles a message. The buffer and the header are valid only during this call.
     *
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes, which may be 0.
     * @param header the message's metadata, such as its publisher and topic.
     */
    void onMessage(DirectBuffer buffer, int offset, int length, MessageHeader header);
}
