/**
 * The entry point to the protocol implementation in the <code>core</code> packages. {@link GossipAgent} creates the
 * protocol components of one node and runs them in a duty cycle.
 * <p>
 * Unless documented otherwise, classes in the <code>core</code> packages may be used only by the thread that calls
 * <code>GossipAgent.doWork</code>. Clocks, randomness, the network and encryption are injected. The clocks are read
 * once per duty cycle.
 */
package io.hearsay.internal.core.agent;
