package io.hearsay.internal.simnet.cluster;

import io.hearsay.internal.core.rings.DeliveryDescriptor;

/**
 * A membership event that a client received.
 *
 * @param nodeId the ID of the member.
 * @param event an event code, such as {@link DeliveryDescriptor#MEMBER_JOINED}.
 * @param receivedBefore the number of messages that the client received before this event.
 */
public record MemberEvent(long nodeId, int event, long receivedBefore)
{
}
