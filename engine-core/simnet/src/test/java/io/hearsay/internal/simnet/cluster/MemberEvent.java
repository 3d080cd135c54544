package io.hearsay.internal.simnet.cluster;

import io.hearsay.internal.core.rings.DeliveryDescriptor;

/**
 * What a client was told of a member.
 *
 * @param nodeId         of the member.
 * @param event          one of {@link DeliveryDescriptor}, from {@link DeliveryDescriptor#MEMBER_JOINED} on.
 * @param receivedBefore number of messages that the client had received.
 */
public record MemberEvent(long nodeId, int event, long receivedBefore)
{
}
