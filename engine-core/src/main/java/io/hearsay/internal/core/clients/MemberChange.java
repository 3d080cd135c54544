package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.table.MemberEntry;

/**
 * A membership event that is queued for delivery to clients.
 *
 * @param event one of the member event constants in {@link DeliveryDescriptor}.
 * @param lastSeenMs the time of the member's last packet in epoch milliseconds, or 0 if unknown.
 * @param position the end position of the message log when the event occurred. It determines where the event is
 *     delivered among the messages.
 */
public record MemberChange(long nodeId, int event, MemberEntry entry, long lastSeenMs, long position)
{
}
