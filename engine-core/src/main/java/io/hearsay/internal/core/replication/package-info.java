/**
 * Anti-entropy for the replicated tables: decides when to sync with a peer, and exchanges the messages of a sync
 * session. The <code>table</code> package computes and applies the differences.
 */
package io.hearsay.internal.core.replication;
