/**
 * Schedules and retries the handshakes with which nodes exchange their sender keys when node identities are enabled.
 * The cryptography is implemented in the engine-crypto module.
 */
package io.hearsay.internal.core.handshake;
