package io.hearsay.internal.core.spi;

import org.agrona.DirectBuffer;

/**
 * Carries datagrams between this node and its peers. Owned by the agent's thread. No call blocks, and no input from the
 * network makes one throw.
 * <p>
 * Addresses are handles: small, dense, non-negative numbers that the transport assigns, and reuses after
 * {@link #release(int)}. The handle of a datagram from an address that is not retained is valid until the
 * {@link PacketHandler} returns, unless {@link #retain(int)} is called before. So unknown senders cost no memory.
 */
public interface PacketTransport extends AutoCloseable
{
    int NULL_ADDRESS = -1;

    /** Address for {@link #send}: all peers that hear the multicast group, with one datagram. Never a sender's. */
    int GROUP = -2;

    /** Result of {@link #send}: nothing was sent, because the send buffer is full. Try again in a later cycle. */
    int BACK_PRESSURED = -1;

    /** Result of {@link #send}: this datagram cannot be sent to this address. The transport counted the cause. */
    int FAILED = -2;

    /** Whether there is a multicast group to send to. Each peer has to show that it hears it. */
    default boolean hasGroup()
    {
        return false;
    }

    /** Longest UDP payload that the interface carries without fragmentation, at most 8 192 bytes. */
    int maxDatagramLength();

    /**
     * Parses a raw address ({@code host:port} or {@code [v6]:port}, the host being a literal) and retains its handle.
     * The same address gives the same handle. Returns {@link #NULL_ADDRESS} if the transport cannot use it.
     */
    int resolve(String rawAddress);

    /** Why {@link #resolve} refuses an address, as the end of a sentence for a person. Allocates. */
    default String objection(final String rawAddress)
    {
        return "it is no address like 10.0.0.5:7400 or [fd00::5]:7400";
    }

    /** Keeps the handle of an address until {@link #release(int)}. No effect if it is retained already. */
    void retain(int address);

    /** Forgets an address. Its handle may be assigned to another one from now on. */
    void release(int address);

    /** An address as text, for example {@code 10.0.0.5:7400}. Allocates. */
    String describe(int address);

    /**
     * Receives datagrams, and returns their number. It makes no further call to the kernel once {@code limit} is
     * reached, but handles all that the last call returned.
     */
    int poll(PacketHandler handler, int limit);

    /**
     * Sends a datagram, with the next {@link #flush()} at the latest. Returns its length, {@link #BACK_PRESSURED} or
     * {@link #FAILED}.
     *
     * @param address handle of the receiver, or {@link #GROUP}, which is {@link #FAILED} without a group.
     * @param packet  backed by a direct {@link java.nio.ByteBuffer}.
     */
    int send(int address, DirectBuffer packet, int offset, int length);

    /** Sends the datagrams that were kept to leave together. */
    default void flush()
    {
    }

    /** Closes the sockets. Idempotent. */
    @Override
    void close();
}
