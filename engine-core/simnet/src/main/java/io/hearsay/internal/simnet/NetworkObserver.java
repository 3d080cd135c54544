package io.hearsay.internal.simnet;

/**
 * Lets a test count, record or check every datagram in a {@link SimulatedNetwork}.
 */
@FunctionalInterface
public interface NetworkObserver
{
    /**
     * Handles a network event, such as the arrival or loss of a datagram.
     *
     * @param nowNs the virtual time in nanoseconds.
     * @param event the type of event.
     * @param from the source address.
     * @param to the destination address.
     * @param packet the UDP payload, which must not be modified.
     */
    void onEvent(long nowNs, NetworkEvent event, String from, String to, byte[] packet);
}
