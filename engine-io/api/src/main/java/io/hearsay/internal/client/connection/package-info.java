/** A client's connection to its engine through shared memory, its heartbeats, and reattachment. */
package io.hearsay.internal.client.connection;
