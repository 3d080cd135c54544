package io.hearsay.internal.status;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.MemberEntry;

/**
 * Combines a member's state, as observed by the local node, with the attributes that the member advertises, such as its
 * name and address.
 */
public record MemberStatus(StatusRow row, MemberEntry entry)
{
    public long nodeId()
    {
        return row.key();
    }

    /** Returns one of the state constants in {@link MemberEntry}. */
    public int state()
    {
        return (int)row.get(CounterDescriptor.MEMBER_STATE);
    }

    public long lastSeenMs()
    {
        return row.get(CounterDescriptor.MEMBER_LAST_SEEN);
    }
}
