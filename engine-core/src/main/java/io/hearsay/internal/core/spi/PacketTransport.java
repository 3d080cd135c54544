package io.hearsay.internal.core.spi;

import org.agrona.DirectBuffer;

/**
 * Sends and receives datagrams. Only the agent thread may use a transport. Its methods never block, and received data
 * never causes them to throw.
 * <p>
 * Addresses are represented by handles: small non-negative integers that the transport assigns, and reuses after
 * {@link #release(int)}. It assigns the lowest free handle, because the peer table admits only those below
 * <code>maxPeers</code>. A datagram from an unknown address gets a temporary handle, so unknown senders consume no
 * memory. That handle expires when the {@link PacketHandler} returns, unless the handler calls {@link #retain(int)}.
 */
public interface PacketTransport extends AutoCloseable
{
    int NULL_ADDRESS = -1;

    /**
     * The special address handle that sends a datagram to the multicast group. A received datagram never has this
     * handle as its source.
     */
    int MULTICAST = -2;

    /** Result of {@link #send}: nothing was sent, because the send buffer is full. Try again in a later cycle. */
    int BACK_PRESSURED = -1;

    /** Result of {@link #send}: the datagram has been dropped, because it cannot be sent to this address. */
    int FAILED = -2;

    /** Returns true if multicast is configured. Whether a peer receives multicast must be probed separately. */
    default boolean hasMulticast()
    {
        return false;
    }

    /** Returns the longest datagram that can be sent without IP fragmentation, at most 8,192 bytes. */
    int maxDatagramLength();

    /**
     * Returns the socket receive buffer length that the kernel granted, in bytes, or {@link Integer#MAX_VALUE} if there
     * is no known limit. The value has the same units as an SO_RCVBUF request, so it excludes the doubling that Linux
     * applies for its own overhead. A transport with several receiving sockets returns the smallest length, so the
     * value can change. This method makes no system call and does not allocate.
     */
    default int receiveBufferLength()
    {
        return Integer.MAX_VALUE;
    }

    /**
     * Parses an IP literal with a port ({@code ip:port} or {@code [ipv6]:port}). Returns an integer handle that stays
     * valid until {@link #release(int)}, or {@link #NULL_ADDRESS} if the transport cannot use the address. Equal
     * addresses have the same handle. The text may be null or hostile.
     */
    int resolve(String rawAddress);

    /** Returns the reason why {@link #resolve} rejects an address, as a clause for an error message. May allocate. */
    default String rejectionReason(final String rawAddress)
    {
        return "expected an address such as 10.0.0.5:7400 or [fd00::5]:7400";
    }

    /** Keeps an address handle valid until {@link #release(int)}. Has no effect if the handle is already retained. */
    void retain(int address);

    /** Releases an address handle, which may then be reused for a different address. */
    void release(int address);

    /**
     * Opens a new flow to a retained address, which a load balancer may send to another node, and returns the retained
     * handle through which to use it. A transport without connections returns a new handle with its own local port,
     * which {@link #resolve} never returns, and which lasts until it is released. A transport with connections replaces
     * them, and returns the same handle. This method allocates.
     *
     * @return the handle, or {@link #NULL_ADDRESS} if no flow can be opened.
     */
    default int openFlow(final int address)
    {
        return NULL_ADDRESS;
    }

    /** Returns true if other nodes can {@linkplain #watch watch} this node. The result does not change. */
    default boolean isWatchable()
    {
        return false;
    }

    /**
     * Keeps an idle connection to the node at a retained address, and requests {@link PacketHandler#onClosed} when its
     * process ends. A lost connection is replaced until {@link #unwatch} is called or the handle is released. Has no
     * effect if the address is already watched, and allocates otherwise.
     */
    default void watch(final int address)
    {
    }

    /** Ends a {@link #watch}, if there is one. */
    default void unwatch(final int address)
    {
    }

    /**
     * Tries a new connection to the watch port of a retained address, and calls {@link PacketHandler#onUnreachable} if
     * it is refused. The address need not be watched. Has no effect during an earlier attempt, and allocates otherwise.
     */
    default void checkPort(final int address)
    {
    }

    /** Formats an address, for example as {@code 10.0.0.5:7400}. This method allocates. */
    String describe(int address);

    /**
     * Passes received datagrams to the handler and returns their count. The count can exceed {@code limit}, because one
     * system call can return several datagrams and all of them are handled. A transport with connections also counts
     * its work on them. Only a count of 0 implies that no datagram is left.
     */
    int poll(PacketHandler handler, int limit);

    /**
     * Sends a datagram or queues it until the next {@link #flush()}.
     *
     * @param address the destination handle, or {@link #MULTICAST}, which fails unless multicast is configured.
     * @param packet a buffer that is backed by a direct {@link java.nio.ByteBuffer}.
     * @return the datagram length, {@link #BACK_PRESSURED} or {@link #FAILED}.
     */
    int send(int address, DirectBuffer packet, int offset, int length);

    /** Sends all datagrams that were queued for batching. */
    default void flush()
    {
    }

    /** Closes the sockets. This method is idempotent. */
    @Override
    void close();
}
