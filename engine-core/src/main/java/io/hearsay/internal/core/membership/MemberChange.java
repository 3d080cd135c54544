package io.hearsay.internal.core.membership;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.MemberEntry;

/**
 * A membership event.
 *
 * @param event one of the member event constants in {@link DeliveryDescriptor}.
 * @param lastSeenMs the time of the member's last packet in epoch milliseconds, or 0 if unknown.
 */
public record MemberChange(long nodeId, int event, MemberEntry entry, long lastSeenMs)
{
    /** Returns true if the member is live after this event. */
    public boolean isPresent()
    {
        return event == DeliveryDescriptor.MEMBER_JOINED || event == DeliveryDescriptor.MEMBER_UPDATED;
    }
}
