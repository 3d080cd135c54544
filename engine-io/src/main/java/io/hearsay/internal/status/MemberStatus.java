package io.hearsay.internal.status;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.table.MemberEntry;

/** What an engine thinks of a member, and what that says of itself. */
public record MemberStatus(StatusRow row, MemberEntry entry)
{
    public long nodeId()
    {
        return row.key();
    }

    /** One of the states of {@link MemberEntry}. */
    public int state()
    {
        return (int)row.get(CounterDescriptor.MEMBER_STATE);
    }

    public long lastSeenMs()
    {
        return row.get(CounterDescriptor.MEMBER_LAST_SEEN);
    }
}
