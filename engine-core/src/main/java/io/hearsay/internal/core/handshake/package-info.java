/**
 * Transports handshakes, credentials and CRLs in a cluster with certificates. The cryptography is implemented in the
 * engine-crypto module.
 */
package io.hearsay.internal.core.handshake;
