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

    /** Returns false if the transport should leave its remaining datagrams for the next poll. */
    default boolean acceptsMore()
    {
        return true;
    }
}
