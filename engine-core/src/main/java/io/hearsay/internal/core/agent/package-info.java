/**
 * One node: {@link GossipAgent} connects the other packages and runs them in a duty cycle. The parts that belong to
 * none of them are here, too: membership, discovered addresses, trust list distribution, journal restore, graceful
 * departure, gauges and status tables.
 * <p>
 * Everything in engine-core is owned by the thread that calls <code>doWork</code>, unless stated otherwise. Clocks,
 * randomness, network and encryption are passed in; time is read once per cycle.
 */
package io.hearsay.internal.core.agent;
