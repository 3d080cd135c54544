package io.hearsay.internal.simnet.cluster;

/**
 * A gap notification that a {@link SimulatedClient} received.
 *
 * @param origin the ID of the node that published the lost messages.
 * @param first the first lost sequence.
 * @param last the last lost sequence.
 * @param cause a gap cause from {@link io.hearsay.internal.core.rings.DeliveryDescriptor}.
 * @param atNs the virtual time at which the client polled the notification.
 */
public record ReceivedGap(long origin, long first, long last, int cause, long atNs)
{
}
