package io.hearsay.internal.core.spi;

import org.agrona.MutableDirectBuffer;

/**
 * The packet protection of a cluster with certificates, in which each pair of nodes shares a session key. The method
 * {@link #seal} is used only for handshake packets. There is no group key, so multicast is not supported.
 */
public interface PairwiseProtection extends PacketProtection
{
    /** The result of {@link #sealFor} if there is no session with the receiver. */
    int NO_SESSION = -1;

    Credentials credentials();

    /**
     * Seals the packet at offset 0 so that only one node can open it. A packet number may be sealed for several
     * receivers, and again for the same receiver, but always with the same content.
     *
     * @return the packet length, or {@link #NO_SESSION}.
     */
    int sealFor(long receiver, MutableDirectBuffer packet, int bodyLength);
}
