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

    /** Returns the node's latest entry, or {@link MemberEntry#UNKNOWN}. */
    MemberEntry entryOf(long nodeId);

    /** Creates an event that contains the node's latest entry and is ordered after all messages now in the log. */
    MemberChange newChange(long nodeId, int event);

    /** Requests a node's entry from the peer at an address. Rate limited, so it may be called in every cycle. */
    void requestEntry(long nodeId, int address);
}
