/**
 * The interfaces through which the core accesses the network, cryptography, the journal and clients. The engine-crypto
 * and engine-io modules implement them. Implementations must not block the agent thread or throw on external input.
 */
package io.hearsay.internal.core.spi;
