/**
 * The entry point of the core. {@link GossipAgent} creates the protocol components of one node and runs them in a duty
 * cycle. This package also restores state from the journal and refreshes the gauges and status tables.
 * <p>
 * Unless documented otherwise, only the thread that calls <code>doWork</code> may use the classes of the core. Clocks,
 * randomness, the network and encryption are injected, and the clocks are read once per cycle.
 */
package io.hearsay.internal.core.agent;
