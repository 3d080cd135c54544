package io.hearsay.internal.core.membership;

import org.agrona.DirectBuffer;

/** Applies the clients' endpoints and requests to this node's member record. */
public interface EndpointRegistry
{
    /** Replaces a client's endpoints. Returns false if the advertisement is malformed or exceeds the record. */
    boolean advertise(long clientId, DirectBuffer buffer, int offset, int length);

    /** Removes the endpoints of a client that has gone. */
    void withdraw(long clientId);

    /** Handles a client's finding that another member advertises an endpoint without the permission to serve it. */
    void onUnauthorizedServer(long nodeId, String endpoint);

    /** Announces that the members that are missing now are permanently gone. */
    void forgetMissingMembers();

    /** Announces that a client may restore its ephemeral entries after this node has left. */
    void announceAttachedClient();

    /** Returns true while the latest change has yet to enter the broadcast stream. */
    boolean isAnnouncing();
}
