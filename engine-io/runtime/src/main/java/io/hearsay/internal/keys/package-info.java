/**
 * Key management for a running engine. {@link KeyRotation} installs the keys of the {@link KeyFiles} whenever
 * the files change, and shows their IDs to other processes in a {@link KeyTable}.
 * <p>
 * {@link NodeCredentials} watches the node's certificate files, and runs the threads for handshakes and signatures.
 */
package io.hearsay.internal.keys;
