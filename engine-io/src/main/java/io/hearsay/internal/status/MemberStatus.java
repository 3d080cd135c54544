package io.hearsay.internal.status;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.table.MemberEntry;

/**
 * Combines the locally observed state of a member with the entry that the member published.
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
