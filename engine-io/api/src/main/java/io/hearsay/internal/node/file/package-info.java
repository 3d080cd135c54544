/**
 * Implements {@link io.hearsay.FileStore} on a table and an endpoint. The table lists the highest version of each file
 * and its holders, and the endpoint transfers the chunks. FILE-STORE-FORMAT.md specifies both, and the directory.
 * <p>
 * {@code NodeFileStore} runs on the application's threads. Its {@code StoreAgent} has one thread, which moves each
 * {@code ReplicatedFile} toward its highest version with a {@code Download}.
 */
package io.hearsay.internal.node.file;
