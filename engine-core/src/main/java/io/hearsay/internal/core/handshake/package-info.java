/**
 * Schedules and retries the handshakes in which nodes exchange their per-node encryption keys. Handshakes are used only
 * when node identities are enabled. The cryptography is implemented in the engine-crypto module.
 */
package io.hearsay.internal.core.handshake;
