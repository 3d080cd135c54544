/**
 * Key management for a running engine. {@link KeyringCommands} executes key rotation commands on the agent thread, and
 * {@link KeyLoader} reads key files in the background. {@link KeyringCommandDescriptor} and {@link KeyringResponse}
 * define the shared-memory messages, which never contain a key or passphrase.
 * <p>
 * {@link NodeCredentials} loads the node's identity, watches the trust list file and runs the handshake thread.
 */
package io.hearsay.internal.keys;
