package io.hearsay.internal.client.delivery;

import io.hearsay.engine.GapHandler;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;

/** Handles the point-to-point messages that bypass the application's handler. The polling thread calls it. */
@NullMarked
public interface PointToPointHandler
{
    /** Handles a request, a response or a notice. A notice of lost messages goes on to the gap handler. */
    void onReservedMessage(DirectBuffer payload, int offset, int length, DeliveredHeader header, GapHandler gaps);

    /** A destination's report of undelivered messages reaches all clients, but concerns only those that have sent. */
    boolean hasSent();

    /** Reports that a node has departed, or that some messages to it could not be delivered. */
    void onUndeliverable(long destinationId);
}
