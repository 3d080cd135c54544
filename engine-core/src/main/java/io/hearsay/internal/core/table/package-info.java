/**
 * Storage for the replicated key-value tables, in which the last writer wins. Only the agent thread writes table
 * memory, and any thread or process can read it. Anti-entropy between nodes is in the <code>replication</code> package.
 */
package io.hearsay.internal.core.table;
