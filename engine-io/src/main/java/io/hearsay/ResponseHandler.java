package io.hearsay;

import org.agrona.DirectBuffer;

/** Callee of {@link GossipClient#poll} for the end of a request, see {@link GossipClient#request}. */
@FunctionalInterface
public interface ResponseHandler
{
    /** How a request ended. */
    enum Outcome
    {
        /** The other node answered. */
        OK,
        /** No answer came in time. The other node may have got the request. */
        TIMED_OUT,
        /** The other node is gone or does not respond. It may have got the request before. */
        UNDELIVERABLE,
        /** No client of the other node serves the topic. The request was not processed. */
        NO_RESPONDER,
        /** The responder failed. The payload is the reason in UTF-8. */
        FAILED,
        /** This client was disconnected from its engine. The other node may have processed the request. */
        DISCONNECTED
    }

    /**
     * A request ended. Called once for each.
     *
     * @param payload the response or the reason for {@link Outcome#FAILED}, else empty. Valid only during the call.
     * @param length  in bytes.
     */
    void onResponse(Outcome outcome, DirectBuffer payload, int offset, int length);
}
