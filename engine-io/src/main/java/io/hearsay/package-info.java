/**
 * The public API of Hearsay.
 * <p>
 * {@link Hearsay} is a cluster node with text messages, callbacks and futures, and suits most applications. For lower
 * latency, launch a {@link GossipEngine} and attach a {@link GossipClient}, which publishes and polls buffers through
 * shared memory from the same process or another process. {@link SharedTable} provides replicated key-value tables, and
 * {@link EngineControl} rotates the keys of a running engine.
 * <p>
 * Each type documents its thread safety. Arguments must not be null unless stated otherwise. Packages under
 * <code>io.hearsay.internal</code> are not part of the API.
 */
package io.hearsay;
