/**
 * Implements reliable delivery of the messages that this node publishes: ACK tracking, retransmission, congestion
 * control and delivery confirmation.
 */
package io.hearsay.internal.core.reliability;
