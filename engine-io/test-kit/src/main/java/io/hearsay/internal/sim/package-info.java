/**
 * The simulation harness of the public test kit and of Hearsay's swarm tests. It replaces the clocks, threads and
 * network of each machine; the launcher, engine, encryption, clients and {@code Hearsay} run unchanged. Only one thread
 * runs at a time, and all scheduling decisions follow from one seed.
 */
package io.hearsay.internal.sim;
