package io.hearsay.engine;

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
        /** The request has succeeded. The payload contains the response. */
        OK,

        /** No response arrived in time. The destination may still have processed the request. */
        TIMEOUT,

        /** The destination has left, has failed or is unreachable. It may still have processed the request. */
        MEMBER_UNREACHABLE,

        /** The request was not processed, because no client of the destination handles requests for its topic. */
        NO_RESPONDER,

        /** The destination's request handler has failed. The payload contains the reason in UTF-8. */
        REMOTE_FAILURE,

        /** This client was disconnected from its engine. The destination may still have processed the request. */
        DISCONNECTED
    }

    /**
     * Handles the result of a request. This method is called once per accepted request.
     *
     * @param outcome the result of the request.
     * @param payload the response for {@link Outcome#OK}, and otherwise the destination's reason in UTF-8, which may be
     *     empty. The buffer is valid only during this call.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes.
     */
    void onResponse(Outcome outcome, DirectBuffer payload, int offset, int length);
}
