/**
 * The send path. It batches locally published messages into the log, and pushes local, relayed and retransmitted
 * messages to peers. The <code>reliability</code> package tracks the ACKs.
 */
package io.hearsay.internal.core.push;
