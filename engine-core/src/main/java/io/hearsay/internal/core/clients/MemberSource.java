package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.table.MemberEntry;

/**
 * Provides the membership information that is needed to deliver member events to clients.
 */
public interface MemberSource
{
    /** Returns the IDs of the members that have joined and not departed. */
    long[] presentIds();

    /** Returns true if the member has joined and not departed. */
    boolean isPresent(long nodeId);

    /** Returns true if the node is known to have left gracefully. */
    boolean hasLeft(long nodeId);

    /** Returns the latest description that a node published about itself, or {@link MemberEntry#UNKNOWN}. */
    MemberEntry entryOf(long nodeId);

    /**
     * Creates a membership event that carries the given node's latest attributes and metadata. Clients receive the
     * event after all messages that are currently in the log.
     */
    MemberChange newChange(long nodeId, int event);

    /**
     * Requests a node's {@link MemberEntry} from the peer at the given address. The implementation limits the request
     * rate, so this method may be called in every duty cycle.
     */
    void requestEntry(long nodeId, int address);
}
