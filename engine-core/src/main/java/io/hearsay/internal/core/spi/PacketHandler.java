package io.hearsay.internal.core.spi;

import org.agrona.MutableDirectBuffer;

/**
 * Receives datagrams from {@link PacketTransport#poll}. The buffer is only valid during the call and may be decrypted
 * in place. The source address is a handle assigned by the {@link PacketTransport}.
 */
@FunctionalInterface
public interface PacketHandler
{
    void onPacket(int address, MutableDirectBuffer buffer, int offset, int length);

    /**
     * Returns true if the latest packet came from a holder of the cluster's key or of a session key. A transport with
     * connections limits them until they have carried such a packet.
     */
    default boolean wasPacketAuthentic()
    {
        return true;
    }

    /**
     * Handles a report from the network that nothing listens at a retained address: ICMP "port unreachable", or a
     * refused connection. The report is not authenticated, and a firewall can also cause it.
     */
    default void onUnreachable(final int address)
    {
    }

    /**
     * Handles the orderly end of the idle connection to a {@linkplain PacketTransport#watch watched} address. The
     * kernel causes that when a process ends. A firewall cannot, because it resets connections or drops their packets.
     */
    default void onClosed(final int address)
    {
    }

    /** Returns false if the transport should leave its remaining datagrams for the next poll. */
    default boolean acceptsMore()
    {
        return true;
    }
}
