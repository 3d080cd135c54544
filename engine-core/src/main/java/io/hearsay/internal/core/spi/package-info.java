/**
 * The interfaces through which the protocol logic accesses the network, cryptography, the journal and clients. The
 * engine-crypto and engine-io modules implement these interfaces. Implementations must not block the engine's agent
 * thread, and external input must not make them throw.
 */
package io.hearsay.internal.core.spi;
