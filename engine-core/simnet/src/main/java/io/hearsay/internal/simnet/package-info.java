/**
 * A deterministic datagram network and per-node clocks that run in virtual time on a single thread. Links can delay,
 * drop, duplicate, reorder and corrupt datagrams. Applications use this package through the test kit.
 */
package io.hearsay.internal.simnet;
