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
        /**
         * The outcome of a successful request. The payload passed to the handler contains the destination node's
         * response.
         */
        OK,
        /**
         * The request timed out before a response arrived. The destination node may still have processed the request.
         */
        TIMED_OUT,
        /**
         * The outcome of a request whose destination node has left, has failed or is unreachable. That node may still
         * have processed the request.
         */
        MEMBER_UNREACHABLE,
        /**
         * Request outcome: the request was not processed, because no client on the destination node handles requests
         * for its topic.
         */
        NO_RESPONDER,
        /**
         * The outcome of a request whose handler failed on the destination node. The response payload contains the
         * reason in UTF-8.
         */
        REMOTE_FAILURE,
        /**
         * The request failed because this client was disconnected from its engine. The destination node may still have
         * processed the request.
         */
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
