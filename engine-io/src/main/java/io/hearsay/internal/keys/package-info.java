/**
 * Key management for a running engine. {@link KeyringCommands} executes key rotation commands on the agent thread, and
 * {@link KeyLoader} reads key files in the background. {@link KeyringCommandDescriptor} and {@link KeyringResponse}
 * define the shared-memory messages, which never contain a key or passphrase.
 * <p>
 * {@link NodeCredentials} watches the node's certificate files, and runs the threads for handshakes and signatures.
 */
package io.hearsay.internal.keys;
