package io.hearsay.internal.simnet;

/**
 * Lets a test drop selected datagrams in a {@link SimulatedNetwork}.
 */
@FunctionalInterface
public interface DatagramFilter
{
    /**
     * Decides whether the network forwards a datagram.
     *
     * @param from the source address.
     * @param to the destination address.
     * @param packet the UDP payload, which must not be modified.
     * @return false to drop the datagram.
     */
    boolean passes(String from, String to, byte[] packet);
}
