package io.hearsay.internal.simnet;

/**
 * A datagram that is in flight or in a receive queue.
 *
 * @param from the index of the source address.
 * @param to the index of the destination address.
 * @param packet the UDP payload.
 */
record Datagram(int from, int to, byte[] packet)
{
}
