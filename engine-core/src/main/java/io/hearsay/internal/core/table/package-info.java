/**
 * Storage and merge rules for the replicated key-value tables. Only the agent thread writes table memory, and any
 * thread or process can read it. The <code>replication</code> package schedules anti-entropy and carries its messages.
 */
package io.hearsay.internal.core.table;
