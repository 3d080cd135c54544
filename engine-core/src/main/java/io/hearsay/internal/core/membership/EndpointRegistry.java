package io.hearsay.internal.core.membership;

import org.agrona.DirectBuffer;

/** Adds the endpoints that clients serve to this node's member record. */
public interface EndpointRegistry
{
    /** Replaces a client's endpoints. Returns false if the advertisement is malformed or exceeds the record. */
    boolean advertise(long clientId, DirectBuffer buffer, int offset, int length);

    /** Removes the endpoints of a client that has gone. */
    void withdraw(long clientId);

    /** Handles a client's finding that another member advertises an endpoint without the permission to serve it. */
    void onUnauthorizedServer(long nodeId, String endpoint);

    /** Returns true while the latest change has yet to enter the broadcast stream. */
    boolean isAnnouncing();
}
