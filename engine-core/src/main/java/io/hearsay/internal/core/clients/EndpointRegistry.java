package io.hearsay.internal.core.clients;

import org.agrona.DirectBuffer;

/** Adds the endpoints that clients serve to this node's member record. */
public interface EndpointRegistry
{
    /** Replaces a client's endpoints. Returns false if the advertisement is malformed or exceeds the record. */
    boolean advertise(long clientId, DirectBuffer buffer, int offset, int length);

    /** Removes the endpoints of a client that has gone. */
    void withdraw(long clientId);

    /** Returns true while the latest change has yet to enter the broadcast stream. */
    boolean isAnnouncing();
}
