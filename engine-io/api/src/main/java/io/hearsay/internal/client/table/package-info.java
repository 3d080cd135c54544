/** A client's access to the replicated tables, and their recovery after a reattachment. */
package io.hearsay.internal.client.table;
