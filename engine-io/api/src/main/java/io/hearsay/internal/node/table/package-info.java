/** Typed views of the replicated tables, and their change listeners. */
package io.hearsay.internal.node.table;
