/**
 * Reliable delivery of locally published messages: ACK tracking, retransmission, congestion control and delivery
 * receipts.
 */
package io.hearsay.internal.core.reliability;
