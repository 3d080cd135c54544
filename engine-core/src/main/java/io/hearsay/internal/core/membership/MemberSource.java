package io.hearsay.internal.core.membership;

import java.util.List;

/** The member list, as far as a client needs more than the events in the log. */
public interface MemberSource
{
    /** Returns the events that describe the current list, enclosed by the events that begin and end a snapshot. */
    List<MemberChange> snapshot();

    /**
     * Returns the event for a join that the log has without the member's entry. Returns null while the entry is still
     * expected to arrive.
     */
    MemberChange completeJoin(long nodeId);

    /** Returns the registry of the local member's endpoints. */
    EndpointRegistry endpoints();
}
