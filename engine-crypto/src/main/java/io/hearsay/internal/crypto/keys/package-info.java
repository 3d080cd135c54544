/**
 * The shared {@link ClusterKey} and its sources: a {@link KeyFile} or a {@link Passphrase}. {@link PathCheck} verifies
 * that other users cannot read a secret file or modify the path to it.
 * <p>
 * Reading a file and deriving a key from a passphrase both block, so neither may run on the agent thread. This package
 * depends only on {@code cipher}.
 */
package io.hearsay.internal.crypto.keys;
