/**
 * The engine's side of client sessions. These classes copy published messages from the clients' ring buffers to the
 * log, and deliver messages from the log to the clients.
 */
package io.hearsay.internal.core.clients;
