package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.table.MemberEntry;

/**
 * A membership event on its way to clients.
 *
 * @param event       one of the member events of {@link DeliveryDescriptor}.
 * @param lastHeardMs time of the member's last packet in epoch milliseconds, or 0.
 * @param position    head of the message log when the event occurred, which orders it among the messages.
 */
public record MemberChange(long nodeId, int event, MemberEntry entry, long lastHeardMs, long position)
{
}
