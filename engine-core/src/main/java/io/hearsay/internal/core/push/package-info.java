/**
 * The send path. It batches locally published messages into the log, pushes local and relayed messages to peers, and
 * prompts members that are behind to pull.
 */
package io.hearsay.internal.core.push;
