package io.hearsay;

import org.agrona.DirectBuffer;

/**
 * Receives the result of a {@linkplain GossipClient#request request} on the thread that calls
 * {@link GossipClient#poll}.
 */
@FunctionalInterface
public interface ResponseHandler
{
    /** The result of a request. */
    enum Outcome
    {
        /** The destination node responded, and the payload contains the response. */
        OK,
        /** No response arrived within the timeout. The destination node may have processed the request. */
        TIMED_OUT,
        /** The destination node has left, has failed or is unreachable. It may have processed the request. */
        UNDELIVERABLE,
        /** No client of the other node serves the topic. The request was not processed. */
        NO_RESPONDER,
        /** The responder failed. The payload is the reason in UTF-8. */
        FAILED,
        /** This client was disconnected from its engine. The other node may have processed the request. */
        DISCONNECTED
    }

    /**
     * Handles the result of a request. This method is called once per accepted request.
     *
     * @param outcome the result of the request.
     * @param payload the response for {@link Outcome#OK}, the reason for {@link Outcome#FAILED}, and otherwise an empty
     *     buffer. The buffer is valid only during this call.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes.
     */
    void onResponse(Outcome outcome, DirectBuffer payload, int offset, int length);
}
