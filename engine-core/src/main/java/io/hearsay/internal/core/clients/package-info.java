/**
 * Contains the engine's side of client sessions. These classes copy published messages from the clients' ring buffers
 * to the engine's in-memory log. They also deliver messages from that log to the clients and to the on-disk journal.
 * Only the engine's agent thread uses these classes.
 */
package io.hearsay.internal.core.clients;
