/**
 * Components that the protocol features of one node share: the cycle clock, the local identity, the topology, RTT
 * statistics, the message store and the packet sender. Only the agent thread may use them.
 */
package io.hearsay.internal.core.node;
