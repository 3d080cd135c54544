/**
 * Publishes local messages and pushes local and relayed messages to peers. Includes ACK tracking, retransmission,
 * receipts and congestion control, as well as liveness, path MTU and multicast probes and the exchange of sender keys.
 * Owned by the agent's thread.
 */
package io.hearsay.internal.core.push;
